namespace FedActors.Seed.Hosting;

/// <summary>The entry point of <c>fedactors seed</c>.</summary>
internal static class SeedProgram
{
    private const string ConfigurationName = "seed.conf";
    private const string Help = """
        Runs a seed node. It serves nodes over HTTPS and, while it is the leader, aggregates their updates.
        Any number of seed nodes may share one store.

        Usage:
          fedactors seed --config FILE | --kit DIR [--store STORE] [--listen ADDRESS] [--seed URL ...] [--upstream URL ...] [--tensorboard DIR] [--set path=value ...]

          --config FILE      The configuration; hocon/seed.conf explains every setting.
          --kit DIR          A kit from fedactors provision; uses the seed.conf in it.
          --store STORE      sqlite:DIRECTORY, or postgres://USER@HOST:PORT/DATABASE, which several seed nodes may share.
          --listen ADDRESS   Address and port, for example 0.0.0.0:7443.
          --seed URL         Another seed node's https or wss address, which is passed on to the nodes. Repeatable.
          --upstream URL     A seed node of the parent federation, if this one is a region. Needs a kit in upstream/. Repeatable.
          --tensorboard DIR  Writes event files for tensorboard --logdir DIR.
          --set path=value   Changes a setting, for example --set run.rounds=100. Repeatable.
          --with-parent      Stops when standard input closes. For programs that start seed nodes.

        Example:
          fedactors seed --kit kits/seed-1

        Ctrl-C and SIGTERM stop it. The lease is released first, so that a standby takes over at once.
        """;

    private static readonly Dictionary<string, string> Shorthands = new()
    {
        ["--store"] = "seed-node.store",
        ["--listen"] = "seed-node.listen",
        ["--seed"] = "seed-node.seeds",
        ["--upstream"] = "seed-node.upstream",
        ["--tensorboard"] = "export.tensorboard",
    };

    // The overall shutdown timeout. It is well above the sum of the timeouts for requests in progress and for the store.
    private static readonly TimeSpan StopMax = TimeSpan.FromSeconds(10);

    public static HostExit Run(string[] arguments)
    {
        _ = ParentControl.Accept(ref arguments);
        try
        {
            HostArguments parsed = HostArguments.Parse(arguments, ConfigurationName, Shorthands);
            if (parsed.WantsHelp || arguments.Length == 0)
            {
                Console.Out.WriteLine(Help);
                return parsed.WantsHelp ? HostExit.Done : HostExit.Usage;
            }

            string file = parsed.RequireFile("seed", KitDirectory.HowToCreate);
            SeedOptions options = Read(file, parsed.Settings);
            using var stop = new StopRequest(StopMax);
            if (parsed.EndsWithParent)
            {
                stop.AskWhenInputEnds();
            }

            using var log = new HostLog(options.Log, Console.Out, TimeProvider.System);
            using IDisposable? telemetry = Telemetry.Start("fedactors-seed", () => SiteKit.Load(options.Kit).Identity.Name, Environment.GetEnvironmentVariable, log);
            return ServiceProcess.Run(
                started => BackgroundWork.OnOwnThread(() => Serve(options, log, stop, started: started)),
                reason => stop.Ask(reason, HostExit.Done),
                warning => log.Event(LogLevel.Warning, "service-manager", warning), stop.Token);
        }
        catch (Exception error)
        {
            return HostFailure.Report(error);
        }
    }

    public static SeedOptions Read(string file, IReadOnlyList<string> settings, StrategyCatalogue? installed = null)
    {
        ConfigSection root = ConfigurationLoader.Load(file, settings);
        return SeedReader.Read(SeedReader.DescribesRun(root)
            ? ConfigurationLoader.RequireData(root, "source = declared, declared { features = 12, classes = 2 }") : root,
            installed);
    }

    /// <param name="actors">The host program's actors, or null.</param>
    /// <param name="started">Called when the seed node listens and has opened its store.</param>
    public static HostExit Serve(
        SeedOptions options, HostLog log, StopRequest stop, IOwnActors? actors = null, Action? started = null)
    {
        log.Warn(options.Ineffective);
        MaskedCohort.Require(options.Federation.Run);
        StoreAddress address = StoreAddress.Parse(options.Store, "seed-node.store");
        FileOwner.RequireOwnState(options.State, options.Kit);
        SiteKit kit = SiteKit.Load(options.Kit);
        if (kit.Identity.Role != PeerRole.Seed)
        {
            throw new MalformedInputException(options.Kit, $"this kit belongs to {kit.Identity}, not to a seed node. Set "
                + "seed-node.kit to a seed node's kit.");
        }

        // A region's sites compare their code with the parent run's.
        options = options.Upstream.Count > 0 ? options : options with
        {
            Federation = LocalCode.NameIn(options.Federation, warning => log.Event(LogLevel.Warning, "code", warning)),
            WithEarlierDefaults = options.WithEarlierDefaults is { } earlier ? LocalCode.NameIn(earlier, _ => { }) : null,
        };
        SeedTask? task = options is { HasRun: true, Federation: TrainingOptions }
            ? FederatedTaskFactory.CreateForSeed(options.Federation) : null;
        if (options.Federation is StudyOptions study)
        {
            InstalledMethods.NeedsOf(study);
            if (study.Data.IsTable)
            {
                log.Event(LogLevel.Warning, "setting", "a seed node does not read a table for analyses, and does not send the "
                    + "data.csv or data.sql settings to the sites. Set table options such as \"categorical\", \"missing\", "
                    + "\"spellings\" and \"group\" in each node's configuration file; they have no effect here.");
            }
        }
        else if (task is not null)
        {
            ModelSize.Require(options.Federation.Run, task);
        }

        SeedRenewal.Prepare(kit, log);
        using var look = new DailyCheck(kit.Warnings, log, TimeProvider.System);

        if (kit.Anchors.Forgetfulness is { } forgetfulness)
        {
            log.Event(LogLevel.Warning, "kit", forgetfulness);
        }

        var storeOptions = new StoreOptions
        {
            Federation = kit.Identity.Federation,
            CacheDirectory = Path.Combine(options.State, "cache"),
            CachedBlobsMax = Math.Max(2, options.ModelsKept),
            HidesAddress = true,
            Trouble = trouble => log.Event(LogLevel.Warning, "store-trouble", trouble),
        };
        using var store = new StoreConnection($"{address}", () => StoreFactory.Open(address, storeOptions), log, TimeProvider.System);
        return SeedHost.Run(options, task, store, kit, log, stop, actors, started);
    }
}
