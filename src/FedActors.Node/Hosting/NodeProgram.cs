using FedActors.Actors;
using FedActors.Hocon;
using FedActors.Learning.Processes;

namespace FedActors.Node.Hosting;

/// <summary>The entry point of <c>fedactors node</c>.</summary>
internal static class NodeProgram
{
    public const string ConfigurationName = "node.conf";

    private const string Help = """
        Runs a site's node: it connects to the seed nodes, trains on the site's data, and sends updates.

        Usage:
          fedactors node --config FILE | --kit DIR [--seed URL ...] [--set path=value ...]

          --config FILE      The configuration file; hocon/node.conf explains every setting.
          --kit DIR          Uses the node.conf in this kit, as created by fedactors provision.
          --seed URL         A seed node's https or wss address; overrides the file. Can be repeated.
          --set path=value   Changes a setting, for example --set threads=2. Can be repeated.
          --with-parent      Stops when standard input is closed; for programs that start nodes.

        Example:
          fedactors node --kit kits/berlin

        Ctrl-C and SIGTERM stop the node gracefully; a finished update is kept for the next start.
        Exit codes: 0 stopped, or the run has ended; 1 internal failure; 2 invalid command line or configuration;
        3 invalid kit or data, or refused by the seed nodes.
        """;

    // Each run can hold a connection while it long-polls the seed node, and transfers must not queue behind those connections.
    private const int ConnectionsMax = 4 * SiteLifecycle.AddressesMax;

    // The shutdown timeout. Leaving the cluster can take up to half of this time.
    public static readonly TimeSpan StopMax = TimeSpan.FromSeconds(10);

    public static HostExit Run(string[] arguments)
    {
        ParentControl? parent = ParentControl.Accept(ref arguments);
        if (arguments is [SiteLine.Argument, _, ..])
        {
            return LocalSites.Run(arguments[1..]);
        }

        try
        {
            HostArguments parsed =
                HostArguments.Parse(arguments, ConfigurationName, new Dictionary<string, string> { ["--seed"] = "node.seeds" });
            if (parsed.WantsHelp || arguments.Length == 0)
            {
                Console.Out.WriteLine(Help);
                return parsed.WantsHelp ? HostExit.Done : HostExit.Usage;
            }

            string file = parsed.RequireFile("node", KitDirectory.HowToCreateNode);
            NodeOptions options = Read(file, parsed.Settings);
            if (parent is not null)
            {
                options = options with { Emulate = options.Emulate with { FindImposedSpeed = parent.FindSpeed } };
            }

            using var stop = new StopRequest(StopMax);
            if (parsed.EndsWithParent)
            {
                stop.AskWhenInputEnds(line => parent?.Hear(line));
            }

            using var log = new HostLog(options.Log, Console.Out, TimeProvider.System);
            using HostLog exported = ExportedLines.Of(log);
            using IDisposable? telemetry = Telemetry.Start(
                "fedactors-node", () => SiteKit.Load(options.Kit).Identity.Name, Environment.GetEnvironmentVariable, exported);
            _ = StartMemory.GiveBackAsync();
            return ServiceProcess.Run(
                started => TakePart(options, log, stop, started: started), reason => stop.Ask(reason, HostExit.Done),
                warning => log.Event(LogLevel.Warning, "service-manager", warning), stop.Token);
        }
        catch (Exception error)
        {
            return HostFailure.Report(error);
        }
    }

    /// <param name="hasTrainer">
    /// Whether the host program supplies the trainer, in which case the configuration file only declares the run's data.
    /// </param>
    public static NodeOptions Read(
        string file, IReadOnlyList<string> settings, bool hasTrainer = false, StrategyCatalogue? installed = null)
    {
        ConfigSection Load() => ConfigurationLoader.LoadWithData(
            file, settings, "source = csv, csv { file = \"patients.csv\", label = outcome }", isForNode: true);
        var origin = new NodeOrigin(Load(), Load, root => NodeReader.Read(root, hasTrainer, installed));
        return origin.Read(origin.First) with { Origin = origin };
    }

