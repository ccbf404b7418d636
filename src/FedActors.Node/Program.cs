using FedActors.Hocon;
using FedActors.Sites.Module;
using Microsoft.Extensions.DependencyInjection;

namespace FedActors.Node;

/// <summary>The entry point of <c>fedactors node</c>, and the only file of this project that names the module.</summary>
internal static class NodeProgram
{
    public const string ConfigurationName = "node.conf";

    private const string Help = """
        Runs a site's node: it connects to the seed nodes, trains on the site's data, and sends updates.

        It needs a kit, which is a folder with its certificate and settings. To try it on this machine:
          fedactors init --to trial anna ben carla
          fedactors seed --kit trial/kits/seed-1 &
          fedactors node --kit trial/kits/anna

        Usage:
          fedactors node --kit DIR | --config FILE [options]

          --kit DIR          A kit from fedactors init, join or provision; uses the node.conf in it.
          --config FILE      Another configuration file; hocon/node.conf explains every setting.
          --seed URL         A seed node's https or wss address; overrides the file. Can be repeated.
          --set path=value   Changes a setting, for example --set threads=2. Can be repeated.
          --with-parent      Stops when standard input is closed; for programs that start nodes.

        Ctrl-C and SIGTERM stop the node gracefully; a finished update is kept for the next start.
        Exit codes: 0 stopped, or the run has ended; 1 internal failure; 2 invalid command line or configuration;
        3 invalid kit or data, or refused by the seed nodes.
        """;

    public static int Main(string[] arguments)
    {
        RedirectedOutput.UseUtf8();
        return (int)Run(arguments);
    }

    /// <summary>
    /// Composes a node and runs it until it stops. This program, <c>fedactors up</c> and <c>AddFedActorsNode</c> all call it.
    /// </summary>
    public static async Task<HostExit> RunAsync(NodeSetup setup)
    {
        setup.Log.Warn(setup.Options.Ineffective);
        if (!setup.Options.Emulate.IsEmpty)
        {
            setup.Log.Event(LogLevel.Information, "emulation", "node.emulate slows this node down on purpose");
        }

        return await (setup.Options.Emulate.IsAlwaysUp ? ServeAsync(setup) : new EmulatedOutages(setup, ServeAsync).RunAsync());
    }

    /// <param name="hasTrainer">
    /// Whether the host program supplies the trainer, in which case the configuration file only declares the run's data.
    /// </param>
    public static NodeOptions Read(
        string file, IReadOnlyList<string> settings, bool hasTrainer = false, StrategyCatalogue? installed = null)
    {
        ConfigSection Load() => ConfigurationLoader.LoadWithData(
            file, settings, "source = csv, csv { file = \"patients.csv\", label = outcome }", isForNode: true);
        var origin = new NodeOrigin(Load(), Load, root => TabularSettings.Reader.ReadNode(root, hasTrainer, installed));
        return origin.Read(origin.First) with { Origin = origin };
    }

    private static async Task<HostExit> ServeAsync(NodeSetup setup)
    {
        await using ServiceProvider services = new ServiceCollection()
            .AddNode(setup)
            .AddSingleton<ISiteModule, TableModule>()
            .BuildServiceProvider();
        return await services.GetRequiredService<NodeService>().RunAsync();
    }

    private static HostExit Run(string[] arguments)
    {
        ParentControl? parent = ParentControl.Accept(ref arguments);
        if (arguments is [SiteLine.Argument, _, ..])
        {
            return LocalSites.RunAsync(arguments[1..]).GetAwaiter().GetResult();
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

            using var stop = new StopRequest(NodeSetup.StopMax);
            if (parsed.EndsWithParent)
            {
                stop.AskWhenInputEnds(line => parent?.Hear(line));
            }

            using var log = new HostLog(options.Log, Console.Out, TimeProvider.System);
            using HostLog exported = ExportedLines.Of(log);
            using IDisposable? telemetry = Telemetry.Start(
                "fedactors-node", () => SiteKit.Load(options.Kit).Identity.Name, Environment.GetEnvironmentVariable, exported);
            _ = StartMemory.GiveBackAsync(TimeProvider.System);
            return ServiceProcess.Run(
                started => RunAsync(new NodeSetup(options, log, stop) { Started = started }),
                reason => stop.Ask(reason, HostExit.Done),
                warning => log.Event(LogLevel.Warning, "service-manager", warning), stop.Token);
        }
        catch (Exception error)
        {
            return HostFailure.Report(error);
        }
    }
}
