namespace FedActors.Simulation.Cluster;

/// <summary>A seed's machine: its name, clock and disk outlive its processes.</summary>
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

    /// <summary>Random bits of this machine: process ids.</summary>
    public SeededRandom Random { get; }

    /// <summary>Update bodies that have arrived here, by run. They are on disk, so they outlive a killed process.</summary>
    public UpdateStore[] UpdateStores { get; }

    /// <summary>The process that runs here, alive or dead; null before the first.</summary>
    public SeedProcess? Process { get; private set; }

    public bool IsUp => Process is { IsAlive: true };

    /// <summary>Starts a process unless one runs.</summary>
    public void BootIfNone()
    {
        if (!IsUp && !_cluster.HasEnded)
        {
            Process = new SeedProcess(_cluster, this, ++_boots);
            Process.Start();
        }
    }

    /// <summary>Whatever ails it is over: its clock is no worse than at the beginning, its process goes on or is there again.</summary>
    public void Heal()
    {
        Time.Rate = _rate;
        if (Process is { IsAlive: true, IsPaused: true } paused)
        {
            paused.Resume();
        }

        BootIfNone();
    }

    /// <summary>Starts a process after a while, unless one runs by then.</summary>
    public void BootLater(TimeSpan delay) => _cluster.Loop.After(delay, BootIfNone);
}

/// <summary>How the seeds' clocks differ; each seed's own is drawn from the world's seed.</summary>
internal sealed record SeedClockOptions
{
    public TimeSpan OffsetMax { get; init; }

    /// <summary>A seed's clock runs too fast or too slow by up to this share, in [0, 0.9].</summary>
    public double DriftMax { get; init; }
}