    /// <summary>Runs the node until a stop is requested or the node's part in the run has ended.</summary>
    /// <param name="actors">The host program's actors; null for none.</param>
    /// <param name="trainer">The host program's trainer; null to use the trainer from the configuration file.</param>
    /// <param name="contact">Tracks whether a seed node responds, for the host program's health check.</param>
    /// <param name="started">Called, possibly twice, when the node lacks nothing but an answer from a seed node.</param>
    public static HostExit TakePart(NodeOptions options, ILogger log, StopRequest stop, IOwnActors? actors = null,
        ITrainer? trainer = null, SeedContact? contact = null, Action? started = null)
    {
        log.Warn(options.Ineffective);
        if (!options.Emulate.IsEmpty)
        {
            log.Event(LogLevel.Information, "emulation", "node.emulate slows this node down on purpose");
        }

        FileOwner.RequireOwnState(options.State, options.Kit);
        SiteKit kit = SiteKit.Load(options.Kit);
        if (kit.Identity is not { Role: PeerRole.Node, Client: { } number })
        {
            throw new MalformedInputException(options.Kit,
                $"this kit belongs to {kit.Identity}, not to a node. Set node.kit to a node's kit.");
        }

        options = options with { SiteName = kit.Identity.Name };
        using var state = StateDirectory.Take(options.State, "node.state");
        using SiteLog record = OpenSiteLog(options.State, out PublishedValues published);
        contact ??= new SeedContact();
        using NodeProbes? probes = options.Probes is { } address ? NodeProbes.Start(address, contact, log) : null;
        SeedProxy? proxy = SeedProxy.Of(options.Proxy, Environment.GetEnvironmentVariable);
        using var renewal = new NodeRenewal(kit, options.Seeds, proxy, log, stop);
        if (FirstModelFetch.IsNeeded(options))
        {
            // The data can be checked only with the model, and the node's start must not depend on a seed node.
            started?.Invoke();
            using var early = new PeerTransport(new SiteCredentials(kit), proxy: proxy);
            FirstModelFetch.Run(options, early, log, stop);
            if (stop.IsRequested)
            {
                return stop.Wait().Exit;
            }
        }

        ProgramTrainer? own = trainer is null ? null : new ProgramTrainer(trainer);
        NodeTask? prepared = Prepare(options, number, own, log);
        using var look = new DailyCheck(kit.Warnings, log, TimeProvider.System);
        if (kit.Anchors.Forgetfulness is { } forgetfulness)
        {
            log.Event(LogLevel.Warning, "kit", forgetfulness);
        }

        CentreMembership? cluster = NodeCluster.Of(options, kit, log, actors);
        MemberLink? link = cluster is null ? null : NodeCluster.Link(cluster, options, log, stop);
        using var transport = new PeerTransport(new SiteCredentials(kit), bulkConnectionsMax: ConnectionsMax, proxy: proxy)
        {
            Cluster = link, Contact = contact,
            IngressSeen = text => log.Event(LogLevel.Information, "ingress", text),
        };
        try
        {
            link?.Begin(transport);
            var exit = new SiteExit(transport, options.Seeds, record, log, TimeProvider.System);
            var site = new SiteContext(options, kit.Identity.Federation, record, new SiteLedgers(log), own is not null)
            {
                VerifySigner = kit.Anchors.VerifySigner, Published = published,
            };
            var comparisons = new ComparisonQueue((run, result) => site.Keep(run, result, log));
            using var models = new ModelDelivery(site, exit, log);
            models.Resume();
            using var lanes = new NodeLanes(new NodeContext(options, new NodeLane("", options.State), log, stop, exit)
            {
                Kit = kit, Process = stop, Boot = Guid.NewGuid(), Trainer = own, Tree = cluster?.Member.Tree ?? ActorTree.Local,
                Site = site, Decisions = new DecisionWatch(site.Approvals), Comparisons = comparisons, Models = models,
                Training = new TrainingQueue(options.TrainingSlots, TimeProvider.System), Renewal = renewal,
                Settings = SettingsWatch.Start(site, log), KnownSites = new KnownSites(options.State, kit.Anchors.IdentifyNode),
            });
            started?.Invoke();
            return lanes.Run(prepared);
        }
        finally
        {
            link?.DisposeAsync().AsTask().GetAwaiter().GetResult();
            cluster?.DisposeAsync().AsTask().GetAwaiter().GetResult();
        }
    }

