using FedActors.Bench.Cluster;
using Shared;

namespace FedActors.Bench.Service;

/// <summary>A seed node without a run, and three node processes with generated tables. Each process can be restarted.</summary>
internal sealed class SoakCluster : IDisposable
{
    public const int SeedIndex = 0, LastNodeIndex = 3;

    private readonly BenchCluster _cluster = new();
    private readonly string[] _files;
    private readonly SeedProcess[] _processes;

    public SoakCluster()
    {
        var plan = new SeedPlan { Cohort = LastNodeIndex, HasRun = false, Port = FreePorts.Take() };
        Address = $"https://localhost:{plan.Port}";
        _files = [_cluster.Configure(plan), .. _cluster.Kits(plan.Cohort).Select(ConfigureNode)];
        OperatorKit = _cluster.Operator();
        _processes = [.. _files.Select((_, index) => Launch(index))];
        SchemaBench.AwaitCalm([.. _processes]);
    }

    public string Address { get; }

    public string OperatorKit { get; }

    public IReadOnlyList<SeedProcess> Processes => _processes;

    public SeedProcess Seed => _processes[SeedIndex];

    /// <summary>Rejects a run at the first site, which approves runs on the data set "guarded" manually.</summary>
    public void Reject(string run) => Operator.Command("site", "reject", run, "--config", _files[1]);

    public void Restart(int index)
    {
        _processes[index].Dispose();
        _processes[index] = Launch(index);
    }

    public void Dispose()
    {
        Parallel.ForEach(_processes[1..], node => node.Dispose());
        Seed.Dispose();
        _cluster.Dispose();
    }

    private SeedProcess Launch(int index) => index == SeedIndex
        ? SeedProcess.Start("seed-1", _files[index]) : SeedProcess.LaunchNode($"node-{index - 1}", _files[index]);

    private string ConfigureNode(string kit, int site)
    {
        var random = new Random(site);
        IEnumerable<string> rows = Enumerable.Range(0, 200).Select(_ => random.Next(30, 90))
            .Select(age => $"{age},{"fm"[random.Next(2)]},{(random.Next(120) < age ? "yes" : "no")}");
        string table = _cluster.Write($"table-{site}.csv", string.Join('\n', rows.Prepend("age,sex,died")));
        return _cluster.Write($"node-{site}.conf", $$"""
            node { kit = "{{kit}}", seeds = ["{{Address}}"], state = state-{{site}}, log.format = json }
            node.policy.permissions = [unmasked-updates]
            data { source = csv, csv.file = "{{table}}" }
            node.data-sets.guarded = ${data} { policy.approval = {{(site == 0 ? "manual" : "automatic")}} }
            """);
    }
}
