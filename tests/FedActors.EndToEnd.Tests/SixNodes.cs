using Contracts.Postgres;
using FedActors.Core.Rounds;
using FedActors.Storage;
using FedActors.Storage.Opening;

namespace FedActors.EndToEnd.Tests;

/// <summary>
/// Three seed nodes on one PostgreSQL store, and six nodes that all count in every round. Whatever faults are injected, the
/// models must equal those of a run without faults.
/// </summary>
internal sealed class SixNodes : IDisposable
{
    public const int Seeds = 3, Nodes = 6;
    public const string RunId = "six";

    private static int _count;

    private readonly Site?[] _seeds = new Site?[Seeds];
    private readonly Site?[] _nodes = new Site?[Nodes];
    private readonly bool _nodesDie;
    private readonly string _trainingTime;

    /// <param name="server">The server that hosts the store.</param>
    /// <param name="isProxied">Whether there is a proxy in front of each seed node.</param>
    /// <param name="storePort">The port of a proxy in front of the store, or null to connect directly.</param>
    /// <param name="trainingTime">The minimum duration of a node's task.</param>
    /// <param name="nodesDie">
    /// Whether the nodes run as separate processes, so that they can be killed like the seed nodes.
    /// </param>
    /// <param name="settings">Additional lines for the run file.</param>
    public SixNodes(
        PostgresServer server, bool isProxied = false, int? storePort = null, string trainingTime = "200ms",
        bool nodesDie = false, string settings = "")
    {
        (_nodesDie, _trainingTime) = (nodesDie, trainingTime);
        string schema = $"endtoend_{Environment.ProcessId}_{Interlocked.Increment(ref _count)}";
        Store = server.Address(schema);
        Cluster = new Cluster($"{Run()}\n{settings}",
            new ClusterShape { Seeds = Seeds, Store = server.Address(schema, storePort), IsProxied = isProxied });
    }

    public Cluster Cluster { get; }

    /// <summary>The cluster's log.</summary>
    public ClusterLog Log => Cluster.Log;

    private string Store { get; }

    /// <summary>Starts the cluster and waits for the first rounds.</summary>
    /// <param name="processes">The number of seed nodes that run as separate processes. One of them leads first.</param>
    public void Start(int processes = 1)
    {
        for (int seed = 1; seed <= processes; seed++)
        {
            StartSeed(seed);
        }

        // Until its warm-up ends, a process may be too busy to renew its lease.
        Array.ForEach(_seeds[..processes], seed => Log.Until(
            "the end of the warm-up", line => line.Who == seed && line.Event is "warmed-up" or "not-warmed-up"));
        for (int seed = processes + 1; seed <= Seeds; seed++)
        {
            HostSeed(seed);
        }

        for (int node = 0; node < Nodes; node++)
        {
            StartNode(node);
        }

        UntilRound(2);
    }

    /// <summary>Starts or restarts the seed node with the given one-based number in a separate process.</summary>
    public void StartSeed(int number) => _seeds[number - 1] = Cluster.SeedOf(number);

    /// <summary>Starts or restarts the seed node with the given one-based number in this process.</summary>
    public void HostSeed(int number) => _seeds[number - 1] = Cluster.Seed(number);

    /// <summary>Returns the leader's process. A seed node in the test process that has taken over must hand back first.</summary>
    public HostProcess LeadingProcess()
    {
        int leader;
        while (SeedAt(leader = UntilLed()) is HostedSite hosted)
        {
            int mark = Log.Count;
            StandingCluster.Stop(hosted);
            UntilOtherLeads(hosted, mark);
            HostSeed(leader);
        }

        return (HostProcess)SeedAt(leader);
    }

    /// <summary>Starts or restarts the node with the given zero-based number.</summary>
    public void StartNode(int number)
    {
        string[] settings = ["node.log.level=debug", "node.exit-when-run-ends=true", $"node.emulate.overhead={_trainingTime}"];
        _nodes[number] = _nodesDie ? Cluster.NodeProcess(number, settings) : Cluster.Node(number, settings);
    }

