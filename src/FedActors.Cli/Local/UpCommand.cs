using System.Net;
using System.Net.Sockets;

namespace FedActors.Cli.Local;

/// <summary><c>fedactors up</c>: runs the seed node and the nodes of a local federation until it is stopped.</summary>
internal static class UpCommand
{
    // More nodes than this share one process, because each process needs memory and time to start.
    private const int OwnProcessesMax = 8;

    // The shutdown timeout. It exceeds the time that LocalProcesses needs to stop the nodes and then the seed node.
    private static readonly TimeSpan StopMax = TimeSpan.FromSeconds(30);

    private static readonly Option<bool> Exits = Options.Flag("--exit-when-run-ends",
        "Do not open the dashboard. Exit when all runs have ended and their results are written, or when a run cannot begin "
        + "because a site declines it. Intended for scripts.");

    private static readonly Option<int?> Port = Options.Port("--port", "Move the seed node to this port, and update the kits.");

    private static readonly Option<bool> OwnProcesses = Options.Flag(UpControl.OwnProcesses,
        "Give each node its own process, which fedactors local can slow, freeze or kill. This is the default for up to "
        + $"{OwnProcessesMax} sites, except with --exit-when-run-ends.");

    public static Command Build()
    {
        var directory = new Argument<string?>("DIR")
        {
            Description = "The directory that fedactors init created. Default: the current directory.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        return new DocumentedCommand(
            "up",
            "Start the federation that fedactors init created, open its dashboard, and save each run's result. Repeat the "
            + "command to resume a stopped federation.",
            "fedactors up study",
            "fedactors up study --exit-when-run-ends")
        {
            directory, Exits, PageCommand.NoBrowser, Port, PageCommand.DashboardPort, OwnProcesses, Options.Verbose,
        }.Does(parsed => Run(new LocalFederation(parsed.GetValue(directory) ?? "."), parsed));
    }

    private static int Run(LocalFederation federation, ParseResult parsed)
    {
        bool exits = parsed.GetValue(Exits);
        if (exits && parsed.GetValue(PageCommand.DashboardPort) is not null)
        {
            throw new UsageException(
                "--exit-when-run-ends does not open the dashboard, so --dashboard-port has no effect. Remove one of them.");
        }

        Preload.ForUp();
        LossyConsole.GuardErrors();
        LossyConsole.GuardOutput();
        using FileStream held = Lock(federation);
        (int port, FederationOptions? firstSite) = Prepare(federation, parsed.GetValue(Port));
        using var stop = new StopRequest(StopMax, ExitCode.Interrupted);
        using ClusterConnection connection = ClusterConnection.OpenKit(federation.OperatorKit, Terminal.Errors);
        using PageRelay? dashboard =
            exits ? null : PageRelay.Start(connection.Page(), null, parsed.GetValue(PageCommand.DashboardPort) ?? 0);
        Console.Out.WriteLine(Screen.Printable($"Starting the seed node at {LocalFederation.AddressOf(port)} and the nodes of "
            + $"{string.Join(", ", federation.Sites)}. Logs: {federation.Logs}. Ctrl-C stops them."));
        int code;
        using var news = new AutoResetEvent(initialState: false);
        var progress = new UpProgress(Console.Out, TimeProvider.System, stop.Token) { RunEnded = () => news.Set() };
        using (var processes = new LocalProcesses(federation, progress.Show)
        {
            Closing = progress.Close, ControlsNodes = true, AreShortLived = exits,
        })
        {
            processes.Start(LocalFederation.SeedName);
            processes.StartAllSites(
                sharesProcess: !parsed.GetValue(OwnProcesses) && (exits || federation.Sites.Count > OwnProcessesMax));
            using var control = new UpControl(federation, processes);
            using var server = new UpServerSide(connection, firstSite, stop.Token);
            var monitor = new UpMonitor(federation, connection, processes, progress, news, server, parsed.IsBrief, stop.Token);
            code = monitor.Run(exits, onServing: () => Show(dashboard, parsed));
        }

        if (stop.IsRequested)
        {
            Console.Out.WriteLine(Screen.Printable($"Stopped. To resume: {CommandText.Of("up", federation.Root)}"));
        }

        return code;
    }

