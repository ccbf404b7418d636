using System.Text.Json.Nodes;

namespace FedActors.Reports.Summaries;

/// <summary>Writes a scenario whose sites have the speeds, links and outages that a real run measured.</summary>
internal static class MeasuredScenario
{
    private const int TasksMin = 5;
    private const double PeriodSecondsMin = 0.1, SlowdownMin = 1.2;

    private static readonly string[] OfTiming =
    [
        "seed ", "run.over-selection ", "run.uploads-min ", "run.deadline", "run.adaptive-deadline.",
        "run.task-sizing.", "run.late ", "run.staleness-max ", "run.mode ", "run.fed", "run.time-budget ", "run.attempts-max ",
        "run.retry-delay ", "compression.", "clients.heartbeat ",
    ];

    /// <param name="view">Only a reader who may see the nodes' own times gets each delay apart from the speed.</param>
    public static string Of(
        FederationOptions options, FleetEstimate fleet, Func<int, string> nameOf, MachineView view = MachineView.Shown)
    {
        RunOptions run = options.Run with
        {
            StartedBy = null, MembersMin = 1, MembersExpected = null, WaitMax = null, SetupWaitMax = null,
        };
        string[] settings = ChangedSettings.AsText(options with { Run = run }).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        run = run with { Local = TaskOf(run, fleet) };
        bool keepsData = options.Data.Source is DataSource.Synthetic or DataSource.Blobs or DataSource.Linear
            && options.Model.From is null && fleet.Sites.Keys.SequenceEqual(Enumerable.Range(0, options.Data.Centres));
        return string.Join('\n', (IEnumerable<string>)
        [
            $"# Measured in {Figures.Count(fleet.Rounds, "round")}. A site's overhead is its latency and its other waits.",
            "# If a site has no overhead, its node's own times were not available, and its speed includes those delays.",
            .. keepsData ? settings : StandIn(options with { Run = run }, fleet, settings),
            "devices { overhead = 0s, duration-sigma = 0.02, upload.median = 1e12, download.median = 1e12 }",
            "network.latency = 1ms",
            "fleet.sites = [",
            .. fleet.Sites.Select(site => Line(nameOf(site.Key), site.Value, fleet, run, keepsData, view)),
            "]",
            .. ListCuts(fleet, nameOf),
            "",
        ]);
    }

    /// <summary>The rounds wait for a silent site, unlike for one that is down, so a silence is played as a cut link.</summary>
    private static string[] ListCuts(FleetEstimate fleet, Func<int, string> nameOf)
    {
        string[] cuts =
        [
            .. from site in fleet.Sites
               from pair in site.Value.Silences.Chunk(2)
               where pair is [var start, var end] && end - start > PeriodSecondsMin
               let name = JsonValue.Create(nameOf(site.Key)).ToJsonString()
               select $"  {{ at = {pair[0]:0.##}s, kind = centre-cut, site = {name}, duration = {pair[1] - pair[0]:0.##}s }}",
        ];
        return cuts is [] ? [] : ["faults.script = [", .. cuts, "]"];
    }

    /// <summary>Returns a site's full task. Automatic training derives it from the size of the site of an average row.</summary>
    private static LocalTraining TaskOf(RunOptions run, FleetEstimate fleet)
    {
        long rows = fleet.Sites.Values.Sum(RowsOf);
        long siteRows = (long)(fleet.Sites.Values.Sum(site => (double)RowsOf(site) * RowsOf(site)) / rows);
        TrainingControl control = new(rows, siteRows, [])
        {
            AnnealsAfter = run.Automatic?.WhyNotValidated is null ? null : 0,
            LongTasks = fleet.LongSteps is { } steps ? new(steps, Agreement: 1) : null,
        };
        return run.Automatic is null ? run.Local : new AutomaticRound(run, control, round: 1).Local;
    }

