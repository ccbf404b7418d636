namespace FedActors.Reports.Summaries;

/// <summary>What was measured of a model, in words: the same on screens, in logs and on pages.</summary>
internal static class MetricText
{
    /// <summary>On which rows something was measured.</summary>
    /// <param name="measuredOn">test, train, or null where nobody says.</param>
    /// <param name="count">How many they are; null where that is not known.</param>
    /// <returns>Such as "60 test rows"; null where nobody says.</returns>
    public static string? Rows(string? measuredOn, long? count) => measuredOn switch
    {
        "test" => count is { } tested ? Figures.Count(tested, "test row") : "test rows",
        "train" => count is { } trained ? $"the sites' {Figures.Count(trained, "training row")}" : "the sites' training rows",
        _ => null,
    };

    /// <summary>The accuracy, if there is one, and <see cref="Line"/>.</summary>
    public static string All(ModelMetrics metrics) =>
        metrics.Accuracy is { } share ? $"accuracy {Figures.Percent(share)}, {Line(metrics)}" : Line(metrics);

    /// <summary>All that one number says of the whole, except the accuracy.</summary>
    public static string Line(ModelMetrics metrics)
    {
        if (metrics.MeanAbsoluteError is not null)
        {
            return $"mean absolute error {Figures.Loss(metrics.MeanAbsoluteError)}, "
                + $"mean squared error {Figures.Loss(metrics.MeanSquaredError)}, R2 {Score(metrics.R2)}";
        }

        if (metrics.RarestClassExamples is not { } rarest)
        {
            return "no figures by class";
        }

        string about = metrics.IsApproximate ? "about " : "";
        string byClass = metrics.F1 is null ? "F1, recall and precision withheld for small counts"
            : $"F1 {Score(metrics.F1)}, recall {Figures.Percent(metrics.Recall)} and precision {Figures.Percent(metrics.Precision)} "
                + $"averaged over classes, calibration error {about}{Figures.Percent(metrics.CalibrationError)}";
        string few = rarest < FewExamples ? $" (the rarest class has {Figures.Count(rarest, "row")}: chance decides)" : "";
        return $"AUC {(metrics.Auc is null ? "" : about)}{Score(metrics.Auc)}, {byClass}{few}";
    }

    /// <summary>Named metrics as "dice 0.8123, train_f1 0.5"; empty if there are none.</summary>
    public static string Named(IEnumerable<KeyValuePair<string, double>>? metrics, string between = ", ") =>
        string.Join(between, (metrics ?? []).Select(metric => $"{metric.Key} {Figures.Metric(metric.Value)}"));

    /// <summary>Test metrics that sites have pooled, with the model and the number of sites.</summary>
    public static string Named(IEnumerable<KeyValuePair<string, double>>? metrics, int round, int sites) =>
        $"{Named(metrics)} on the test data of {Figures.Count(sites, "site")}, {Model(round)}";

    /// <inheritdoc cref="Named(IEnumerable{KeyValuePair{string, double}}, int, int)"/>
    public static string? Named(CentresSummary? centres) => centres is { NamedMetricsRound: { } round, NamedMetricsSites: { } sites }
        ? Named(centres.NamedMetrics, round, sites) : null;

    /// <summary>The labels of the named metrics in these rounds, those of evaluation first.</summary>
    public static IReadOnlyList<string> Labels(IEnumerable<ReportedRound> rows) =>
        [.. rows.SelectMany(row => row.Named ?? []).OrderBy(metric => metric.IsOfTraining).Select(metric => metric.Label).Distinct()];

    /// <summary>The AUC for a table, with a tilde if it is approximate.</summary>
    public static string Auc(ModelMetrics? metrics) => $"{(metrics is { IsApproximate: true, Auc: not null } ? "~" : "")}{Score(metrics?.Auc)}";

    /// <summary>Which model a cluster's pooled figures are of, and whether it is the one that <c>model export</c> gives.</summary>
    public static string Model(CentresSummary centres) => centres.MetricsRound is { } round ? Model(round, centres.ExportedRound) : "the last model";

    /// <param name="round">The round that made the model; 0 for the initial one.</param>
    /// <param name="exported">The round of the exported model, which is named if it is another.</param>
    public static string Model(int round, int? exported = null) => (round == 0 ? "the initial model" : $"the model of round {round}")
        + (exported is { } other && other != round ? $" (model export gives round {other})" : "");

    /// <summary>The rows and the model that a summary's figures were measured on; null if nobody says.</summary>
    public static string? Basis(RunSummary summary) => Rows(summary.MeasuredOn, summary.Metrics?.Examples) is not { } rows ? null
        : summary.MeasuredRound is { } round ? $"{rows}, {Model(round)}" : rows;

    /// <summary>Whose test rows a cluster's pooled figures cover. If that is not all sites, it names them.</summary>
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

    /// <summary>How good the model is at the worst site, where only the step is known at which it stands.</summary>
    /// <param name="from">Where the step begins; null where nobody says.</param>
    /// <param name="isShare">Whether it is the accuracy, and not R2.</param>
    /// <returns>The end of a sentence; empty where nobody says.</returns>
    public static string Worst(double? from, bool isShare) => from is not { } least ? ""
        : isShare ? $"; at the worst site {100 * least:0} to {100 * (least + (1.0 / ScoreDigits.Steps)):0} %" : $"; at the worst site R2 {(least == 0 ? "" : $"{least:0.00} to ")}{least + (1.0 / ScoreDigits.Steps):0.00}{(least == 0 ? " or less" : "")}";

    /// <summary>A measure as a heading names it.</summary>
    /// <param name="measure">As settings name it.</param>
    public static string Title(string measure) => measure switch
    {
        "auc" => "AUC",
        "r2" => "R2",
        _ => $"{char.ToUpperInvariant(measure[0])}{measure[1..].Replace('-', ' ')}",
    };

    /// <summary>A number that is at most 1, with three digits; a dash where there is none.</summary>
    public static string Score(double? value) => value is { } score && double.IsFinite(score) ? $"{score:0.000}" : "-";

    private const int NamesMax = 8;

    // With ten cases the area under the curve is known to about a tenth.
    private const int FewExamples = 10;
}
