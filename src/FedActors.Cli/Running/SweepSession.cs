namespace FedActors.Cli.Running;

/// <summary>A sweep from the command line: a line for each run as it ends, then the best of them.</summary>
internal sealed class SweepSession(ParseResult parsed) : Session(parsed)
{
    private const int ShownMax = 5, ReasonLengthMax = 60;

    public required FederationOptions Options { get; init; }

    public required IReadOnlyList<SweptSetting> Settings { get; init; }

    public required Sweep Sweep { get; init; }

    /// <summary>By what trials are judged; null for whatever the first one measures.</summary>
    public required ModelMeasure? By { get; init; }

    public required string Command { get; init; }

    /// <returns>The exit code.</returns>
    public int Execute(Func<Trial, int, ModelMeasure?, CancellationToken, TrialResult> train, Func<Trial, string> commandOf)
    {
        var results = new List<TrialResult>();
        int code = Interruptible(stop =>
        {
            stop.SayGoodbye = () => Console.Error.WriteLine($"fedactors: stopped after {Figures.Count(results.Count, "run")} of {Sweep.Runs}. The same again: {Command}");
            Say($"{Options.Name}: {Figures.Count(Sweep.Trials.Count, "trial")}, {Figures.Count(Sweep.Runs, "run")} of {string.Join(", then ", Sweep.Rungs)} rounds");
            foreach (TrialResult result in Sweep.Run((trial, rounds) => train(trial, rounds, By, stop.Token)))
            {
                results.Add(result);
                Say($"trial {result.Trial.Number,3}  {Figures.Count(result.Rounds, "round"),10}  accuracy {Figures.Percent(result.Accuracy),7}  loss {Figures.Loss(result.Loss),7}  {string.Join("  ", result.Trial.Settings)}{(result.EndReason == "rounds-done" ? "" : $"  {ShownText.Shorten(result.EndReason, ReasonLengthMax)}")}");
            }

            return ExitCode.Done;
        });
        if (results.Count > 0)
        {
            Finish(results, commandOf);
        }

        return code;
    }

    private void Finish(List<TrialResult> results, Func<Trial, string> commandOf)
    {
        var report = new SweepReport(Options.Name, Options.Description, Options.Seed, Settings, results, Command);
        Say("");
        Say($"The best by {report.By.Name()}:");
        foreach (TrialResult result in report.Ranked.Take(ShownMax))
        {
            Say($"  {report.Show(result.Value),8}  trial {result.Trial.Number,3}  {(Sweep.Rungs.Count > 1 ? $"{Figures.Count(result.Rounds, "round"),10}  " : "")}{string.Join("  ", result.Trial.Settings)}");
        }

        Say("");
        Say($"  {commandOf(report.Ranked[0].Trial)}   the best one");
        if (WantsJson)
        {
            Console.Out.WriteLine(report.Json());
        }

        if (ReportDirectory is not null)
        {
            Say($"report {ReportWriter.Write(ReportDirectory, report)}");
        }
    }
}
