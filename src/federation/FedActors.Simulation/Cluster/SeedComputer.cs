namespace FedActors.Simulation.Cluster;

/// <summary>A seed node's machine. The machine's name, clock and disk persist across process restarts.</summary>
internal sealed class SeedComputer
{
    private readonly SimulatedCluster _cluster;
    private readonly double _rate;
    private int _boots;

    public SeedComputer(SimulatedCluster cluster, int index, SeedClockOptions clock)
    {
        _cluster = cluster;
        Index = index;
        var random = new SeededRandom(cluster.Options.Run.Seed, 2, index, RandomPurpose.Schedule);
        _rate = 1 + (clock.DriftMax * ((2 * random.NextDouble()) - 1));
        Time = new DriftingTime(cluster.Loop, clock.OffsetMax * random.NextDouble(), _rate);
        Random = random;
        UpdateStores = [.. cluster.Runs.Select(_ => new UpdateStore())];
    }

    public int Index { get; }

    public string Name => $"seed-{Index}";

    public DriftingTime Time { get; }

    /// <summary>The machine's random stream, used for process-specific values.</summary>
    public SeededRandom Random { get; }

    /// <summary>
    /// The update bodies that this machine has received, by run. They are stored on disk, so they survive if the process is
    /// killed.
    /// </summary>
    public UpdateStore[] UpdateStores { get; }

    /// <summary>The machine's latest process, alive or dead; null before the first one starts.</summary>
    public SeedProcess? Process { get; private set; }

    public bool IsUp => Process is { IsAlive: true };

    /// <summary>Starts a process unless one is running.</summary>
    public void BootIfNone()
    {
        if (!IsUp && !_cluster.HasEnded)
        {
            Process = new SeedProcess(_cluster, this, ++_boots);
            Process.Start();
        }
    }

    /// <summary>Clears all faults on this machine: restores its clock rate, and resumes or restarts its process.</summary>
    public void Heal()
    {
        Time.Rate = _rate;
        if (Process is { IsAlive: true, IsPaused: true } paused)
        {
            paused.Resume();
        }

        BootIfNone();
    }

    /// <summary>Starts a process after the delay, unless one is running by then.</summary>
    public void BootLater(TimeSpan delay) => _cluster.Loop.After(delay, BootIfNone);
}

/// <summary>
/// Options for clock offset and drift among the seed nodes. Each clock's parameters are derived from the simulation's random
/// seed.
/// </summary>
internal sealed record SeedClockOptions
{
    public TimeSpan OffsetMax { get; init; }

    /// <summary>The maximum relative drift of a seed node's clock, in [0, 0.9].</summary>
    public double DriftMax { get; init; }
}
