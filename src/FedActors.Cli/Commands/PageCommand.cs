using System.ComponentModel;
using System.Diagnostics;
using FedActors.Sites.Pages;

namespace FedActors.Cli.Commands;

/// <summary><c>fedactors page</c>: opens the dashboard of a running cluster.</summary>
internal static class PageCommand
{
    // The maximum time to wait for the seed node before showing the link. If the seed node does not respond, the dashboard
    // shows the problem.
    private static readonly TimeSpan PrepareMax = TimeSpan.FromSeconds(2);

    public static Option<bool> NoBrowser { get; } = Options.Flag("--no-browser", "Print the link without opening a browser.");

    public static Option<int?> DashboardPort { get; } =
        Options.Port("--dashboard-port", "The dashboard's port. Default: any free port.");

    public static Command Build()
    {
        Option<int?> port = Options.Port("--port", "The dashboard's port on this machine. Default: any free port.");
        return new DocumentedCommand("page", "Open the dashboard of a running cluster. With a node's kit, open that site's "
            + "page instead, which shows approval requests and the disclosure log.",
            "fedactors page --kit kits/olga", "fedactors page --kit kits/anna --no-browser")
        {
            Options.Run, NoBrowser, port, KitOptions.Chosen, Options.Set,
        }.Does(parsed =>
        {
            using ClusterConnection connection = KitOptions.Open(parsed, isForNodes: true);
            string? run = parsed.GetValue(Options.Run);
            if (run is not null && connection.Site is not null)
            {
                throw new UsageException("--run needs an operator's kit. A node's kit opens the site's page, which shows all "
                    + "runs. Remove --run.");
            }

            using var stop = new StopRequest(TimeSpan.FromSeconds(1), ExitCode.Interrupted);
            SeedPage page = connection.Page();
            Task<string?> prepared = Task.Run(() => page.PrepareAsync(CancellationToken.None));
            SitePage? site = connection.Site is not { } records ? null
                : new SitePage(records, connection.Identity.Name, connection.Identity.Federation, mayDecide: true);
            using PageRelay relay = PageRelay.Start(page, site, parsed.GetValue(port) ?? 0, run);
            if (prepared.Wait(PrepareMax) && prepared.Result is { } trouble)
            {
                ErrorLine.Warn([$"{trouble} The dashboard will show the run as soon as a seed node responds."]);
            }

            Console.Out.WriteLine($"{relay.Link} opens the dashboard. The link works once and expires after "
                + $"{PageRelay.LinkLife.TotalMinutes:0} minutes. Ctrl-C closes the dashboard.");
            Open(relay.Link, parsed);
            stop.Token.WaitHandle.WaitOne();
        });
    }

    /// <summary>Opens the link in a browser. Does nothing with <c>--no-browser</c> or without a display.</summary>
    public static void Open(string link, ParseResult parsed)
    {
        bool isHeadless = OperatingSystem.IsLinux() && string.IsNullOrEmpty(
            Environment.GetEnvironmentVariable("DISPLAY") + Environment.GetEnvironmentVariable("WAYLAND_DISPLAY"));
        if (isHeadless || parsed.GetValue(NoBrowser))
        {
            return;
        }

        try
        {
            using Process? browser = Process.Start(new ProcessStartInfo(link) { UseShellExecute = true });
        }
        catch (Exception error) when (error is Win32Exception or IOException)
        {
            ErrorLine.Warn([$"could not open a browser: {error.Message}"]);
        }
    }
}
