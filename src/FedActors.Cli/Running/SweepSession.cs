namespace FedActors.Cli.Running;

/// <summary>Runs a sweep, prints a line as each trial ends, and then prints the best trials.</summary>
/// <param name="command">The command that repeats the sweep.</param>
/// <param name="isOnCluster">Whether the trials run on a cluster, which keeps their models.</param>
internal sealed class SweepSession(ParseResult parsed, SweepPlan plan, string command, bool isOnCluster) : Session(parsed)
{
    private const int ShownMax = 5, ReasonLengthMax = 300;

    private readonly Sweep _sweep = plan.Sweep;

    /// <returns>The exit code.</returns>
    public int Execute(Func<Trial, int, ModelMeasure?, CancellationToken, TrialResult> train, Func<Trial, string> commandOf)
    {
        var results = new List<TrialResult>();
        int code = Interruptible(stop =>
        {
            stop.SayGoodbye = () => Console.Error.WriteLine($"fedactors: stopped after {Figures.Count(results.Count, "run")} of "
                + $"{_sweep.Runs}. To repeat the sweep: {command}");
            string length = _sweep.Trials[0].Rounds is null
                ? $" of {InvariantText.Join(", then ", _sweep.Rungs)} {plan.Unit}s" : "";
            Say($"{plan.Options.Name}: {Figures.Count(_sweep.Trials.Count, "trial")}, {Figures.Count(_sweep.Runs, "run")}{length}");
            MetricGoal? metric = plan.By == ModelMeasure.Named ? plan.Options.Run.Goal : null;
            foreach (TrialResult result in _sweep.Run((trial, rounds) => train(trial, rounds, plan.By, stop.Token) with { Metric = metric }))
            {
                results.Add(result);
                SayResult(result);
            }

            return ExitCode.Done;
        });
        if (results.Count == 0)
        {
            return code;
        }

        var report = new SweepReport(plan.Options.Name, plan.Options.Description, plan.Options.Seed, plan.Settings, results, command);
        Finish(report, commandOf);
        if (report.Best is null && code == ExitCode.Done)
        {
            ErrorLine.Print(results.TrueForAll(result => RunSummary.IsIncomplete(result.Reason))
                ? $"there is no best trial, because every trial failed. The last failure: {results[^1].EndDetail}"
                : $"there is no best trial, because {report.Goal.Name} was not measured for any model. Try other values, or "
                    + "choose another metric with --by.");
            return ExitCode.Failed;
        }

        return code;
    }

    /// <summary>Prints a note about the current or most recent trial.</summary>
    public void Note(string text) => Say($"  {text}");

    private void SayResult(TrialResult result)
    {
        string measure = result.By is ModelMeasure.Accuracy or ModelMeasure.Loss ? "" : $"{result.Goal.Name} {SweepReport.Show(result.By, result.Value),7}  ";
        Say($"trial {result.Trial.Number,3}  {Figures.Count(result.Rounds, plan.Unit),10}  {measure}accuracy "
            + $"{Figures.Percent(result.Accuracy),7}  loss {Figures.Loss(result.Loss),7}  "
            + $"{string.Join("  ", result.Trial.Settings)}");
        if (result.Reason != RunEndReason.RoundsDone)
        {
            Note(ShownText.Shorten(result.EndDetail is { } detail ? $"{result.EndReason}: {detail}" : result.EndReason, ReasonLengthMax));
        }
    }

    private void Finish(SweepReport report, Func<Trial, string> commandOf)
    {
        if (report.Best is { } best)
        {
            Say("");
            Say($"The best trials by {report.Goal.Name}:");
            foreach (TrialResult result in report.Ranked.Where(result => result.Value is not null).Take(ShownMax))
            {
                Say($"  {report.Show(result.Value),8}  trial {result.Trial.Number,3}  "
                    + $"{(_sweep.Rungs.Count > 1 ? $"{Figures.Count(result.Rounds, plan.Unit),10}  " : "")}{string.Join("  ", result.Trial.Settings)}");
            }

            foreach (string doubt in report.Doubts())
            {
                Say(doubt);
            }

            Say("");
            Say($"  {commandOf(best.Trial)}   {(isOnCluster ? "download the best trial's model" : "run the best trial")}");
        }

        if (WantsJson)
        {
            Console.Out.WriteLine(report.Json());
        }

        if (ReportDirectory is not null)
        {
            Say($"report {ReportWriter.Write(ReportDirectory, report.Page())}");
        }
    }
}