    private static void Show(PageRelay? dashboard, ParseResult parsed)
    {
        if (dashboard is not null)
        {
            Console.Out.WriteLine(
                $"Dashboard: {dashboard.Link} (the link works once, within {PageRelay.LinkLife.TotalMinutes:0} minutes)");
            Console.Out.WriteLine("To add, slow, freeze or kill a node, see: fedactors local --help");
            PageCommand.Open(dashboard.Link, parsed);
        }
    }

    /// <summary>
    /// Takes a lock that prevents a second <c>fedactors up</c> from changing the kits or starting duplicate nodes.
    /// </summary>
    private static FileStream Lock(LocalFederation federation)
    {
        federation.RequireOwn();
        Directory.CreateDirectory(federation.Logs);
        try
        {
            return new FileStream(Path.Combine(federation.Logs, ".lock"), FileMode.OpenOrCreate, FileAccess.Write,
                FileShare.None);
        }
        catch (IOException error) when (!DiskRoom.IsUsedUp(error) && !DiskRoom.IsReadOnly(error))
        {
            throw new UsageException($"the federation in {federation.Root} is already running. Stop the other \"fedactors up\" "
                + $"process, or open the dashboard: {CommandText.Of("page", "--kit", federation.OperatorKit)}");
        }
    }

    /// <summary>Checks the settings, the tables and the port before any process starts.</summary>
    private static (int Port, FederationOptions? FirstSite) Prepare(LocalFederation federation, int? newPort)
    {
        (int port, ModelOptions model, IReadOnlyList<NodeOptions> nodes) = federation.Validate();
        foreach ((string site, NodeOptions node) in federation.Sites.Zip(nodes))
        {
            if (node.Federation.Data is { Source: DataSource.Csv, Csv: var csv }
                && csv.PathIn(null) is var table && !Path.Exists(table))
            {
                throw new MalformedInputException($"site {site}",
                    $"the table {table} does not exist. Save the site's table at that path, or change data.csv.file in "
                    + $"{federation.NodeFileOf(site)}.");
            }

            if (node.Federation.Data is { Source: DataSource.Pictures, Pictures.Directory: { } folder } && !Path.Exists(folder))
            {
                throw new MalformedInputException($"site {site}", $"the image folder {folder} does not exist. Restore it, or "
                    + $"change data.pictures.directory in {federation.NodeFileOf(site)}.");
            }
        }

        if (federation.IsSeedRunning())
        {
            throw new MalformedInputException(federation.Root, "this federation's seed node is already running. Stop it and the "
                + "nodes that you have started, and repeat this command. The run then resumes.");
        }

        RequireFree(federation, newPort ?? port);
        new InitCode(federation).Refresh(nodes);
        if (newPort is { } other && other != port)
        {
            federation.ChangePort(port, other);
        }

        AdviseOnCores(federation, model, nodes);
        return (newPort ?? port, nodes is [var first, ..] ? first.Federation : null);
    }

    private static void AdviseOnCores(LocalFederation federation, ModelOptions model, IReadOnlyList<NodeOptions> nodes)
    {
        bool trainsOnCores = model.IsOfProcess && nodes.All(node =>
            node.Federation is { Device: TrainingDevice.Auto or TrainingDevice.Cpu, Trainer.Torchrun: [] });
        int[] threads = [.. nodes.Select(node => node.Federation.Trainer.Threads)];
        if (trainsOnCores && CoreAdvice.Describe(threads, Environment.ProcessorCount, federation) is { } advice)
        {
            Console.Out.WriteLine(Screen.Printable(advice));
        }
    }

    private static void RequireFree(LocalFederation federation, int port)
    {
        try
        {
            using var listener = new TcpListener(IPAddress.Loopback, port);
            listener.Start();
        }
        catch (SocketException error)
        {
            string other = $"{(port is < 1024 or ushort.MaxValue ? LocalFederation.DefaultPort : port + 1)}";
            throw new MalformedInputException($"port {port}",
                $"the seed node cannot listen on this port ({error.Message}). Choose another port, for example: "
                + $"{CommandText.Of("up", federation.Root, "--port", other)}");
        }
    }
}
