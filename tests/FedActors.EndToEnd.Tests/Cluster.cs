using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Tabular;
using FedActors.Core.Edges;
using FedActors.Core.Findings;
using FedActors.Core.Identity;
using FedActors.Core.Metrics;
using FedActors.Core.Rounds;
using FedActors.Core.Selection;
using FedActors.Federation.SiteEvaluation;
using FedActors.Federation.InProcess;
using FedActors.Federation.Tasks;
using FedActors.Hocon;
using FedActors.Network.Client;
using FedActors.Network.Identity;
using FedActors.Reports.Summaries;
using FedActors.Storage;
using FedActors.Storage.Opening;
using Shared;

namespace FedActors.EndToEnd.Tests;

/// <summary>
/// A federation on this machine: its kits, a shared run file and the started processes. Disposing it removes all of them.
/// </summary>
internal sealed class Cluster : IDisposable
{
    /// <summary>
    /// A node setting that limits an endless run to ten rounds a second, so that it leaves the processor idle while a test waits.
    /// </summary>
    public const string Paced = "node.emulate.overhead=100ms";

    /// <summary>
    /// A seed node setting that keeps a leader in office on a busy machine. A leader that is killed is still replaced at once.
    /// </summary>
    public const string LongLease = "seed-node.lease.ttl=20s";

    /// <summary>A node setting with which a site takes part in runs that exclude masks, such as those of a single site.</summary>
    public const string AllowsUnmasked = "node.policy.permissions=[unmasked-updates]";

    private readonly TestFederation _federation = new();
    private readonly List<Site> _sites = [];
    private readonly ClusterShape _shape;
    private readonly string _run;
    private readonly int[] _ports;
    private readonly FaultyProxy[] _proxies;
    private string? _operator;

    /// <param name="run">The contents of the run file.</param>
    /// <param name="shape">The seed node setup, or null for one seed node with a private store.</param>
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

    /// <summary>The repository's root directory.</summary>
    public static string Root { get; } = Path.GetFullPath(Path.Combine(AppContext.BaseDirectory, "..", "..", "..", ".."));

    /// <summary>The path of the run file.</summary>
    public string RunFile => Path.Combine(_federation.Path, "run.conf");

    /// <summary>The combined log of all processes.</summary>
    public ClusterLog Log { get; } = new();

    /// <summary>Returns the address at which nodes and other seed nodes connect to a seed node.</summary>
    public string Address(int seed) => $"https://localhost:{(_shape.IsProxied ? _proxies[seed - 1].Port : _ports[seed - 1])}";

    /// <summary>Returns the proxy in front of a seed node.</summary>
    public FaultyProxy Proxy(int seed = 1) => _proxies[seed - 1];

    /// <summary>Returns the port that a seed node listens on.</summary>
    public int Port(int seed = 1) => _ports[seed - 1];

    /// <summary>Starts or restarts the only seed node in this process.</summary>
    public Site Seed(params string[] settings) => Seed(1, settings);

    /// <summary>Starts or restarts the seed node with the given one-based number in this process.</summary>
    public Site Seed(int number, params string[] settings) =>
        Keep(HostedSite.Seed(Log, $"seed-{number}", _federation.KitOf($"seed-{number}"), settings));

    /// <summary>Starts or restarts the only seed node in a separate process, which can be killed.</summary>
    public HostProcess SeedProcess(params string[] settings) => SeedOf(1, settings);

    /// <summary>
    /// Starts the only seed node with a resource limit, such as its heap size, set through an environment variable.
    /// </summary>
    public HostProcess PoorSeed(string variable, string value) =>
        Keep(HostProcess.PoorSeed(Log, "seed-1", _federation.KitOf("seed-1"), variable, value));

    /// <summary>Starts or restarts the seed node with the given one-based number in a separate process.</summary>
    public HostProcess SeedOf(int number, params string[] settings) =>
        Keep(HostProcess.Seed(Log, $"seed-{number}", _federation.KitOf($"seed-{number}"), settings));

    /// <summary>Starts or restarts the node with the given zero-based number in this process.</summary>
    public Site Node(int number, params string[] settings) => Keep(HostedSite.Node(Log, $"node-{number}", NodeKit(number), settings));

    /// <summary>Starts or restarts a node in this process with a custom trainer.</summary>
    public Site NodeWith(ITrainer trainer, int number, params string[] settings) =>
        Keep(HostedSite.Node(Log, $"node-{number}", NodeKit(number), settings, trainer));

