using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Core.Edges;
using FedActors.Core.Metrics;
using FedActors.Core.Rounds;
using FedActors.Core.Selection;
using FedActors.Federation.SiteEvaluation;
using FedActors.Federation.InProcess;
using FedActors.Federation.Tasks;
using FedActors.Hocon;
using FedActors.Network.Identity;
using FedActors.Reports.Summaries;
using FedActors.Storage;
using FedActors.Storage.Opening;
using Shared;

namespace FedActors.EndToEnd.Tests;

/// <summary>A federation on this machine: kits, one run that all describe alike, and the processes that were started; gone when disposed.</summary>
internal sealed class Cluster : IDisposable
{
    private readonly TestFederation _federation = new();
    private readonly List<Site> _sites = [];
    private readonly ClusterShape _shape;
    private readonly string _run;
    private readonly int[] _ports;
    private readonly FaultyProxy[] _proxies;
    private string? _operator;

    /// <param name="run">The run's file.</param>
    /// <param name="shape">Its seeds; null for one with a store of its own.</param>
    public Cluster(string run, ClusterShape? shape = null)
    {
        (_run, _shape) = (run, shape ?? new ClusterShape());
        File.WriteAllText(RunFile, run);
        _ports = FreePorts.Take(_shape.Seeds);
        _proxies = _shape.IsProxied ? [.. _ports.Select(port => new FaultyProxy(port))] : [];
        for (int seed = 1; seed <= _shape.Seeds; seed++)
        {
            string store = _shape.Store is { } shared ? $"store = \"{shared}\"" : "";
            Write(_federation.Seed($"seed-{seed}"), "seed.conf",
                $"seed-node {{ listen = \"127.0.0.1:{_ports[seed - 1]}\", advertise = \"{Address(seed)}\"\n{store}\n{_shape.Settings} }}");
        }
    }

    /// <summary>The directory of the project, where the README and the settings for everybody are.</summary>
    public static string Root { get; } = Path.GetFullPath(Path.Combine(AppContext.BaseDirectory, "..", "..", "..", ".."));

    /// <summary>The run's file.</summary>
    public string RunFile => Path.Combine(_federation.Path, "run.conf");

    /// <summary>What all processes say.</summary>
    public ClusterLog Log { get; } = new();

    /// <summary>Where nodes and seeds dial that seed.</summary>
    public string Address(int seed) => $"https://localhost:{(_shape.IsProxied ? _proxies[seed - 1].Port : _ports[seed - 1])}";

    /// <summary>What stands before that seed.</summary>
    public FaultyProxy Proxy(int seed = 1) => _proxies[seed - 1];

    /// <summary>The port on which that seed listens.</summary>
    public int Port(int seed = 1) => _ports[seed - 1];

    /// <summary>Starts the only seed, or starts it again where it left off.</summary>
    public Site Seed(params string[] settings) => Keep(HostedSite.Seed(Log, "seed-1", _federation.KitOf("seed-1"), settings));

    /// <summary>The same as a process of its own, which can be killed.</summary>
    public HostProcess SeedProcess(params string[] settings) => SeedOf(1, settings);

    /// <summary>Starts the only seed with a bound that the runtime reads from a variable, such as its memory.</summary>
    public HostProcess PoorSeed(string variable, string value) =>
        Keep(HostProcess.PoorSeed(Log, "seed-1", _federation.KitOf("seed-1"), new Dictionary<string, string> { [variable] = value }));

    /// <summary>Starts the seed of that number, from 1, as a process, or starts it again.</summary>
    public HostProcess SeedOf(int number, params string[] settings) =>
        Keep(HostProcess.Seed(Log, $"seed-{number}", _federation.KitOf($"seed-{number}"), settings));

    /// <summary>Starts the node of that number, from 0, or starts it again.</summary>
    public Site Node(int number, params string[] settings) => Keep(HostedSite.Node(Log, $"node-{number}", NodeKit(number), settings));

    /// <summary>The same in a program that has a trainer of its own.</summary>
    public Site NodeWith(ITrainer trainer, int number, params string[] settings) =>
        Keep(HostedSite.Node(Log, $"node-{number}", NodeKit(number), settings, trainer));

    /// <summary>The same as a process of its own, which can be killed.</summary>
    public HostProcess NodeProcess(int number, params string[] settings) => Keep(HostProcess.Node(Log, $"node-{number}", NodeKit(number), settings));

