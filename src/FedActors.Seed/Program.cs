using Microsoft.Extensions.DependencyInjection;

namespace FedActors.Seed;

/// <summary>The entry point of <c>fedactors seed</c>, and the only general file of this project that names the module.</summary>
internal static class SeedProgram
{
    private const string ConfigurationName = "seed.conf";
    private const string Help = """
        Runs a seed node. It serves nodes over HTTPS and, while it is the leader, aggregates their updates.
        Any number of seed nodes may share one store.

        It needs a kit, which is a folder with its certificate and settings. To try it on this machine:
          fedactors init --to trial anna ben carla
          fedactors seed --kit trial/kits/seed-1

        Usage:
          fedactors seed --kit DIR | --config FILE [options]

          --kit DIR          A kit from fedactors init or provision; uses the seed.conf in it.
          --config FILE      Another configuration file; hocon/seed.conf explains every setting.
          --store STORE      sqlite:DIRECTORY, or postgres://USER@HOST:PORT/DATABASE, which several seed nodes may share.
          --listen ADDRESS   Address and port, for example 0.0.0.0:7443.
          --seed URL         Another seed node's https or wss address, which is passed on to the nodes. Repeatable.
          --upstream URL     A seed node of the parent federation, if this one is a region. Needs a kit in upstream/. Repeatable.
          --tensorboard DIR  Writes event files for tensorboard --logdir DIR.
          --set path=value   Changes a setting, for example --set run.rounds=100. Repeatable.
          --with-parent      Stops when standard input closes. For programs that start seed nodes.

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

    public static int Main(string[] arguments)
    {
        RedirectedOutput.UseUtf8();
        return (int)Run(arguments);
    }

    /// <summary>
    /// Composes a seed node and runs it until it stops. This program, its warm-up and <c>AddFedActorsSeed</c> all call it.
    /// </summary>
    public static async Task<HostExit> RunAsync(SeedNodeSetup setup) => await SeedService.RunAsync(new ServiceCollection()
        .AddSeed(setup)
        .AddTables()
        .AddSingleton(new TakeoverRehearsal(file => Read(file, []), RunAsync)));

    public static SeedOptions Read(string file, IReadOnlyList<string> settings, StrategyCatalogue? installed = null) =>
        TabularSettings.Reader.ReadSeedWithData(ConfigurationLoader.Load(file, settings), installed);

    private static HostExit Run(string[] arguments)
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

            using var log = new HostLog(options.Log, Console.Out, TimeProvider.System)
            {
                IsTerminal = !Console.IsOutputRedirected,
            };
            using IDisposable? telemetry = Telemetry.Start(
                "fedactors-seed", () => SiteKit.Load(options.Kit).Identity.Name, Environment.GetEnvironmentVariable, log);
            return ServiceProcess.Run(
                started => RunAsync(new SeedNodeSetup(options, log, stop) { Started = started }),
                reason => stop.Ask(reason, HostExit.Done),
                warning => log.Event(LogLevel.Warning, "service-manager", warning), stop.Token);
        }
        catch (Exception error)
        {
            return HostFailure.Report(error);
        }
    }
}
