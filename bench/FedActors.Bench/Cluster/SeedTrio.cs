using Shared;

namespace FedActors.Bench.Cluster;

/// <summary>Seed nodes, three by default, that share a PostgreSQL store. Each keeps its port across restarts.</summary>
internal sealed class SeedTrio : IDisposable
{
    private static readonly TimeSpan RoleMax = TimeSpan.FromSeconds(60);

    private readonly string[] _configurations;
    private readonly SeedProcess[] _seeds;

    /// <summary>Starts the seed nodes and waits until one is the leader and the others are standbys.</summary>
    public SeedTrio(BenchCluster cluster, SeedPlan plan, int count = 3)
    {
        int[] ports = FreePorts.Take(count);
        Addresses = [.. ports.Select(port => $"https://localhost:{port}")];
        string others = string.Join(", ", Addresses.Select(address => $"\"{address}\""));
        _configurations = [.. ports.Select((port, i) => cluster.Configure(
            plan with { Port = port, Settings = [.. plan.Settings, $"seed-node.seeds = [{others}]"] }, $"seed-{i + 1}"))];
        _seeds = [.. _configurations.Select((configuration, i) => SeedProcess.Launch($"seed-{i + 1}", configuration))];
        foreach (SeedProcess seed in _seeds)
        {
            seed.AwaitServing();
        }

        AwaitRoles();
    }

    public IReadOnlyList<string> Addresses { get; }

    public IReadOnlyList<SeedProcess> Seeds => _seeds;

    /// <summary>The index and epoch of the leader, according to the seed nodes' logs.</summary>
    public (int Index, long Epoch) Leader => _seeds
        .Select((seed, index) => (index, Epoch: seed.Lines("leads").Select(Epoch).DefaultIfEmpty(0).Max())).MaxBy(seed => seed.Epoch);

    public long LedAt(long epoch) => _seeds.SelectMany(seed => seed.Lines("leads")).Where(line => Epoch(line) >= epoch).Min(line => line.At);

    public void Restart(int index)
    {
        _seeds[index].Dispose();
        _seeds[index] = SeedProcess.Start($"seed-{index + 1}", _configurations[index]);
    }

    /// <summary>Waits until the standbys know the leader.</summary>
    public void AwaitRoles()
    {
        long began = Environment.TickCount64;
        while (Environment.TickCount64 - began < RoleMax.TotalMilliseconds)
        {
            (int leader, long epoch) = Leader;
            if (epoch > 0 && _seeds.Where((_, i) => i != leader).All(seed => seed.Lines("follows").Any(line => Epoch(line) == epoch)))
            {
                return;
            }

            Thread.Sleep(10);
        }

        throw new TimeoutException($"The seed nodes did not agree on a leader within {RoleMax.TotalSeconds} "
            + $"s.\n{string.Join('\n', _seeds.Select(seed => seed.Tail()))}");
    }

    /// <summary>
    /// Waits until newly started seed nodes have warmed up. On separate machines, their JIT compilation would not slow the
    /// others.
    /// </summary>
    public void AwaitWarm()
    {
        foreach (SeedProcess seed in _seeds)
        {
            seed.Await("warmed-up", RoleMax);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (SeedProcess seed in _seeds)
        {
            seed.Dispose();
        }
    }

    private static long Epoch(SeedLine line) => line.Fields.GetProperty("epoch").GetInt64();
}