    /// <summary>Starts or restarts a node in a separate process, which can be killed.</summary>
    public HostProcess NodeProcess(int number, params string[] settings) => Keep(HostProcess.Node(Log, $"node-{number}", NodeKit(number), settings));

    /// <summary>Creates a region of this federation, with its own seed nodes and nodes.</summary>
    /// <param name="name">The region's name in this federation.</param>
    /// <param name="number">The region's number in this federation.</param>
    /// <param name="run">The contents of the region's run file.</param>
    /// <param name="shape">The region's seed node setup, or null for one seed node with a private store.</param>
    public Cluster Region(string name, int number, string run, ClusterShape? shape = null) =>
        new(run, (shape ?? new ClusterShape()) with { Settings = $"upstream = \"{Address(1)}\", upstream-kit = \"{_federation.Node(name, number)}\"" });

    /// <summary>The address of the only seed node's store.</summary>
    public string Store => $"sqlite:{Path.Combine(KitOf("seed-1"), "store")}";

    /// <summary>Issues a person's kit, and returns its directory.</summary>
    public string Person(PeerRole role, string name) =>
        _federation.Issue(new IssueOrder { Role = role, Name = name }, Address(1));

    /// <summary>The directory of an operator's kit.</summary>
    public string Operator() => _operator ??=
        _federation.Issue(new IssueOrder { Role = PeerRole.Operator, Name = "olga" }, [.. Enumerable.Range(1, _shape.Seeds).Select(Address)]);

    /// <summary>The directory of a site's kit and state.</summary>
    public string KitOf(string name) => Path.Combine(_federation.Path, "kits", name);

    /// <summary>Revokes a certificate and gives the seed nodes the new list.</summary>
    public void Revoke(string name) => _federation.Revoke(name);

    /// <summary>Asks the first seed node for a blob with the first site's kit, and returns the HTTP status.</summary>
    public int DownloadAsSite(Sha256Digest blob)
    {
        using var transport = new PeerTransport(new SiteCredentials(SiteKit.Load(KitOf("node-0"))));
        return new SeedClient(transport, [Address(1)]).PassOnAsync(HttpMethod.Get, $"/v1/blobs/{blob}", null)
            .GetAwaiter().GetResult().Status;
    }

    /// <summary>Opens the store for inspection.</summary>
    public FederationStore OpenStore(bool isReadOnly = true) =>
        StoreFactory.Open(StoreAddress.Parse(_shape.Store ?? $"sqlite:{Path.Combine(KitOf("seed-1"), "store")}"), new StoreOptions { ReadOnly = isReadOnly });

    /// <summary>
    /// Returns the last round that the first leader committed in the store's only run. The log can omit it, because a seed node
    /// logs at most ten rounds a second.
    /// </summary>
    public int LastRoundOfFirstLeader()
    {
        using FederationStore store = OpenStore();
        return store.ReadEntries(store.JournalRuns().Single()).Select(entry => entry.Open(store.Name))
            .Last(record => record.Epoch.Value == 1).Round.Value;
    }

    /// <summary>Runs the same configuration in a single process, for comparison.</summary>
    /// <param name="rounds">The number of rounds, or null for the run file's value.</param>
    /// <param name="settings">The settings that the seed node received in addition to the run file.</param>
    public RunEnd InProcess(int? rounds = null, params string[] settings) => Play(rounds, settings, new MemoryJournal(), new MemoryModelStore(), out _, out _);

    /// <summary>Runs the same configuration in a single process and returns the per-site scores.</summary>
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
        options = TabularSettings.Reader.ReadAlone(new ConfigSection(HoconDocument.ParseText(run, "run.conf")));
        task = FederatedTask.Create(options);
        return InProcessFederation.Run(options, task, journal, models, new RunLog(() => 0), CancellationToken.None);
    }

    /// <summary>Adds the log to the current test's output, which is shown if the test fails.</summary>
    public void ShowLog() => TestContext.Current.TestOutputHelper?.WriteLine($"{Log}");

    /// <summary>Stops all processes, and shows their log.</summary>
    public void Dispose()
    {
        // Stop the in-process sites in parallel, because each takes a moment to leave the cluster.
        Parallel.ForEach(_sites, new ParallelOptions { MaxDegreeOfParallelism = _sites.Count + 1 }, site => site.Dispose());

        foreach (FaultyProxy proxy in _proxies)
        {
            proxy.DisposeAsync().AsTask().GetAwaiter().GetResult();
        }

        ShowLog();
        _federation.Dispose();
    }

    /// <summary>Returns the directory of a node's kit, creating the kit on first use.</summary>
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
