namespace FedActors.Reports.Summaries;

/// <summary>Formats model metrics consistently for the console, logs and reports.</summary>
internal static class MetricText
{
    /// <summary>The rows on which a cluster scores the model of each round. The sites' test rows are different ones.</summary>
    public const string SeedRows = "the seed node's test rows";

    /// <summary>Like <see cref="Rows"/>, for the scores of a cluster's round.</summary>
    public static string? RowsOfRound(string? measuredOn, long? count) =>
        measuredOn == "test" ? SeedRows : Rows(measuredOn, count);

    /// <summary>Describes the rows on which a metric was measured.</summary>
    /// <param name="measuredOn">The kind of rows: <c>test</c>, <c>train</c>, or null if unknown.</param>
    /// <param name="count">The number of rows, or null if unknown.</param>
    /// <returns>A phrase such as "60 test rows", or null if the kind of rows is unknown.</returns>
    public static string? Rows(string? measuredOn, long? count) => measuredOn switch
    {
        "test" => count is { } tested ? Figures.Count(tested, "test row") : "test rows",
        "train" => count is { } trained ? $"the sites' {Figures.Count(trained, "training row")}" : "the sites' training rows",
        _ => null,
    };

    /// <summary>Formats the accuracy, if any, followed by <see cref="Line"/>.</summary>
    public static string All(ModelMetrics metrics) =>
        metrics.Accuracy is { } share ? $"accuracy {Figures.Percent(share)}, {Line(metrics)}" : Line(metrics);

    /// <summary>Formats all overall metrics except the accuracy.</summary>
    public static string Line(ModelMetrics metrics)
    {
        if (metrics.MeanAbsoluteError is not null)
        {
            return $"mean absolute error {Figures.Loss(metrics.MeanAbsoluteError)}, "
                + $"mean squared error {Figures.Loss(metrics.MeanSquaredError)}, R2 {Score(metrics.R2)}";
        }

        if (metrics.RarestClassExamples is not { } rarest)
        {
            return "no per-class metrics";
        }

        string about = metrics.IsApproximate ? "about " : "";
        string byClass = metrics.F1 is null ? "F1, recall and precision withheld because of small counts"
            : $"F1 {Score(metrics.F1)}, recall {Figures.Percent(metrics.Recall)} and precision {Figures.Percent(metrics.Precision)} "
                + $"averaged over classes, calibration error {about}{Figures.Percent(metrics.CalibrationError)}";
        string few = rarest < FewExamples ? $" (unreliable: the rarest class has {Figures.Count(rarest, "row")})" : "";
        return $"AUC {(metrics.Auc is null ? "" : about)}{Score(metrics.Auc)}, {byClass}{few}";
    }

    /// <summary>Says how well the rarer of two classes is found. Returns null unless it is rare.</summary>
    public static string? DescribeRareClass(ModelMetrics metrics)
    {
        ClassMetrics? rare = metrics is { Classes: [_, _] both, ErrorsRoundedTo: null } ? both.MinBy(one => one.Examples) : null;
        if (rare is not { Examples: > 0 } || rare.Examples >= ModelSummary.RareShare * metrics.Examples)
        {
            return null;
        }

        string about = metrics.IsApproximate ? "about " : "";
        string few = rare.Examples < FewExamples ? " (unreliable with so few cases)" : "";
        string flags = rare.Predicted == 0 ? "No row is flagged"
            : $"{rare.Found} of these cases are found, and {Figures.Percent(rare.Precision)} of the flags are right";
        return $"AUC {about}{Score(metrics.Auc)}{few}. Only {rare.Examples} of them are \"{rare.Name ?? $"{rare.Class}"}\", so "
            + $"the accuracy {Figures.Percent(metrics.Accuracy)} says little. {flags}; --cut-off changes that.";
    }

    /// <summary>Formats named metrics as "dice 0.8123, train_f1 0.5"; empty if there are none.</summary>
    public static string Named(IEnumerable<KeyValuePair<string, double>>? metrics, string between = ", ") =>
        string.Join(between, (metrics ?? []).Select(metric => $"{metric.Key} {Figures.Metric(metric.Value)}"));

    /// <summary>Formats test metrics pooled over sites, with the model's round and the number of sites.</summary>
    public static string Named(IEnumerable<KeyValuePair<string, double>>? metrics, int round, int sites) =>
        $"{Named(metrics)} on the test data of {Figures.Count(sites, "site")}, {Model(round)}";

    /// <inheritdoc cref="Named(IEnumerable{KeyValuePair{string, double}}, int, int)"/>
    public static string? Named(CentresSummary? centres) => centres is { NamedMetricsRound: { } round, NamedMetricsSites: { } sites }
        ? Named(centres.NamedMetrics, round, sites) : null;

