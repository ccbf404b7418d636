using System.ComponentModel;
using System.Diagnostics;

namespace FedActors.Cli.Commands;

/// <summary><c>fedactors page</c>: opens the page on which a running cluster can be watched.</summary>
internal static class PageCommand
{
    // A seed that hangs does not keep the link back: the page says what is the matter.
    private static readonly TimeSpan PrepareMax = TimeSpan.FromSeconds(2);

    public static Command Build()
    {
        Option<bool> noBrowser = Options.Flag("--no-browser", "Only print the link.");
        Option<int?> port = Options.Count("--port", "The port on this machine; a free one unless given.");
        return new DocumentedCommand("page", "Open the page of a running cluster in the browser: rounds, sites, what holds them up. "
            + "A node's kit opens its site's page: requests to approve, and the log of what left.",
            "fedactors page --kit kits/olga", "fedactors page --kit kits/anna --no-browser")
        {
            Options.Run, noBrowser, port, ClusterConnection.Chosen, Options.Set,
        }.Does(parsed =>
        {
            int wanted = parsed.GetValue(port) ?? 0;
            if (wanted > ushort.MaxValue)
            {
                throw new UsageException($"--port is {wanted}; ports go to {ushort.MaxValue}.");
            }

            using ClusterConnection connection = ClusterConnection.Open(parsed, isForNodes: true);
            string? run = parsed.GetValue(Options.Run);
            if (run is not null && connection.Site is not null)
            {
                throw new UsageException("--run needs an operator's kit: a node's kit opens its site's page, which has all runs. Leave --run out.");
            }

            using var stop = new StopRequest(TimeSpan.FromSeconds(1), ExitCode.Interrupted);
            SeedPage page = connection.Page();
            Task<string?> prepared = Task.Run(() => page.PrepareAsync(CancellationToken.None));
            SitePage? site = connection.Site is not { } records ? null
                : new SitePage(records, connection.Identity.Name, connection.Identity.Federation, mayDecide: true);
            using PageRelay relay = PageRelay.Start(page, site, wanted, run);
            if (prepared.Wait(PrepareMax) && prepared.Result is { } trouble)
            {
                ErrorLine.Warn([$"{trouble} The page shows the run as soon as a seed does."]);
            }

            Console.Out.WriteLine($"{relay.Link} opens the page, once and within {PageRelay.LinkLife.TotalMinutes:0} minutes. It lasts until Ctrl-C.");
            if (!parsed.GetValue(noBrowser))
            {
                Open(relay.Link);
            }

            stop.Token.WaitHandle.WaitOne();
        });
    }

    /// <summary>Leaves it to the printed link where no browser can be started.</summary>
    private static void Open(string link)
    {
        if (OperatingSystem.IsLinux() && Environment.GetEnvironmentVariable("DISPLAY") is null && Environment.GetEnvironmentVariable("WAYLAND_DISPLAY") is null)
        {
            return;
        }

        try
        {
            using Process? browser = Process.Start(new ProcessStartInfo(link) { UseShellExecute = true });
        }
        catch (Exception error) when (error is Win32Exception or IOException)
        {
            ErrorLine.Warn([$"no browser could be started: {error.Message}"]);
        }
    }
}