    /// <summary>Returns the current incarnation of a seed node.</summary>
    public Site SeedAt(int number) => _seeds[number - 1]!;

    /// <summary>Returns the current incarnation of a node.</summary>
    public Site NodeAt(int number) => _nodes[number]!;

    /// <summary>
    /// Returns the number of the latest epoch's leader, or null if there is none or it has stepped down. Lines of different
    /// seed nodes may be read out of order.
    /// </summary>
    public int? Leader()
    {
        SaidLine[] said = Log.All(line => line.Event is "leads" or "stepped-down");
        SaidLine? last = said.Where(line => line.Event == "leads").MaxBy(line => line.Int("epoch"));
        return last is null || said.Any(line => line.Event == "stepped-down" && line.Who == last.Who && line.Int("epoch") == last.Int("epoch"))
            ? null
            : Array.IndexOf(_seeds, last.Who) is >= 0 and var index ? index + 1 : null;
    }

    /// <summary>
    /// Waits until there is a leader and returns its number. On a busy machine, leadership may change during start-up.
    /// </summary>
    public int UntilLed()
    {
        while (true)
        {
            int mark = Log.Count;
            if (Leader() is { } leader)
            {
                return leader;
            }

            Log.Until("a seed leads", line => line.Event == "leads", mark);
        }
    }

    /// <summary>
    /// Waits until any seed node logs the commit of the given round or a later one, searching from the given index of the log.
    /// </summary>
    public SaidLine UntilRound(int round, int after = 0) =>
        Log.Until($"round {round} is committed", line => line.Event == "round" && line.Int("round") >= round, after);

    /// <summary>Waits until a seed node other than the given one becomes the leader.</summary>
    public SaidLine UntilOtherLeads(Site than, int after) => Log.Until($"another than {than.Name} leads", line => line.Event == "leads" && line.Who != than, after);

    /// <summary>Returns the last round that any seed node logged as committed.</summary>
    public int LastRound() => Log.All(line => line.Event == "round").Max(line => line.Int("round"));

    /// <summary>Stops the run as an operator would, and waits for all processes to exit cleanly.</summary>
    /// <param name="except">A seed node that was killed and not restarted, or null.</param>
    /// <returns>The number of committed rounds and the last model's digest.</returns>
    public (int Rounds, string Model) Finish(Site? except = null)
    {
        int mark = Log.Count;
        using (FederationStore store = StoreFactory.Open(StoreAddress.Parse(Store)))
        {
            Log.Note("test: the run is to stop");
            Assert.True(store.Runs.SetWish(RunId, RunWish.Stop));
        }

        SaidLine end = Log.Until("the run has ended", line => line.Event == "run-ended" && line.Who.Name.StartsWith("seed", StringComparison.Ordinal), mark);
        Assert.Equal("Stopped", end.Text("reason"));
        Assert.All(_nodes, node => Assert.Equal((0, ""), node!.End()));
        Assert.All(_seeds.Where(seed => seed != except), seed =>
        {
            seed!.Terminate();
            Assert.Equal((0, ""), seed.End());
        });
        return (end.Int("rounds"), end.Text("model")!);
    }

    /// <summary>Checks the committed rounds against the logs and against a run without faults.</summary>
    public void Check(int rounds, string model) => Verdict.Check(Cluster, RunId, Nodes, rounds, model);

    /// <inheritdoc/>
    public void Dispose() => Cluster.Dispose();

    private static string Run() => $$"""
        name = {{RunId}}
        seed = 11
        run {
          rounds = 100000, cohort = {{Nodes}}, uploads-min = {{Nodes}}, members-min = {{Nodes}}
          deadline = 20 s, attempts-max = 1000, retry-delay = 100 ms
        }
        training { epochs = 2, batch-size = 10, learning-rate = 0.05 }
        model { kind = mlp, hidden = [60] }
        data { source = blobs, centres = {{Nodes}}, blobs { features = 40, classes = 4, examples = 100, test-examples = 50 } }
        """;
}
