using System.Text.Json.Nodes;

namespace FedActors.Cli.Commands;

/// <summary><c>fedactors steer</c>: changes the deadline, the quorum and the pacing of a run that has begun.</summary>
internal static class SteerCommand
{
    private static readonly Option<string?> Deadline =
        Options.Text("--deadline", "TIME", "The new run.deadline: auto, or a time such as 30s.");
    private static readonly Option<string?> DeadlineMin = Options.Text("--deadline-min", "TIME", "The new run.deadline-min.");
    private static readonly Option<string?> DeadlineMax = Options.Text("--deadline-max", "TIME", "The new run.deadline-max.");
    private static readonly Option<int?> UploadsMin = Options.Count("--uploads-min", "The new quorum, run.uploads-min.");
    private static readonly Option<int?> MembersMin = Options.Count("--members-min", "The new run.members-min.");
    private static readonly Option<string?> Sizing = Switch("--task-sizing"), Adaptive = Switch("--adaptive-deadline");

    public static Command Build() => new DocumentedCommand(
        "steer", "Change the deadline, quorum or pacing of a training run while it continues.",
        "fedactors steer --deadline auto --kit kits/olga", "fedactors steer --deadline 5m --uploads-min 3 --kit kits/olga")
    {
        Options.Run, Deadline, DeadlineMin, DeadlineMax, UploadsMin, MembersMin, Sizing, Adaptive,
    }.Asks((connection, parsed) =>
    {
        Steering change = ChangeOf(parsed);
        using ClusterRun run = connection.Attach(parsed);
        Steering all = run.Steer(change);
        if (parsed.WantsJson)
        {
            JsonAnswer.Print(all, AdminJson.Default.Steering);
            return;
        }

        bool isHalted = run.FetchStatus().Phase is RunPhase.Ended or RunPhase.Paused;
        string next = isHalted ? $"; to continue it: {CommandText.Of("resume", "--run", run.Name)}" : "";
        Console.Out.WriteLine(Screen.Printable($"run {run.Name} now has {all}{next}"));
        if (all.Note is { } note)
        {
            Console.Out.WriteLine(Screen.Printable($"note: {note}"));
        }
    });

    private static Option<string?> Switch(string name) =>
        Options.Text(name, "on|off", $"Enable or disable run.{name[2..]}, with a fixed deadline.")
            .AcceptOnlyFromAmong("on", "off");

    private static Steering ChangeOf(ParseResult parsed)
    {
        bool? Is(Option<string?> option, string word) => parsed.GetValue(option) is { } text ? text == word : null;
        bool? isAuto = Is(Deadline, "auto");
        var pacing = new PacingChange(
            By: null, isAuto, isAuto == true ? null : TimeOf(parsed, Deadline), TimeOf(parsed, DeadlineMin),
            TimeOf(parsed, DeadlineMax),
            Is(Adaptive, "on"), Is(Sizing, "on"));
        var change = new Steering(parsed.GetValue(MembersMin), parsed.GetValue(UploadsMin), pacing);
        return change != new Steering(Pacing: new()) ? change
            : throw new UsageException("say what to change, for example --deadline auto or --uploads-min 3.");
    }

    private static TimeSpan? TimeOf(ParseResult parsed, Option<string?> option)
    {
        try
        {
            return parsed.GetValue(option) is not { } text ? null : MachineSettings.Time.Read(
                new ConfigSection(HoconDocument.ParseText($"time = {JsonValue.Create(text).ToJsonString()}", option.Name)),
                "time", default);
        }
        catch (HoconException)
        {
            throw new UsageException($"{option.Name} is {parsed.GetValue(option)}; expected {(option == Deadline ? "auto or " : "")}"
                + "a duration of at most 30 days with its unit, such as 30s.");
        }
    }
}
