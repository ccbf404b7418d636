using System.Diagnostics;

namespace FedActors.Cli.Running;

/// <summary>
/// Simulates a scenario with concurrent runs. Each progress line names its run, and each run has its own result and report.
/// </summary>
internal sealed class ConcurrentSession(ParseResult parsed)
{
    private const int LinesPerRun = 10;

    private readonly bool _wantsJson = parsed.WantsJson;
    private readonly string? _reports = parsed.GetValue(Options.Report);

    /// <param name="repeat">The command that repeats the simulation.</param>
    /// <returns>The exit code.</returns>
    public int Execute(Func<Scenario> load, string repeat) => Session.Interruptible(stop =>
    {
        stop.SayGoodbye = () =>
            Console.Error.WriteLine($"fedactors: stopped; a simulation cannot be resumed. To repeat it: {repeat}");
        Scenario scenario = load();
        IReadOnlyList<Scenario> runs = scenario.Runs;
        foreach (Scenario run in runs.Where(_ => _reports is not null))
        {
            OutputPlace.RequireReport("--report", ReportDirectoryOf(run));
        }

        SettingWarnings.ReportValidation(
            (runs.FirstOrDefault(run => run.Options.Validation is not null) ?? scenario).Options, "concurrent runs", Terminal.Errors);
        string slots = Figures.Count(scenario.Cluster.TrainingSlots, "training slot");
        Say($"{scenario.Name}: {runs.Count} runs, {slots} at each site. {scenario.Options.Description}");
        long began = Stopwatch.GetTimestamp();
        int width = runs.Max(run => run.Name.Length);
        RunLog[] logs =
            [.. runs.Select(run => Follow(run, width, new RunLog(() => Stopwatch.GetElapsedTime(began).TotalSeconds)))];
        bool wantsContributions = parsed.GetValue(Options.Contributions);
        SimulationResult[] results =
            Exported(runs, logs, 0, () => ScenarioRun.RunAll(scenario, logs, stop.Token, wantsContributions));
        RunSummary[] summaries = [.. results.Select(result => result.Summary)];
        Print(runs, summaries);
        for (int i = 0; i < runs.Count && _reports is not null; i++)
        {
            var contents =
                ReportContents.Of(
                    runs[i].Options.Run, logs[i], summaries[i], runs[i].Options.Description, repeat, true, runs[i].PartitionSvg);
            Say($"report {ReportWriter.Write(ReportDirectoryOf(runs[i]), contents)}");
        }

        if (stop.IsRequested)
        {
            stop.SayGoodbye();
            return ExitCode.Interrupted;
        }

        RunSummary[] failed = Array.FindAll(summaries, summary => summary.Outcome == RunOutcome.Failed);
        foreach (RunSummary summary in failed)
        {
            string rounds = Figures.Count(summary.CommittedRounds, "committed round");
            ErrorLine.Print($"{summary.Scenario}: the run failed after {rounds}: {summary.EndDetail}");
        }

        List<RunSummary> expired = [.. summaries.Where(summary => summary.Outcome == RunOutcome.Expired)];
        expired.ForEach(summary => ErrorLine.Print(RunEnding.DescribeExpiry(summary)));
        int code = expired.Count == 0 ? ExitCode.Done : ExitCode.Expired;
        return failed.Length == 0 ? code : ExitCode.Failed;
    });

    /// <summary>
    /// Opens a metrics export for each run, starting at the given index, and then runs the simulation with all the exports
    /// open.
    /// </summary>
    private static SimulationResult[] Exported(
        IReadOnlyList<Scenario> runs, RunLog[] logs, int index, Func<SimulationResult[]> simulate)
    {
        if (index == runs.Count)
        {
            return simulate();
        }

        SimulationResult[] results = [];
        using var export = new RunExport(runs[index].Options.Export, Console.Error.WriteLine);
        export.Record(runs[index].Options, isVirtualTime: true, logs[index], () =>
            (results = Exported(runs, logs, index + 1, simulate))[index].Summary);
        return results;
    }

    private RunLog Follow(Scenario run, int width, RunLog log)
    {
        int rounds = run.Run.RoundsMax, stride = Math.Max(1, rounds / LinesPerRun);
        void Line(string text) =>
            Say($"{Figures.Seconds(run.StartsAt.TotalSeconds + log.Seconds),12}  {run.Name.PadRight(width)}  {text}");
        Array.ForEach([.. run.DataLines], line =>
            (_wantsJson ? Console.Error : Console.Out).WriteLine(Screen.Printable($"{run.Name}: {line}")));
        log.Changed = happened =>
        {
            switch (happened)
            {
                case RunEvent.RoundCommitted when log.Rows[^1] is var row
                    && (row.Round == 1 || row.Round == rounds || row.Round % stride == 0):
                    Line($"round {row.Round} of {rounds}  {Figures.Quality(row.Accuracy, row.Loss)}  "
                        + $"counted {row.Updates.Fraction}");
                    break;
                case RunEvent.RoundFailed failed when log.Failures.Count <= LinesPerRun:
                    Line($"round {failed.Round.Value}, attempt {failed.Attempt} failed: {failed.Reason}");
                    break;
                case RunEvent.Paused: Line("paused"); break;
                case RunEvent.Resumed: Line("resumed"); break;
            }
        };
        return log;
    }

    private void Print(IReadOnlyList<Scenario> runs, RunSummary[] summaries)
    {
        if (_wantsJson)
        {
            Console.Out.WriteLine($"{{\"runs\":[{string.Join(',', summaries.Select(RunSummaryJson.Write))}]}}");
            return;
        }

        var table = new FittedTable(
            ("run", 0), ("start", 3), ("took", 1), ("rounds", 0), ("accuracy", 2), ("loss", 4), ("epsilon", 5), ("end", 0));
        foreach ((Scenario run, RunSummary summary) in runs.Zip(summaries))
        {
            table.Add(
                Screen.Printable(run.Name), Figures.Seconds(run.StartsAt.TotalSeconds), Figures.Seconds(summary.VirtualSeconds),
                $"{summary.CommittedRounds} of {summary.Rounds}", Figures.Percent(summary.Accuracy), Figures.Loss(summary.Loss),
                Figures.Epsilon(summary.Epsilon), summary.EndReason);
        }

        Say("");
        table.Write(Screen.For(wantsJson: false).Out);
        foreach (RunSummary summary in summaries)
        {
            Say($"{summary.Scenario}: model {summary.Best?.ModelDigest ?? summary.ModelDigest}");
            foreach (string warning in new[] { summary.EvaluationProblem, summary.Leak?.ToString() }.OfType<string>())
            {
                Say($"{summary.Scenario}: warning: {warning}");
            }

            RunEnding.ContributionsTable(summary.Centres)?.Write(Screen.For(wantsJson: false).Out);
        }
    }

    private string ReportDirectoryOf(Scenario run) =>
        Path.Combine(_reports!, Uri.EscapeDataString(run.Name).Replace("..", "%2E%2E"));

    private void Say(string text)
    {
        if (!_wantsJson)
        {
            Console.Out.WriteLine(Screen.Printable(text));
        }
    }
}
