namespace FedActors.Cli.Commands;

/// <summary>The commands that set a run's desired state: pause, resume and stop.</summary>
internal static class RunControlCommands
{
    private static readonly Option<bool> Yes = Options.Flag("--yes", "Stop the run without asking for confirmation.");

    private static readonly Option<int?> MembersMin = Options.Count(
        "--members-min", "Change run.members-min, the minimum number of sites, so that the run can continue after sites have "
            + "left permanently.");

    private static readonly Option<int?> UploadsMin = Options.Count(
        "--uploads-min", "Change run.uploads-min, the minimum number of updates in a round. The default masks need at least 2. "
            + "Other masks and privacy.mechanism allow no change.");

    private static readonly Option<string[]> Without = Options.Several(
        "--without", "SITE", "Stop waiting for this site. An analysis or tree run restarts under a new name without it, if the "
            + "other sites allow that. Otherwise a run that waits for it ends, and keeps its model as a partial result.");

    private static readonly Option<string[]> With = Options.Several(
        "--with", "SITE", "Stop a run that cannot take in this late site or its classes, and start it again under a new name "
            + "with that site.");

    public static Command BuildPause() => new DocumentedCommand(
        "pause", "Pause a run. The current round finishes, and no new round starts until the run is resumed.",
        "fedactors pause --kit kits/olga")
    {
        Options.Run,
    }.Asks((cluster, parsed) =>
    {
        using ClusterRun run = cluster.Attach(parsed);
        run.Pause();
        Print(parsed, RunWish.Pause, Steering.None, $"run {run.Name} will pause after its current round");
    });

    public static Command BuildResume() => new DocumentedCommand(
        "resume", "Resume a paused, failed, declined or expired run, or let a run continue with fewer sites.",
        "fedactors resume --kit kits/olga")
    {
        Options.Run, Options.Json, KitOptions.Chosen, MembersMin, UploadsMin, Without, With,
    }.Does(Resume);

    public static Command BuildStop() => new DocumentedCommand(
        "stop", "Stop a run permanently. Committed rounds are kept and the current round is abandoned. Asks for confirmation "
            + "unless --yes is given.",
        "fedactors stop --kit kits/olga --yes")
    {
        Options.Run, Options.Json, KitOptions.Chosen, Yes,
    }.Does(Stop);

    internal static string StopQuestion(string run, int committed) =>
        $"Stop run {run} permanently? {(committed == 1 ? "1 round is" : $"{committed} rounds are")} committed and will be kept; "
        + "the current round is abandoned, and the run cannot be resumed. [y/N] ";

    internal static bool IsYes(string? answer) => answer?.Trim().ToLowerInvariant() is "y" or "yes";

    private static void Stop(ParseResult parsed)
    {
        bool asks = !parsed.GetValue(Yes);
        if (asks && (Console.IsInputRedirected || Console.IsErrorRedirected))
        {
            throw new UsageException(
                "fedactors stop ends a run permanently: committed rounds are kept, the current round is abandoned, and the run "
                + "cannot be resumed. There is no terminal to prompt for confirmation, so add --yes to confirm. To stop a run "
                + "other than the current one, also add --run NAME. To suspend a run instead, use fedactors pause.");
        }

        using ClusterConnection cluster = KitOptions.Open(parsed);
        using ClusterRun run = cluster.Attach(parsed);
        if (asks)
        {
            Console.Error.Write(Screen.Printable(StopQuestion(run.Name, ClusterTables.Committed(cluster, run.Name))));
            if (!IsYes(Console.In.ReadLine()))
            {
                throw new UsageException($"run {run.Name} was not stopped. To stop it, answer y or add --yes.");
            }
        }

        run.Stop();
        Print(parsed, RunWish.Stop, Steering.None, $"run {run.Name} stops");
    }

    private static void Resume(ParseResult parsed)
    {
        using ClusterConnection cluster = KitOptions.Open(parsed);
        using ClusterRun run = cluster.Attach(parsed);
        var quorum = new Steering(parsed.GetValue(MembersMin), parsed.GetValue(UploadsMin));
        string[] without = parsed.GetValue(Without) ?? [];
        if (parsed.GetValue(With) is [_, ..] added)
        {
            if (quorum != Steering.None || without is not [])
            {
                throw new UsageException(
                    "--with determines the sites of the new run. Remove --without, --members-min and --uploads-min.");
            }

            StartCommand.Print(parsed, run.Restart(new RestartOrder([]) { With = added }), isStudy: true);
            return;
        }

        if (without is not [])
        {
            if (quorum != Steering.None)
            {
                throw new UsageException("--without determines the sites of the new run, so --members-min and --uploads-min "
                    + "have no effect. Remove them.");
            }

            PrintRestart(parsed, run.Name, run.Restart(new RestartOrder(without)));
            return;
        }

        run.Resume(quorum.MembersMin, quorum.UploadsMin);
        string change = quorum == Steering.None ? "" : $" with {quorum}";
        Print(parsed, RunWish.Run, quorum, $"run {run.Name} is resumed{change}");
    }

    private static void PrintRestart(ParseResult parsed, string run, RunRow restarted)
    {
        if (restarted.RunId != run || parsed.WantsJson)
        {
            StartCommand.Print(parsed, restarted, isStudy: true);
            return;
        }

        ErrorLine.Warn(restarted.Warnings ?? []);
        Console.Out.WriteLine(Screen.Printable($"run {run}: {RunText.Explain(restarted, restarted.Detail!, restarted.Next)}"));
    }

    private static void Print(ParseResult parsed, RunWish desired, Steering quorum, string line)
    {
        if (parsed.WantsJson)
        {
            var order = new WishOrder(RunFilter.WordFor(desired), quorum.MembersMin, quorum.UploadsMin);
            JsonAnswer.Print(order, AdminJson.Default.WishOrder);
            return;
        }

        Console.Out.WriteLine(Screen.Printable(line));
    }
}
