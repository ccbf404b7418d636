namespace FedActors.Analyses.Results;

/// <summary>
/// The result of one analysis. The console output, <c>--json</c>, the report and the CSV files are all rendered from it.
/// </summary>
/// <param name="Title">The heading, such as "Logistic regression of disease".</param>
public sealed record AnalysisResult(string Title)
{
    /// <summary>The analysis's name in the run file. It is filled in by the study, not by the method.</summary>
    public string? Name { get; init; }

    /// <summary>The kind of analysis method. It is filled in by the study, not by the method.</summary>
    public string? Kind { get; init; }

    /// <summary>The model's formula, if it has one.</summary>
    public string? Formula { get; init; }

    /// <summary>A description of the method in one or two sentences, suitable for a publication.</summary>
    public string? Method { get; init; }

    /// <summary>The coefficients of a model.</summary>
    public IReadOnlyList<TermEstimate>? Terms { get; init; }

    /// <summary>
    /// The display name for <see cref="TermEstimate.Ratio"/>, such as "odds ratio", or null if the terms have no ratio.
    /// </summary>
    public string? RatioName { get; init; }

    /// <summary>The reference level of each category in the model, by column.</summary>
    public IReadOnlyDictionary<string, string>? References { get; init; }

    /// <summary>
    /// Finite scalar statistics with camel-case names, such as <c>rows</c>, <c>events</c> and <c>logLikelihood</c>.
    /// </summary>
    public IReadOnlyDictionary<string, double>? Statistics { get; init; }

    /// <summary>Additional result tables.</summary>
    public IReadOnlyList<ResultTable>? Tables { get; init; }

    /// <summary>Warnings about the result, as complete sentences.</summary>
    public IReadOnlyList<string>? Warnings { get; init; }

    /// <summary>The facts behind the last of the warnings, one for each; null if there are none.</summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal IReadOnlyList<Finding>? Findings { get; init; }

    /// <summary>What only the method knows about its model, for the rules of findings. It is not stored.</summary>
    internal ModelEvidence? Evidence { get; init; }

    /// <summary>The sites whose rows have fitted the model; null if those of every sum have. It is not stored.</summary>
    internal IReadOnlyList<string>? FittedSites { get; init; }

    /// <summary>The method's own warnings about its fit, without the sentences of the findings.</summary>
    internal IEnumerable<string> MethodWarnings => (Warnings ?? []).SkipLast(Findings?.Count ?? 0);

    /// <summary>The warnings that the model's summary does not show.</summary>
    internal IEnumerable<string> WarningsBesideSummary => TestSummary is null ? Warnings ?? [] : MethodWarnings;

    /// <summary>Kaplan-Meier curves, one for each group.</summary>
    [JsonInclude]
    internal IReadOnlyList<SurvivalCurve>? Curves { get; init; }

    /// <summary>Aalen-Johansen curves, one for each group and event.</summary>
    [JsonInclude]
    internal IReadOnlyList<IncidenceCurve>? Incidences { get; init; }

    /// <summary>The statistics from which a descriptive table is built.</summary>
    [JsonInclude]
    internal IReadOnlyList<ColumnSummary>? Summaries { get; init; }

    /// <summary>The model's performance on held-out rows, with one entry for each validation scheme.</summary>
    [JsonInclude]
    internal IReadOnlyList<ValidationResult>? Validation { get; init; }

    /// <summary>The feature importance and learning curves of boosted trees.</summary>
    [JsonInclude]
    internal TrainingResult? Training { get; init; }

    /// <summary>How good a saved model is. A trained model has its summary in <see cref="Training"/>.</summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal ModelSummary? Summary { get; init; }

    /// <summary>What a comparison of two saved models has found; null for any other analysis.</summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal ModelComparison? Comparison { get; init; }

    /// <summary>Which model a site should use; null in any result that leaves a site.</summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal SiteAssessment? Assessment { get; init; }

    /// <summary>The summary of a trained or a saved model; null for an analysis.</summary>
    internal ModelSummary? TestSummary => Training?.Summary ?? Summary;

    /// <summary>The fitted model in the method's own format.</summary>
    [JsonInclude]
    internal JsonElement? Model { get; init; }

    /// <summary>The model that has the test scores, if <see cref="Model"/> was fitted again with the test rows.</summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal JsonElement? TestedModel { get; init; }
}

/// <summary>The estimate of one model coefficient. An undefined value is null, and <see cref="Note"/> gives the reason.</summary>
/// <param name="Name">The name in R's notation: <c>(Intercept)</c>, <c>age</c>, <c>sexmale</c>, <c>age:sexmale</c>.</param>
/// <param name="Estimate">The estimate, on the scale of the linear predictor.</param>
/// <param name="StandardError">The standard error, on the scale of the linear predictor.</param>
public sealed record TermEstimate(
    string Name,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] double? Estimate,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] double? StandardError)
{
    /// <summary>The display name, such as "sex: male vs female".</summary>
    public string? Label { get; init; }

    /// <summary>The lower bound of the 95 % confidence interval.</summary>
    public double? Lower { get; init; }

    /// <summary>The upper bound of the 95 % confidence interval.</summary>
    public double? Upper { get; init; }

    /// <summary>The Wald statistic, z or t.</summary>
    public double? Statistic { get; init; }

    /// <summary>The two-sided p-value.</summary>
    public double? PValue { get; init; }

    /// <summary>The exponentiated estimate and interval.</summary>
    public Interval? Ratio { get; init; }

    /// <summary>The reason why values are missing: <c>collinear</c> or <c>separation</c>.</summary>
    public string? Note { get; init; }
}

/// <summary>An estimate and its 95 % confidence interval, if it has one.</summary>
/// <param name="Estimate">The point estimate.</param>
/// <param name="Lower">The lower bound.</param>
/// <param name="Upper">The upper bound.</param>
public sealed record Interval(double Estimate, double? Lower = null, double? Upper = null);

/// <summary>A table of formatted cells. The first column names the rows.</summary>
/// <param name="Title">The caption.</param>
/// <param name="Header">The heading of each column.</param>
/// <param name="Rows">The rows, each with one cell per heading.</param>
public sealed record ResultTable(string Title, IReadOnlyList<string> Header, IReadOnlyList<IReadOnlyList<string>> Rows)
{
    /// <summary>A footnote.</summary>
    public string? Note { get; init; }
}
