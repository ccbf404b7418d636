using static FedActors.Reports.Sweeps.ComparisonText;

namespace FedActors.Reports.Sweeps;

/// <summary>Renders a comparison of policies as tables, a chart, CSV and JSON. The first policy is the baseline.</summary>
/// <param name="EqualSeconds">The virtual time that every run had; null if each had its stated rounds instead.</param>
/// <param name="StatedTarget">The score whose time is compared; null gives each random seed its own.</param>
internal sealed record PolicyReport(string Name, IReadOnlyList<PolicyResult> Policies, double? EqualSeconds, double? StatedTarget)
    : IComparisonReport
{
    private static readonly MetricGoal TimeToTarget = new("seconds-to-target", IsMoreBetter: false);

    // A random seed also draws the data, so one target for all would be out of reach with some of them.
    private readonly Dictionary<ulong, double> _targets = Policies[0].Runs.Index().ToDictionary(
        each => each.Item.Seed,
        each => StatedTarget
            ?? PolicyResult.TargetOf([.. Policies.Select(policy => policy with { Runs = [policy.Runs[each.Index]] })]));

    public ModelMeasure By => Policies[0].Runs[0].By;

    /// <summary>A run that misses the target counts with all of its time, so a difference in time is never overstated.</summary>
    public IReadOnlyList<PairedDifference> Differences =>
    [
        .. Policies.Skip(1).SelectMany(policy => (PairedDifference?[])
        [
            PairedDifference.Estimate(
                policy, Policies[0], TimeToTarget, run => Math.Min(FindTime(run), EqualSeconds ?? double.PositiveInfinity)),
            PairedDifference.Estimate(policy, Policies[0], MetricGoal.Of(By), run => run.Score),
        ]).OfType<PairedDifference>(),
    ];

    private int Seeds => Policies[0].Runs.Count;

    private string Method => DescribeMedians(Seeds);

    private string? MissedFaults => DescribeMissedFaults(Policies, EqualSeconds);

    private (double Median, double Min, double Max) Targets => Policies[0].Over(run => _targets[run.Seed]);

    private string TimeHead => StatedTarget is { } target ? $"time to {Show(target)}" : "time to target";

    private string ScoreHead => $"final {By.Name()}";

    private IReadOnlyList<ComparisonTable> Tables =>
        Differences is [] ? [AddWarning(Rank())] : [Rank(), AddWarning(TabulateDifferences())];

    public IEnumerable<string> ToLines() => Tables.SelectMany(table => table.ToLines().Prepend(""));

    public string Json() => JsonSerializer.Serialize(new
    {
        scenario = Name,
        target = Finite(Targets.Median),
        by = By.Name(),
        equalSeconds = EqualSeconds,
        warning = MissedFaults,
        policies = Policies.Select(policy => new
        {
            name = policy.Name,
            settings = policy.Settings,
            runs = policy.Runs.Select(run => new
            {
                seed = run.Seed,
                target = Finite(_targets[run.Seed]),
                secondsToTarget = Finite(FindTime(run)),
                accuracy = Finite(run.Accuracy),
                loss = FindLoss(run),
                worstSite = run.WorstSite,
                wasted = run.Wasted,
                seconds = run.Seconds,
                rounds = run.Rounds,
                failure = run.Failure,
            }),
            curve = SampleCurve(policy).Select(
                point => new { seconds = point.Seconds, median = point.Median, min = point.Min, max = point.Max }),
        }),
        differences = Differences.Select(difference => new
        {
            policy = difference.Policy,
            baseline = Policies[0].Name,
            measure = difference.Measure.Name,
            mean = difference.Mean,
            low = Finite(difference.Mean - difference.Margin),
            high = Finite(difference.Mean + difference.Margin),
            wins = difference.Wins,
            withinChance = difference.IsWithinChance,
        }),
    }, AnonymousJson.Options);

    public ComparisonPage Page(string? command)
    {
        var chart = new SpreadChart(
            [.. Policies.Select(policy => (policy.Name, SampleCurve(policy)))], Targets.Median,
            isShare: By == ModelMeasure.Accuracy);
        string svg = chart.Draw(By.Name(), Method);
        return new ComparisonPage(Name, Method)
        {
            MainChart = ($"The {By.Name()} against time", svg),
            Tables = Tables,
            Files =
            [
                (ReportWriter.ChartName, svg), (ReportWriter.CurvesName, WriteCurves("policy", Policies, SampleCurve)),
                (ReportWriter.TableName, WriteRuns()), (ReportWriter.DifferencesName, WriteDifferences()),
                (ReportWriter.SummaryName, Json() + "\n"),
            ],
            Command = command,
        };
    }

    private static double? FindLoss(PolicyRun run) => run.By == ModelMeasure.Loss ? Finite(run.Score) : null;

    private static string ShowTime(double seconds) => double.IsFinite(seconds) ? Figures.Seconds(seconds) : "never";

    private string Show(double score) => SweepReport.Show(By, score);

    private double FindTime(PolicyRun run) => run.SecondsTo(_targets[run.Seed]);

    private CurvePoint[] SampleCurve(PolicyResult policy) =>
        policy.SampleCurve(EqualSeconds ?? policy.Over(run => run.Seconds).Median);

    private ComparisonTable Rank()
    {
        int sign = By.IsMoreBetter() ? -1 : 1;
        IEnumerable<string[]> rows = Policies.OrderBy(policy => policy.Over(FindTime).Median)
            .ThenBy(policy => sign * policy.Runs.Average(run => run.Score)).Select(policy => new[]
        {
            policy.Name,
            ShowRange(policy.Over(FindTime), ShowTime),
            ShowRange(policy.Over(run => run.Score), Show),
            Figures.Percent(policy.Over(run => run.WorstSite ?? double.NaN).Median),
            Figures.Percent(policy.Over(run => run.Wasted).Median),
            $"{Math.Round(policy.Over(run => run.Rounds).Median)}",
            Figures.Seconds(policy.Over(run => run.Seconds).Median),
        });
        return new ComparisonTable(
            "Policies, fastest first", ["policy", TimeHead, ScoreHead, "worst site", "wasted work", "rounds", "duration"],
            [.. rows], [.. ListNotes()]);
    }

    private IEnumerable<string> ListNotes()
    {
        yield return EqualSeconds is { } seconds
            ? $"{Method} Every run had {Figures.Seconds(seconds)} of virtual time."
            : $"{Method} Each run had its stated length, so the virtual times can differ.";
        if (StatedTarget is null)
        {
            yield return $"The target is 5 % short of the best final {By.Name()} with the same random seed: "
                + $"{ShowRange(Targets, Show)}.";
        }

        foreach (PolicyResult policy in Policies)
        {
            if (DescribeFailure(policy) is { } failure)
            {
                yield return failure;
            }

            if (policy.Runs.FirstOrDefault(run => run.OwnEnd is not null) is { } early)
            {
                yield return $"{policy.Name} ended by itself after {Figures.Seconds(early.Seconds)} with random seed "
                    + $"{early.Seed}: {early.OwnEnd}";
            }

            if (policy.Runs.FirstOrDefault(WasStoppedTooEarly) is { } stopped)
            {
                yield return $"{policy.Name} ran out of rounds after {Figures.Seconds(stopped.Seconds)}, before another policy "
                    + "reached the target. For equal times, state no rounds in the command.";
            }
        }
    }

    private ComparisonTable AddWarning(ComparisonTable table) =>
        MissedFaults is { } warning ? table with { Notes = [.. table.Notes, $"warning: {warning}"] } : table;

    private bool WasStoppedTooEarly(PolicyRun run) => run.IsOutOfRounds && double.IsInfinity(FindTime(run))
        && Policies.SelectMany(policy => policy.Runs)
            .Any(other => other.Seed == run.Seed && Finite(FindTime(other)) > run.Seconds);

    private ComparisonTable TabulateDifferences() => new(
        "Is the difference chance?", [$"against {Policies[0].Name}", "in", "difference", "better with", "verdict"],
        [
            .. Differences.Select(difference => new[]
            {
                difference.Policy, difference.Measure == TimeToTarget ? TimeHead : ScoreHead, Show(difference),
                $"{difference.Wins} of {Seeds}", difference.Verdict,
            }),
        ],
        ["Mean differences within a random seed, with their 95 % confidence intervals."]);

    private string Show(PairedDifference difference) => difference.Measure == TimeToTarget
        ? ShowDifference(difference, seconds => Figures.Seconds(seconds))
        : ShowDifference(difference, By);

    private string WriteRuns() => "policy,seed,seconds_to_target,accuracy,worst_site,wasted,seconds,rounds,loss\n"
        + string.Concat(Policies.SelectMany(policy => policy.Runs, (policy, run) => WriteRow(
            policy.Name, run.Seed, Finite(FindTime(run)), Finite(run.Accuracy), run.WorstSite, run.Wasted, run.Seconds,
            run.Rounds, FindLoss(run))));

    private string WriteDifferences() => "policy,baseline,measure,mean,low,high,wins,verdict\n"
        + string.Concat(Differences.Select(difference => WriteRow(
            difference.Policy, Policies[0].Name, difference.Measure.Name, difference.Mean,
            Finite(difference.Mean - difference.Margin), Finite(difference.Mean + difference.Margin), difference.Wins,
            difference.Verdict)));
}