    private static IEnumerable<string> StandIn(FederationOptions options, FleetEstimate fleet, string[] settings) =>
    [
        "# The sites keep their data, so random updates stand in for training. To study accuracy, replace model and data.",
        $"name = {JsonValue.Create(options.Name).ToJsonString()}",
        $"model {{ kind = none, parameters = {fleet.Dimension} }}",
        $"data {{ source = none, none.sizes = [{InvariantText.Join(", ", fleet.Sites.Values.Select(RowsOf))}] }}",
        $"training.epochs = {options.Run.Local.Epochs}",
        $"training.batch-size = {(options.Run.Local.BatchSize > 0 ? $"{options.Run.Local.BatchSize}" : "full")}",
        .. options.Run.Local.StepsMax > 0 ? [$"training.steps-max = {options.Run.Local.StepsMax}"] : (string[])[],
        $"run.rounds = {options.Run.RoundsMax}",
        $"run.cohort = {(options.Run.SelectsAll ? "all" : $"{Math.Min(options.Run.CohortSize, fleet.Sites.Count)}")}",
        .. options.Run is { IsAutoPaced: true, Late: LateUpdatePolicy.Refuse } ? ["run.late = refuse"] : (string[])[],
        .. settings.Where(line => OfTiming.Any(path => line.StartsWith(path, StringComparison.Ordinal))),
    ];

    private static IEnumerable<string> ListSlowdowns((double From, double Seconds)[] phases, double fastest)
    {
        foreach ((int index, (double from, double seconds)) in phases.Index())
        {
            double start = index == 0 ? 0 : from;
            double? end = index + 1 < phases.Length ? phases[index + 1].From : null;
            if (seconds > SlowdownMin * fastest && !(end - start < PeriodSecondsMin))
            {
                yield return $"\"{start:0.##}s..{(end is null ? "" : $"{end:0.##}s")} x{Math.Min(seconds / fastest, 1e5):0.##}\"";
            }
        }
    }

    private static long RowsOf(SiteEstimate site) => Math.Max(1, site.Examples);

    private static string Line(
        string name, SiteEstimate site, FleetEstimate fleet, RunOptions run, bool keepsData, MachineView view)
    {
        LocalTraining local = run.Local;
        double examples = Math.Min(
            (double)RowsOf(site) * local.Epochs,
            local is { StepsMax: > 0, BatchSize: > 0 } ? (double)local.StepsMax * local.BatchSize : double.MaxValue);

        // The simulator counts validation as a third of a training pass over those rows. Random updates need none.
        examples += keepsData && local.Automatic is { Validates: true }
            ? RowsOf(site) / (3.0 * AutomaticTask.FoldsFor(RowsOf(site))) : 0;
        bool isTimed = site.TimedTasks > 0;
        var split = new TaskSplit(site, ParticipationReport.TransferSeconds(fleet, site, run), view);
        (double From, double Seconds)[] phases = split.ListFullTasks();
        double seconds = isTimed ? phases.Min(phase => phase.Seconds) : 2 * Math.Max(0.5, site.OverdueSeconds);
        string[] slowdowns = [.. ListSlowdowns(phases, seconds)];
        string[] outages = [.. site.Presence.Skip(1).Chunk(2).Where(pair => pair is [_] || pair[1] - pair[0] > PeriodSecondsMin)
            .Select(pair => $"\"{pair[0]:0.##}s..{(pair is [_, var end] ? $"{end:0.##}s" : "")}\"")];
        return $"  {{ name = {JsonValue.Create(name).ToJsonString()}, speed = {examples / seconds:0.####}"
            + (split.DelaySeconds is { } delay ? $", overhead = {1000 * delay:0}ms" : "")
            + (site.UploadBytesPerSecond is { } up ? $", upload = {Math.Ceiling(up):0}" : "")
            + (site.DownloadBytesPerSecond is { } down ? $", download = {Math.Ceiling(down):0}" : "")
            + (site.Presence is [> 0 and var joins, ..] ? $", joins = {joins:0.##}s" : "")
            + (outages.Length > 0 ? $", outages = [{string.Join(", ", outages)}]" : "")
            + (slowdowns.Length > 0 ? $", slowdowns = [{string.Join(", ", slowdowns)}]" : "")
            + (site.TimedTasks >= TasksMin ? " }"
                : isTimed ? $" }}  # Uncertain: only {Figures.Count(site.TimedTasks, "timed task")}, perhaps with start-up time."
                : " }  # Not measured: it finished no task. Correct this speed, or measure it with run.deadline = auto.");
    }
}
