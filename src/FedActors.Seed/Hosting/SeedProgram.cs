namespace FedActors.Seed.Hosting;

/// <summary><c>fedactors seed</c>: from the command line to the exit code.</summary>
internal static class SeedProgram
{
    private const string ConfigurationName = "seed.conf";
    private const string Help = """
        Runs a seed: it serves nodes over HTTPS and, while it leads, aggregates. Any number of seeds may share one store.

        Usage:
          fedactors seed --config FILE | --kit DIR [--store STORE] [--listen ADDRESS] [--seed URL ...] [--upstream URL ...] [--tensorboard DIR] [--set path=value ...]

          --config FILE      The configuration; hocon/seed.conf explains every setting.
          --kit DIR          The seed.conf in that kit, as fedactors provision makes it.
          --store STORE      sqlite:DIRECTORY, or postgres://USER@HOST:PORT/DATABASE, which several seeds may share.
          --listen ADDRESS   Address and port, for example 0.0.0.0:7443.
          --seed URL         Another seed's https address, for the nodes to know. Can be given several times.
          --upstream URL     A seed of another federation, of which this one is a region; the kit for it is in upstream/. Can be given several times.
          --tensorboard DIR  Write event files there, which tensorboard --logdir DIR shows.
          --set path=value   Changes a setting, for example --set run.rounds=100. Can be given several times.
          --with-parent      Stops when the standard input ends: for programs that start seeds.

        Example:
          fedactors seed --kit kits/seed-1

        Ctrl-C and SIGTERM stop it: the lease is given up first, so that another seed goes on at once.
        """;

    private static readonly Dictionary<string, string> Shorthands = new()
    {
        ["--store"] = "seed-node.store",
        ["--listen"] = "seed-node.listen",
        ["--seed"] = "seed-node.seeds",
        ["--upstream"] = "seed-node.upstream",
        ["--tensorboard"] = "export.tensorboard",
    };

    // Requests that still run, and the store, each have their own bound; together they stay well below.
    private static readonly TimeSpan StopMax = TimeSpan.FromSeconds(10);

    public static HostExit Run(string[] arguments)
    {
        try
        {
            HostArguments parsed = HostArguments.Parse(arguments, ConfigurationName, Shorthands);
            if (parsed.WantsHelp || arguments.Length == 0)
            {
                Console.Out.WriteLine(Help);
                return parsed.WantsHelp ? HostExit.Done : HostExit.Usage;
            }

            string file = parsed.File ?? throw new ArgumentException("seed wants --config FILE or --kit DIR. See --help.");
            SeedOptions options = Read(file, parsed.Settings);
            using var stop = new StopRequest(StopMax);
            if (parsed.EndsWithParent)
            {
                stop.AskWhenInputEnds();
            }

            using var log = new HostLog(options.Log, Console.Out, TimeProvider.System);
            using IDisposable? telemetry = Telemetry.Start("fedactors-seed", () => SiteKit.Load(options.Kit).Identity.Name, Environment.GetEnvironmentVariable, log);
            return ServiceProcess.Run(() => Serve(options, log, stop), reason => stop.Ask(reason, HostExit.Done));
        }
        catch (Exception error)
        {
            return HostFailure.Report(error);
        }
    }

    public static SeedOptions Read(string file, IReadOnlyList<string> settings) =>
        SeedReader.Read(ConfigurationLoader.LoadWithData(file, settings, "source = declared, declared { features = 12, classes = 2 }"));

    /// <param name="actors">Actors of the program around it; null for none.</param>
    public static HostExit Serve(SeedOptions options, HostLog log, StopRequest stop, IOwnActors? actors = null)
    {
        log.Warn(options.Ineffective);
        MaskedCohort.Require(options.Federation.Run);
        StoreAddress address = StoreAddress.Parse(options.Store, "seed-node.store");
        SiteKit kit = SiteKit.Load(options.Kit);
        if (kit.Identity.Role != PeerRole.Seed)
        {
            throw new MalformedInputException(options.Kit, $"this is the kit of {kit.Identity}, not of a seed. Name a seed's kit in seed-node.kit.");
        }

        SeedTask? task = options.Federation.Study is null ? FederatedTaskFactory.CreateForSeed(options.Federation) : null;
        if (task is null)
        {
            InstalledMethods.NeedsOf(options.Federation);
            if (options.Federation.Data.IsTable)
            {
                log.Event(LogLevel.Warning, "setting", "a seed reads no table for analyses, and does not send data.csv or "
                    + "data.sql to the sites. Settings such as categorical, missing, spellings and group act only in a node's file.");
            }
        }
        else
        {
            ModelSize.Require(options.Federation.Run, task);
        }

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
            Trouble = trouble => log.Event(LogLevel.Warning, "store-trouble", trouble),
        };
        using var store = new StoreConnection($"{address}", () => StoreFactory.Open(address, storeOptions), log, TimeProvider.System);
        return SeedHost.Run(options, task, store, kit, log, stop, actors);
    }
}
