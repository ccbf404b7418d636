namespace FedActors.Reports.Summaries;

/// <summary>The wording of a <see cref="ModelSummary"/>, which the console, the reports and the dashboard share.</summary>
/// <param name="Lead">What the main score means, for a reader who is no statistician.</param>
internal sealed record SummaryText(
    string Lead, IReadOnlyList<ResultTable> Tables, IReadOnlyList<string> Notes, IReadOnlyList<string> Warnings)
{
    public const string Title = "How good is the model?";

    private const string Optimistic = "The scores are optimistic, because run.best-by or a target chose the model on these rows.";

    private const string Refitted = "The saved model was then fitted again with the test rows, because they are the latest. "
        + "Only later rows can test it.";

    public static SummaryText Of(ModelSummary summary)
    {
        string[] warnings =
        [
            .. (summary.Findings ?? []).Select(finding => finding.Describe()).Distinct(),
            .. FindingList.Read(summary with { Findings = null }).Select(finding => finding.Message),
        ];
        if (summary.Scores is not [var main, ..])
        {
            return new($"There is no pooled test score: {summary.Unavailable}.", [], [], warnings);
        }

        string rarity = summary.RareEvent is not { } rare ? ""
            : $" Only {rare.Rows} of them are \"{rare.Class}\", so accuracy says little.";
        bool isBeaten = summary.Has<Finding.BaselineUnbeaten>();
        bool isClear = summary.AgainstConstant == ConstantComparison.Better && !isBeaten;
        string verdict =
            string.Concat((summary.Baselines ?? []).Reverse().DistinctBy(each => each.Score).Select(Meaning))
                + (isClear ? " Overall, it clearly beats guessing." : "");
        bool hasCutOffs = summary.RareEvent is { CutOffs.Count: > 0 };
        string?[] notes =
        [
            summary.RareEvent is null || hasCutOffs ? null : "These rows are too few or too alike for a table of cut-offs.",
            .. summary.Notes,
            summary.IsOptimistic ? Optimistic : null,
            summary.IsRefitted ? Refitted : null,
        ];
        bool mayBeSeen = summary.Has<Finding.SeenRows>() || summary.Has<Finding.CopiedRows>();
        string novelty = mayBeSeen ? "may have been" : "was not";
        string meaning = summary.Privacy is { IsClamped: true } ? DescribeClamped(main) : Meaning(main);
        string subject = summary.IsRefitted ? "Before its refit, it" : "It";
        return new(
            $"{subject} was scored on {Basis(summary)}, which it {novelty} trained on.{rarity} {meaning}{verdict}",
            hasCutOffs ? [ScoresOf(summary), CutOffsOf(summary.RareEvent!, summary.Rows!.Value)] : [ScoresOf(summary)],
            [.. notes.OfType<string>()], warnings);
    }

    /// <summary>Describes the scored rows, as in "150 test rows of 3 sites".</summary>
    public static string Basis(ModelSummary summary) => MetricText.Rows("test", summary.Rows) + (summary.SitesInRun is not { } all
        ? "" : $" of {(summary.Sites < all ? $"{summary.Sites} of " : "")}{Figures.Count(all, "site")}");

    /// <summary>Formats the main score and the accuracy for a run's one-line status.</summary>
    public static string Headline(ModelSummary summary) => string.Join(", ", summary.Scores
        .Where((score, at) => at == 0 || score.Metric == SummaryMetric.Accuracy)
        .Select(score => $"{Describe(score.Metric).Name} {Number(score, score.Estimate)}"));

    private static string Meaning(Baseline baseline) => $" Repeating the last {baseline.Season ?? "known value"} is "
        + (baseline.Metric == SummaryMetric.Rmse
        ? $"off by {ScoreIntervals.Text(baseline.Score)}."
        : $"right for {Figures.Percent(baseline.Score)}.");

    private static string Meaning(SummaryScore score)
    {
        string Shown(double? value) =>
            score.Metric is SummaryMetric.Auc or SummaryMetric.Concordance ? Figures.Percent(value) : Number(score, value);
        (string own, string constant) = (Shown(score.Estimate), Shown(score.Constant));
        (string model, string guess) = score.Metric switch
        {
            SummaryMetric.Accuracy =>
                ($"It is right for {own} of them", $"Always guessing the most common class is right for {constant}."),
            SummaryMetric.Auc =>
                ($"Given one row of each class, it tells which is which {own} of the time", $"Guessing achieves {constant}."),
            SummaryMetric.Concordance =>
                ($"Given two rows, it tells which has the earlier event {own} of the time", $"Guessing achieves {constant}."),
            SummaryMetric.Rmse =>
                ($"Its predictions are typically off by {own}", $"Always guessing the mean is off by {constant}."),
            _ => ($"The error of its probabilities is {own}", $"Always guessing the class shares gives {constant}."),
        };
        string range =
            score.Lower is null ? "" : $"; on new rows like these, expect {Shown(score.Lower)} to {Shown(score.Upper)}";
        return $"{model}{range}.{(score.Constant is null ? "" : $" {guess}")}";
    }

    private static string DescribeClamped(SummaryScore score)
    {
        const string Caveat = "Their labels were clamped, so the error on new rows can be larger.";
        return score is { Lower: 0, Upper: { } upper }
            ? $"{Caveat} The noise hides the model's error on those labels, which is at most about {Number(score, upper)}."
            : $"{Caveat} {Meaning(score with { Lower = null })}";
    }

    private static ResultTable ScoresOf(ModelSummary summary) => new(
        "Scores on the test rows", ["score", "model", "95 % interval", "constant guess", "perfect"],
        [.. summary.Scores.Select(score => new[]
        {
            Describe(score.Metric).Name, Number(score, score.Estimate),
            score.Lower is null ? "-" : $"{Number(score, score.Lower)} to {Number(score, score.Upper)}",
            Number(score, score.Constant), Describe(score.Metric).Perfect,
        })]);

    private static ResultTable CutOffsOf(RareEvent rare, long rows)
    {
        static string Exact(CutOff cut) => $"{cut.Probability:0.####################}";
        string example = $"{rare.Class}={Exact(rare.CutOffs[(rare.CutOffs.Count - 1) / 2])}";
        example = rare.Class.All(char.IsLetterOrDigit) ? example : $"'{example.Replace("'", "'\\''", StringComparison.Ordinal)}'";
        return new(
            "Cut-offs", ["cut-off", "rows flagged", "cases found", "flags that are right"],
            [.. rare.CutOffs.Select(cut => new[]
            {
                Exact(cut), Figures.Percent((double)cut.Flagged / rows), $"{cut.Found} of {rare.Rows}",
                Figures.Percent((double)cut.Found / cut.Flagged),
            })])
        {
            Note = $"`fedactors predict --cut-off {example}` flags each row whose probability reaches that cut-off.",
        };
    }

    private static (string Name, string Perfect) Describe(SummaryMetric metric) => metric switch
    {
        SummaryMetric.Accuracy => ("accuracy", "100 %"),
        SummaryMetric.Auc => ("AUC", "1"),
        SummaryMetric.AveragePrecision => ("average precision", "1"),
        SummaryMetric.Concordance => ("concordance", "1"),
        SummaryMetric.LogLoss => ("log loss", "0"),
        _ => ("RMSE", "0"),
    };

    private static string Number(SummaryScore score, double? value) => value is not { } known ? "-"
        : score.Metric == SummaryMetric.Accuracy ? Figures.Percent(known) : ScoreIntervals.Text(known);
}
