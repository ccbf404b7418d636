namespace FedActors.Cli.Commands;

/// <summary>What an operator may wish of a run: pause, resume, stop.</summary>
internal static class RunControlCommands
{
    private static readonly Option<bool> Yes = Options.Flag("--yes", "Do not ask: stop the run for good.");

    private static readonly Option<int?> MembersMin = Options.Count(
        "--members-min", "Change run.members-min, so that the run continues after sites have left for good.");

    private static readonly Option<int?> UploadsMin = Options.Count(
        "--uploads-min", "Change run.uploads-min, the fewest updates that make a model. Refused with encryption or privacy.mechanism.");

    private static readonly Option<string[]> Without = Options.Several(
        "--without", "SITE", "Stop a run of analyses, and start it again under a new name without that site. The other sites may refuse.");

    public static Command BuildPause() => Build("pause", RunWish.Pause, "Pause a run: the open round is finished, no other starts until it is resumed.", "is paused once its open round is done");

    public static Command BuildResume()
    {
        DocumentedCommand command = Build("resume", RunWish.Run, "Resume a paused run or a concurrent one that has failed, or let a run continue with fewer sites.", "goes on");
        command.Add(MembersMin);
        command.Add(UploadsMin);
        command.Add(Without);
        return command;
    }

    public static Command BuildStop()
    {
        DocumentedCommand command = Build("stop", RunWish.Stop, "Stop a run for good: what is committed stays, the open round is given up. It asks first, or wants --yes.", "stops", " --yes");
        command.Add(Yes);
        return command;
    }

    internal static string StopQuestion(string run, int committed) =>
        $"Stop run {run} for good? {(committed == 1 ? "1 round is" : $"{committed} rounds are")} committed and stay; the open round is given up, and the run is never resumed. [y/N] ";

    internal static bool IsYes(string? answer) => answer?.Trim().ToLowerInvariant() is "y" or "yes";

    private static void Restart(ClusterConnection connection, string run, string[] without, ParseResult parsed)
    {
        if ((parsed.GetValue(MembersMin) ?? parsed.GetValue(UploadsMin)) is not null)
        {
            throw new UsageException("--without names the sites of the new run, so --members-min and --uploads-min have no effect. Leave them out.");
        }

        StartCommand.Print(parsed, connection.Ask(client => client.RestartAsync(run, new RestartOrder(without))), isStudy: true);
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
                "stop ends a run for good: what is committed stays, the open round is given up, and it is never resumed. Nobody can be asked here: say --yes to stop it, and --run NAME if it is not the present one. fedactors pause can be taken back.");
        }

        using ClusterConnection connection = ClusterConnection.Open(parsed);
        string run = connection.RunOf(parsed);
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
                throw new UsageException($"run {run} is not stopped: that needs y, or --yes on the command line.");
            }
        }

        QuorumChange change = wish == RunWish.Run ? new(parsed.GetValue(MembersMin), parsed.GetValue(UploadsMin)) : QuorumChange.None;
        var wanted = new WishOrder(wish.ToString().ToLowerInvariant(), change.MembersMin, change.UploadsMin);
        WishOrder order = connection.Ask(client => client.WishAsync(run, wanted));
        if (order != wanted)
        {
            throw new UsageException($"run {run} is resumed, but its seeds are of an earlier release and cannot change the quorum. Upgrade them.");
        }

        if (parsed.WantsJson)
        {
            JsonAnswer.Print(order, AdminJson.Default.WishOrder);
        }
        else
        {
            Console.Out.WriteLine(Screen.Printable($"run {run} {outcome}{(change == QuorumChange.None ? "" : $" with {change}")}"));
        }
    });
}