    /// <summary>Returns the labels of the named metrics in these rounds, evaluation metrics first.</summary>
    public static IReadOnlyList<string> Labels(IEnumerable<ReportedRound> rows) =>
        [.. rows.SelectMany(row => row.Named ?? []).OrderBy(metric => metric.IsOfTraining).Select(metric => metric.Label).Distinct()];

    /// <summary>Formats the AUC for a table cell, with a tilde if it is approximate.</summary>
    public static string Auc(ModelMetrics? metrics) => $"{(metrics is { IsApproximate: true, Auc: not null } ? "~" : "")}{Score(metrics?.Auc)}";

    /// <summary>
    /// Returns a phrase that identifies the model that a cluster's pooled metrics refer to. If <c>model export</c> writes a
    /// different model, the phrase mentions that model too.
    /// </summary>
    public static string Model(CentresSummary centres) => centres.MetricsRound is { } round ? Model(round, centres.ExportedRound) : "the last model";

    /// <param name="round">The round that produced the model; 0 for the initial model.</param>
    /// <param name="exported">
    /// The round of the exported model, which is mentioned if it is not the evaluated model's round.
    /// </param>
    public static string Model(int round, int? exported = null) => (round == 0 ? "the initial model" : $"the model of round {round}")
        + (exported is { } other && other != round ? $" (`model export` returns the model of round {other})" : "");

    /// <summary>Describes the rows and the model that a summary's metrics refer to, or returns null if unknown.</summary>
    public static string? Basis(RunSummary summary)
    {
        string? rows = summary switch
        {
            { MeasuredOn: not "test" } => Rows(summary.MeasuredOn, summary.Metrics?.Examples),
            { TestOwner: TestOwner.SeedNode } => SeedRows,
            { TestOwner: TestOwner.NoSite } => $"{Rows("test", summary.Metrics?.Examples)} that no site has",
            { TestOwner: TestOwner.TrainingCode } => $"the training code's {Rows("test", summary.Metrics?.Examples)}",
            { TestOwner: TestOwner.ReportingSites, Metrics: { } metrics, Centres: { } sites } => Coverage(sites, metrics),
            _ => $"the sites' {Rows("test", summary.Metrics?.Examples)}",
        };
        return rows is not null && summary.MeasuredRound is { } round ? $"{rows}, {Model(round)}" : rows;
    }

    /// <summary>
    /// Describes the test rows that a cluster's pooled metrics cover, naming the sites if not all of them contributed.
    /// </summary>
    public static string Coverage(CentresSummary centres, ModelMetrics metrics)
    {
        string rows = Rows("test", metrics.Examples)!;
        if (centres.MetricsCentres is not { } sites || sites >= centres.Centres)
        {
            return $"{rows} of {Figures.Count(centres.MetricsCentres ?? centres.Centres, "site")}";
        }

        string names = centres.MetricsSites is not { } known ? ""
            : $" ({string.Join(", ", known.Take(NamesMax))}{(known.Count > NamesMax ? $" and {known.Count - NamesMax} more" : "")})";
        return $"{rows} of {sites} of {Figures.Count(centres.Centres, "site")}{names}";
    }

    /// <summary>Describes the score at the worst site, which is known only as a range.</summary>
    /// <param name="from">The lower end of the range, or null if unknown.</param>
    /// <param name="isShare">True for accuracy, false for R2.</param>
    /// <returns>A clause to append to a sentence; empty if the range is unknown.</returns>
    public static string Worst(double? from, bool isShare) => from is not { } least ? ""
        : isShare ? $"; at the worst site {100 * least:0} to {100 * (least + (1.0 / ScoreDigits.Steps)):0} %" : $"; at the worst site R2 {(least == 0 ? "" : $"{least:0.00} to ")}{least + (1.0 / ScoreDigits.Steps):0.00}{(least == 0 ? " or less" : "")}";

    /// <summary>Returns a metric's name for a heading.</summary>
    /// <param name="measure">The metric's name, as it is spelled in the settings.</param>
    public static string Title(string measure) => measure switch
    {
        "auc" => "AUC",
        "r2" => "R2",
        _ => $"{char.ToUpperInvariant(measure[0])}{measure[1..].Replace('-', ' ')}",
    };

    /// <summary>Formats a score with three decimals, or as a dash if it is missing.</summary>
    public static string Score(double? value) => value is { } score && double.IsFinite(score) ? $"{score:0.000}" : "-";

    private const int NamesMax = 8;

    // The number of cases below which an AUC is considered unreliable. With ten cases, its standard error is about 0.1.
    private const int FewExamples = 10;

    public static string ExplainValidationEnd(int round) =>
        $"The validation loss ends at round {round}, because the sites have trained on their validation rows since then.";
}