    /// <summary>Another federation that is a region of this one, and has its own seed and nodes.</summary>
    /// <param name="name">What it is called here.</param>
    /// <param name="number">Its number here.</param>
    /// <param name="run">Its run's file.</param>
    /// <param name="shape">Its seeds; null for one with a store of its own.</param>
    public Cluster Region(string name, int number, string run, ClusterShape? shape = null) =>
        new(run, (shape ?? new ClusterShape()) with { Settings = $"upstream = \"{Address(1)}\", upstream-kit = \"{_federation.Node(name, number)}\"" });

    /// <summary>Where the only seed keeps its rounds.</summary>
    public string Store => $"sqlite:{Path.Combine(KitOf("seed-1"), "store")}";

    /// <summary>The directory of an operator's kit.</summary>
    public string Operator() => _operator ??=
        _federation.Issue(new IssueOrder { Role = PeerRole.Operator, Name = "olga" }, [.. Enumerable.Range(1, _shape.Seeds).Select(Address)]);

    /// <summary>The directory of a site's kit and state.</summary>
    public string KitOf(string name) => Path.Combine(_federation.Path, "kits", name);

    /// <summary>The store, to look at.</summary>
    public FederationStore OpenStore(bool isReadOnly = true) =>
        StoreFactory.Open(StoreAddress.Parse(_shape.Store ?? $"sqlite:{Path.Combine(KitOf("seed-1"), "store")}"), new StoreOptions { ReadOnly = isReadOnly });

    /// <summary>What the same configuration gives within one process.</summary>
    /// <param name="rounds">How many rounds; null for as many as the run says.</param>
    /// <param name="settings">What the seed was told beside the run's file.</param>
    public RunEnd InProcess(int? rounds = null, params string[] settings) => Play(rounds, settings, new MemoryJournal(), new MemoryModelStore(), out _, out _);

    /// <summary>What the same configuration gives within one process centre by centre.</summary>
    public CentresSummary Survey()
    {
        var journal = new MemoryJournal();
        var models = new MemoryModelStore();
        RunEnd end = Play(null, [], journal, models, out FederationOptions options, out FederatedTask task);
        return CentreSurvey.Take(task, new ParticipationBook(), models.Find(end.Model), null, threads: 1, new PersonalModels(options.Run, end.CommittedRounds, journal.MemoryOf));
    }

    private RunEnd Play(int? rounds, string[] settings, MemoryJournal journal, MemoryModelStore models, out FederationOptions options, out FederatedTask task)
    {
        string run = string.Join('\n', [_run, .. settings, .. rounds is null ? Array.Empty<string>() : [$"run.rounds = {rounds}"]]);
        options = FederationReader.ReadAlone(new ConfigSection(HoconDocument.ParseText(run, "run.conf")));
        task = FederatedTaskFactory.Create(options);
        return InProcessFederation.Run(options, task, journal, models, new RunLog(() => 0), CancellationToken.None);
    }

    /// <summary>Ends all processes; what they said is in the test's output, which is shown where it failed.</summary>
    public void Dispose()
    {
        // Those of this process take leave of one another, which takes each a moment.
        Parallel.ForEach(_sites, new ParallelOptions { MaxDegreeOfParallelism = _sites.Count + 1 }, site => site.Dispose());

        foreach (FaultyProxy proxy in _proxies)
        {
            proxy.DisposeAsync().AsTask().GetAwaiter().GetResult();
        }

        TestContext.Current.TestOutputHelper?.WriteLine($"{Log}");
        _federation.Dispose();
    }

    /// <summary>The directory of that node's kit, which is made when it is first asked for.</summary>
    private string NodeKit(int number)
    {
        string name = $"node-{number}", kit = KitOf(name);
        if (!Directory.Exists(kit))
        {
            string seeds = string.Join(", ", Enumerable.Range(1, _shape.Seeds).Select(seed => $"\"{Address(seed)}\""));
            Write(_federation.Node(name, number), "node.conf", $"node.seeds = [{seeds}]");
        }

        return kit;
    }

    private static void Write(string kit, string name, string settings) =>
        File.WriteAllText(Path.Combine(kit, name), $"include \"../../run.conf\"\n{settings}\n");

    private TSite Keep<TSite>(TSite site)
        where TSite : Site
    {
        _sites.Add(site);
        return site;
    }
}