    /// <summary>Checks the node's data, and prepares the node's task unless the task depends on the run.</summary>
    private static NodeTask? Prepare(NodeOptions options, ClientId number, ProgramTrainer? trainer, ILogger log)
    {
        if (RunData.DependsOnRun(options, hasTrainer: trainer is not null))
        {
            CheckData(options, log, hasTrainer: trainer is not null);
            return null;
        }

        // Such a node trains only with code that runs bring.
        if (trainer is null
            && options.Federation is { Data.Source: DataSource.None, DrawsUpdates: false, Model.IsOfSiteCode: false })
        {
            return null;
        }

        if (trainer is not null && options.TrainingSlots > 1)
        {
            log.Event(LogLevel.Warning, "trainer",
                "node.training-slots has no effect: this program's trainer runs one task at a time");
        }

        return trainer?.TaskFor(options) ?? TryStart(options, number, log);
    }

    /// <summary>
    /// Prepares the node's training before any run is known. Returns null if the node's script requires a run's settings or a
    /// module that is missing.
    /// </summary>
    private static NodeTask? TryStart(NodeOptions options, ClientId number, ILogger log)
    {
        try
        {
            return NodeTask.Create(options, number, isTrial: true);
        }
        catch (MalformedInputException error)
            when (error.Data[typeof(TrainerProcesses)] is TrainerException { LacksModule: true })
        {
            log.Event(LogLevel.Warning, "trainer-trouble", $"{error.Message} The node will try again when a run begins.",
                ("reason", error.Message));
            return null;
        }
        catch (MalformedInputException error)
            when (error.Data[typeof(TrainerProcesses)] is TrainerException { NeedsSettings: true } cause)
        {
            log.Event(LogLevel.Information, "trainer",
                "the script will start when a run sends its settings and arguments. Starting it without them failed: "
                + $"{cause.Message}");
            return null;
        }
    }

    /// <summary>
    /// Checks the data at startup. An unreadable file for the default data set is fatal. An unavailable database or additional
    /// data set is not, because each run reads its data again.
    /// </summary>
    private static void CheckData(NodeOptions options, ILogger log, bool hasTrainer)
    {
        foreach (NamedDataSet set in options.DataSets
            .Where(set => set.Data.Source == DataSource.Csv && !Path.Exists(set.Data.Csv.PathIn(null))))
        {
            log.Event(LogLevel.Warning, "data", $"data set {set.Name}: the file {set.Data.Csv.PathIn(null)} does not exist; "
                + "runs that use it are declined until it is created");
        }

        DataOptions data = options.Federation.Data;
        if (!options.HasDefaultDataSet || hasTrainer || !RunData.FollowsSchema(options))
        {
            return;
        }

        try
        {
            _ = data.Source switch
            {
                DataSource.Csv => Table.Open(data.Csv.PathIn(null), data.Csv.Table),
                DataSource.Pictures => (object)RunData.Open(options, DataRequest.None, label: null, hasTrainer: false),
                _ => null,
            };
        }
        catch (Exception error) when (NodeFailures.FindShortage(error) is { } shortage)
        {
            // Only a node that is running can tell the operator why its site is missing.
            log.Event(LogLevel.Warning, "data",
                $"this site's data could not be read: {shortage.Describe()}. The node will try again when a run begins");
        }
    }

    private static SiteLog OpenSiteLog(string state, out PublishedValues published)
    {
        try
        {
            published = PublishedValues.Open(state);
            Action<SiteLogEntry> remember = DisclosureLedger.Open(state).Record;
            return SiteLog.Open(state, remember + published.Record);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new MalformedInputException(SiteLog.PathIn(state),
                $"{error.Message.TrimEnd('.')}. The node logs all disclosures in this file and does not start without it.");
        }
    }
}
