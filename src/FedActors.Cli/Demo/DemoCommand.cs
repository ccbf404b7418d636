namespace FedActors.Cli.Demo;

/// <summary><c>fedactors demo</c>: plays the <see cref="DemoStory"/> on a real cluster on this machine.</summary>
internal static class DemoCommand
{
    public static Command Build()
    {
        Option<string?> output = Options.Text("--out", "DIR", "The directory for the images, the logs, the model and the "
            + "report; an earlier demo's files are replaced. Default: runs/demo.");
        Option<string?> model = Options.Text("--model", "KIND", "The network: mlp, or cnn to train with TorchSharp, which "
            + "needs libtorch. A clone downloads it on first use; otherwise run fedactors install-trainer. Default: mlp.");
        model.AcceptOnlyFromAmong(DemoFederation.Mlp, DemoFederation.Cnn);
        return new DocumentedCommand("demo",
            "Watch five sites learn to read digits on a real cluster, in half a minute. One site straggles, one joins late, one "
            + "drops out, and the leader is killed.", "fedactors demo", "fedactors demo --model cnn")
        {
            output, model, PageCommand.NoBrowser, Options.Json,
        }.Does(parsed => Session.Interruptible(stop =>
        {
            LossyConsole.GuardErrors();
            using var folder = new DemoFolder(parsed.GetValue(output) ?? Path.Combine("runs", "demo"));
            Screen screen = Screen.For(parsed.WantsJson);
            stop.SayGoodbye = () => screen.SayAfterAll("stopped; the demo's processes were also stopped.");
            using var display = new DemoDisplay(screen);
            DemoSummary summary = Play(parsed, parsed.GetValue(model) ?? DemoFederation.Mlp, folder, display, stop.Token);
            Console.Out.WriteLine(
                parsed.WantsJson ? summary.Json().ToJsonString() : Screen.Printable(string.Join('\n', summary.Lines())));
            return ExitCode.Done;
        }));
    }

    private static DemoSummary Play(
        ParseResult parsed, string model, DemoFolder folder, DemoDisplay display, CancellationToken stop)
    {
        display.Say(DemoFederation.Description);
        display.Say("Starting a seed node and the sites' nodes, as processes that talk over TLS.");
        try
        {
            using var models = new DemoModels(DemoFederation.OptionsOf(model), folder);
            using var cluster = new DemoCluster(model, folder, display, stop);
            using PageRelay? dashboard = parsed.WantsJson ? null : PageRelay.Start(cluster.Connection.Page(), null, port: 0);
            DemoResult result =
                new DemoStory(cluster, models, folder, display).Play(() => Offer(dashboard, parsed, display), stop);
            if (result.Validate() is { } reason)
            {
                throw cluster.Failure(reason);
            }

            var summary = new DemoSummary(result, folder, display.Seconds);
            DemoReport.Write(folder, summary, result.Events, cluster.ReadTimeline());
            return summary;
        }
        catch (Exception) when (stop.IsCancellationRequested)
        {
            // Ctrl-C also ends the child processes, so any request to them can fail.
            throw new OperationCanceledException(stop);
        }
    }

    private static void Offer(PageRelay? dashboard, ParseResult parsed, DemoDisplay display)
    {
        if (dashboard is not null)
        {
            display.Say($"Dashboard: {dashboard.Link}");
            PageCommand.Open(dashboard.Link, parsed);
        }
    }
}
