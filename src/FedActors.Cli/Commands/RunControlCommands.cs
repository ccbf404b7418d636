namespace FedActors.Cli.Commands;

/// <summary>The commands that set a run's desired state: pause, resume and stop.</summary>
internal static class RunControlCommands
{
    private static readonly Option<bool> Yes = Options.Flag("--yes", "Stop the run without asking for confirmation.");

    private static readonly Option<int?> MembersMin = Options.Count(
        "--members-min", "Change run.members-min, the minimum number of sites, so that the run can continue after sites have "
            + "left permanently.");

    private static readonly Option<int?> UploadsMin = Options.Count(
        "--uploads-min", "Change run.uploads-min, the minimum number of updates in a round. Not allowed if the run uses "
            + "aggregation.encryption or privacy.mechanism.");

    private static readonly Option<string[]> Without = Options.Several(
        "--without", "SITE", "Stop waiting for this site. An analysis or tree run restarts under a new name without it, if the "
            + "other sites allow that. Otherwise a run that waits for it ends, and keeps its model as a partial result.");

    private static readonly Option<string[]> With = Options.Several(
        "--with", "SITE", "Stop a run that cannot take in this late site or its classes, and start it again under a new name "
            + "with that site.");

    public static Command BuildPause() => Build("pause", RunWish.Pause, "Pause a run. The current round finishes, and no new "
        + "round starts until the run is resumed.",
        "will pause after its current round");

    public static Command BuildResume()
    {
        DocumentedCommand command = Build("resume", RunWish.Run, "Resume a paused, failed, declined or expired run, or let a run "
            + "continue with fewer sites.",
            "is resumed");
        command.Add(MembersMin);
        command.Add(UploadsMin);
        command.Add(Without);
        command.Add(With);
        return command;
    }

    public static Command BuildStop()
    {
        DocumentedCommand command = Build("stop", RunWish.Stop, "Stop a run permanently. Committed rounds are kept and the "
            + "current round is abandoned. Asks for confirmation unless --yes is given.", "stops", " --yes");
        command.Add(Yes);
        return command;
    }

    internal static string StopQuestion(string run, int committed) =>
        $"Stop run {run} permanently? {(committed == 1 ? "1 round is" : $"{committed} rounds are")} committed and will be kept; "
        + "the current round is abandoned, and the run cannot be resumed. [y/N] ";

    internal static bool IsYes(string? answer) => answer?.Trim().ToLowerInvariant() is "y" or "yes";

    private static void Restart(ClusterConnection connection, string run, string[] without, ParseResult parsed)
    {
        if ((parsed.GetValue(MembersMin) ?? parsed.GetValue(UploadsMin)) is not null)
        {
            throw new UsageException("--without determines the sites of the new run, so --members-min and --uploads-min have "
                + "no effect. Remove them.");
        }

        RunRow row = connection.Ask(client => client.RestartAsync(run, new RestartOrder(without)));
        if (row.RunId != run || parsed.WantsJson)
        {
            StartCommand.Print(parsed, row, isStudy: true);
            return;
        }

        ErrorLine.Warn(row.Warnings ?? []);
        Console.Out.WriteLine(Screen.Printable($"run {run}: {RunText.Explain(row, row.Detail!, row.Next)}"));
    }

    private static void RestartWith(ClusterConnection connection, string run, string[] added, ParseResult parsed)
    {
        if ((parsed.GetValue(MembersMin) ?? parsed.GetValue(UploadsMin)) is not null || parsed.GetValue(Without) is [_, ..])
        {
            throw new UsageException(
                "--with determines the sites of the new run. Remove --without, --members-min and --uploads-min.");
        }

        RunRow started = connection.Ask(client => client.RestartAsync(run, new RestartOrder([]) { With = added }));
        StartCommand.Print(parsed, started, isStudy: true);
    }

    private static DocumentedCommand Build(string name, RunWish wish, string description, string outcome, string yes = "") => new DocumentedCommand(name, description, $"fedactors {name} --kit kits/olga{yes}")
    {
        Options.Run, Options.Json, ClusterConnection.Chosen,
    }.Does(parsed =>
    {
        bool asks = wish == RunWish.Stop && !parsed.GetValue(Yes);
        if (asks && (Console.IsInputRedirected || Console.IsErrorRedirected))
        {
            throw new UsageException(
                "fedactors stop ends a run permanently: committed rounds are kept, the current round is abandoned, and the run "
                + "cannot be resumed. There is no terminal to prompt for confirmation, so add --yes to confirm. To stop a run "
                + "other than the current one, also add --run NAME. To suspend a run instead, use fedactors pause.");
        }

        using ClusterConnection connection = ClusterConnection.Open(parsed);
        string run = connection.RunOf(parsed);
        if (wish == RunWish.Run && parsed.GetValue(With) is [_, ..] added)
        {
            RestartWith(connection, run, added, parsed);
            return;
        }

        if (wish == RunWish.Run && parsed.GetValue(Without) is [_, ..] without)
        {
            Restart(connection, run, without, parsed);
            return;
        }

        if (asks)
        {
            Console.Error.Write(Screen.Printable(StopQuestion(run, ClusterTables.Committed(connection, run))));
            if (!IsYes(Console.In.ReadLine()))
            {
                throw new UsageException($"run {run} was not stopped. To stop it, answer y or add --yes.");
            }
        }

        Steering change = wish == RunWish.Run ? new(parsed.GetValue(MembersMin), parsed.GetValue(UploadsMin)) : Steering.None;
        var wanted = new WishOrder(wish.ToString().ToLowerInvariant(), change.MembersMin, change.UploadsMin);
        WishOrder order = connection.Ask(client => client.WishAsync(run, wanted));
        if (order != wanted)
        {
            throw new UsageException($"run {run} was resumed, but --members-min and --uploads-min were ignored because the seed "
                + "nodes run an earlier release. Upgrade the seed nodes.");
        }

        if (parsed.WantsJson)
        {
            JsonAnswer.Print(order, AdminJson.Default.WishOrder);
        }
        else
        {
            Console.Out.WriteLine(Screen.Printable($"run {run} {outcome}{(change == Steering.None ? "" : $" with {change}")}"));
        }
    });
}
