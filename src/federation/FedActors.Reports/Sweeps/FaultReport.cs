using static FedActors.Reports.Sweeps.ComparisonText;

namespace FedActors.Reports.Sweeps;

/// <summary>Renders the cost of faults as a table, a chart, CSV and JSON. The scores are those of the exported models.</summary>
/// <param name="Pooled">Null if the sites' rows cannot be pooled.</param>
/// <param name="Calm">The runs without faults, with which all others are compared.</param>
internal sealed record FaultReport(string Name, PolicyResult? Pooled, PolicyResult Calm, IReadOnlyList<PolicyResult> Faulty)
    : IComparisonReport
{
    /// <summary>Sentences on how the faults were chosen.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>The note that takes the place of <see cref="Pooled"/>.</summary>
    public required string WhyNotPooled { get; init; }

    public ModelMeasure By => Calm.Runs[0].By;

    public IReadOnlyList<FaultRow> Rows => [.. Cases.Select(Summarise)];

    private PolicyResult[] Federated => [Calm, .. Faulty];

    private PolicyResult[] Cases => Pooled is null ? Federated : [Pooled, .. Federated];

    private string Method => DescribeMedians(Calm.Runs.Count);

    public IEnumerable<string> ToLines() => Tabulate().ToLines().Prepend("");

    public string Json() => JsonSerializer.Serialize(new
    {
        scenario = Name,
        by = By.Name(),
        notes = ListNotes(),
        cases = Cases.Zip(Rows, (result, row) => new
        {
            name = row.Name,
            score = Finite(row.Scores.Median),
            difference = row.Difference?.Mean,
            margin = Finite(row.Difference?.Margin ?? double.NaN),
            worstClass = Describe(row.WorstClass),
            worstSite = Describe(row.WorstSite),
            runs = result.Runs.Select(run => new
            {
                seed = run.Seed,
                score = Finite(FindScore(run)),
                worstClass = Describe(run.Exported?.WorstClass),
                worstSite = Describe(run.Exported?.WorstSite),
                rounds = run.Rounds,
                seconds = FindSeconds(result, run),
                events = run.Events.Select(each => new { name = each.Name, seconds = Finite(each.Seconds) }),
                failure = run.Failure,
            }),
        }),
    }, AnonymousJson.Options);

    public ComparisonPage Page(string? command)
    {
        double reference = Pooled?.Over(FindScore).Median ?? double.NaN;
        var chart = new SpreadChart(
            [.. Federated.Select(result => (result.Name, SampleCurve(result)))], reference, isShare: By == ModelMeasure.Accuracy)
        {
            TargetName = Pooled?.Name ?? "", Marks = [.. Federated.SelectMany(ListMarks)],
        };
        string svg = chart.Draw(By.Name(), Method);
        return new ComparisonPage(Name, Method)
        {
            MainChart = ($"The {By.Name()} against time", svg),
            Tables = [Tabulate()],
            Files =
            [
                (ReportWriter.ChartName, svg), (ReportWriter.CurvesName, WriteCurves("case", Federated, SampleCurve)),
                (ReportWriter.TableName, WriteRuns()), (ReportWriter.SummaryName, Json() + "\n"),
            ],
            Command = command,
        };
    }

    private static object? Describe(NamedScore? worst) =>
        worst is null ? null : new { name = worst.Name, score = Finite(worst.Score) };

    private static CurvePoint[] SampleCurve(PolicyResult result) => result.SampleCurve(result.Over(run => run.Seconds).Median);

    /// <summary>An event in a round comes at another time with each random seed, so its mark is at the median.</summary>
    private static IEnumerable<ChartMark> ListMarks(PolicyResult result, int curve) => result.Runs[0].Events.Select(
        (each, index) => new ChartMark(each.Name, curve, result.Over(run => run.Events[index].Seconds).Median));

    /// <summary>Returns the median of the random seeds' worst scores, with the name that was the worst most often.</summary>
    private static NamedScore? FindWorst(PolicyResult result, Func<ExportedScores, NamedScore?> read)
    {
        NamedScore? Read(PolicyRun run) => run.Exported is null ? null : read(run.Exported);
        PolicyResult scored = result with { Runs = [.. result.Runs.Where(run => Read(run) is not null)] };
        if (scored.Runs is [])
        {
            return null;
        }

        string name = scored.Runs.CountBy(run => Read(run)!.Name).MaxBy(each => each.Value).Key;
        return new NamedScore(name, scored.Over(run => Read(run)!.Score).Median);
    }

    /// <summary>A run without a usable model has the worst possible score.</summary>
    private double FindScore(PolicyRun run)
    {
        if (run.Exported is { Score: var score and not double.NaN } && run.By == By)
        {
            return score;
        }

        return By.IsMoreBetter() ? 0 : double.PositiveInfinity;
    }

    /// <summary>Pooled training has no simulated machine, so its time means nothing.</summary>
    private double? FindSeconds(PolicyResult result, PolicyRun run) => result == Pooled ? null : run.Seconds;

    private FaultRow Summarise(PolicyResult result) => new(result.Name, result.Over(FindScore))
    {
        Difference = result == Calm ? null : PairedDifference.Estimate(result, Calm, MetricGoal.Of(By), FindScore),
        WorstClass = FindWorst(result, scores => scores.WorstClass),
        WorstSite = FindWorst(result, scores => scores.WorstSite),
        Rounds = (int)Math.Round(result.Over(run => run.Rounds).Median),
        Seconds = Finite(result.Over(run => FindSeconds(result, run) ?? double.NaN).Median),
        Failure = DescribeFailure(result),
    };

    private ComparisonTable Tabulate()
    {
        string Show(double score) => SweepReport.Show(By, score);
        IEnumerable<string[]> rows = Rows.Select(row => new[]
        {
            row.Failure is null ? row.Name : $"{row.Name} (failed)",
            ShowRange(row.Scores, Show),
            row.Difference is { } difference ? ShowDifference(difference, By) : "-",
            row.WorstClass is { } label ? $"{Figures.Percent(label.Score)} ({label.Name})" : "-",
            row.WorstSite is { } site ? $"{Show(site.Score)} ({site.Name})" : "-",
            $"{row.Rounds}",
            row.Seconds is { } seconds ? Figures.Seconds(seconds) : "-",
        });
        return new ComparisonTable(
            "The cost of faults", ["case", By.Name(), $"against {Calm.Name}", "worst class", "worst site", "rounds", "duration"],
            [.. rows], [$"{Method} Differences are means, with their 95 % confidence intervals.", .. ListNotes()]);
    }

    private List<string> ListNotes()
    {
        List<string> notes = [.. Notes, .. Cases.Select(DescribeFailure).OfType<string>()];
        if (Pooled is null)
        {
            notes.Add(WhyNotPooled);
        }

        if (Calm.Runs[0].Exported is { AreSitesOnTrainingRows: true })
        {
            notes.Add("The worst site is scored on its training rows, because some sites have no test rows.");
        }

        if (DescribeMissedFaults(Faulty, equalSeconds: null) is { } warning)
        {
            notes.Add($"warning: {warning}");
        }

        return notes;
    }

    private string WriteRuns() =>
        $"case,seed,{By.Name()},worst_class,worst_class_recall,worst_site,worst_site_score,rounds,seconds\n"
        + string.Concat(Cases.SelectMany(result => result.Runs, (result, run) => WriteRow(
            result.Name, run.Seed, Finite(FindScore(run)), run.Exported?.WorstClass?.Name, run.Exported?.WorstClass?.Score,
            run.Exported?.WorstSite?.Name, run.Exported?.WorstSite?.Score, run.Rounds, FindSeconds(result, run))));
}

/// <summary>One case of a comparison of faults, over all random seeds.</summary>
internal sealed record FaultRow(string Name, (double Median, double Min, double Max) Scores)
{
    /// <summary>Null for the case without faults, and if a score is not finite.</summary>
    public PairedDifference? Difference { get; init; }

    public NamedScore? WorstClass { get; init; }

    public NamedScore? WorstSite { get; init; }

    public int Rounds { get; init; }

    /// <summary>Null for pooled training.</summary>
    public double? Seconds { get; init; }

    /// <summary>Null if no run has failed.</summary>
    public string? Failure { get; init; }
}
