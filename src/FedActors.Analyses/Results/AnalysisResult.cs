namespace FedActors.Analyses.Results;

/// <summary>What one analysis has found. Screens, <c>--json</c>, the report and the CSV files all show this.</summary>
/// <param name="Title">Its heading, such as "Logistic regression of disease".</param>
public sealed record AnalysisResult(string Title)
{
    /// <summary>The analysis's name in the run's file. The study sets it.</summary>
    public string? Name { get; init; }

    /// <summary>The method's kind. The study sets it.</summary>
    public string? Kind { get; init; }

    /// <summary>The model's formula, if it has one.</summary>
    public string? Formula { get; init; }

    /// <summary>The method in one or two sentences, as a paper would state it.</summary>
    public string? Method { get; init; }

    /// <summary>The coefficients of a model.</summary>
    public IReadOnlyList<TermEstimate>? Terms { get; init; }

    /// <summary>What <see cref="TermEstimate.Ratio"/> is, such as "odds ratio"; null if terms have none.</summary>
    public string? RatioName { get; init; }

    /// <summary>The reference level of each category in the model, by column.</summary>
    public IReadOnlyDictionary<string, string>? References { get; init; }

    /// <summary>Single finite figures under camel-case names, such as <c>rows</c>, <c>events</c> and <c>logLikelihood</c>.</summary>
    public IReadOnlyDictionary<string, double>? Statistics { get; init; }

    /// <summary>Further tables.</summary>
    public IReadOnlyList<ResultTable>? Tables { get; init; }

    /// <summary>What a reader must know before using the result, as sentences.</summary>
    public IReadOnlyList<string>? Warnings { get; init; }

    /// <summary>Kaplan-Meier curves, one for each group.</summary>
    [JsonInclude]
    internal IReadOnlyList<SurvivalCurve>? Curves { get; init; }

    /// <summary>The figures behind a descriptive table.</summary>
    [JsonInclude]
    internal IReadOnlyList<ColumnSummary>? Summaries { get; init; }

    /// <summary>The model's performance on held-out rows, one entry for each scheme.</summary>
    [JsonInclude]
    internal IReadOnlyList<ValidationResult>? Validation { get; init; }

    /// <summary>The fitted model in the method's own format.</summary>
    [JsonInclude]
    internal JsonElement? Model { get; init; }
}

/// <summary>A coefficient. A figure that does not exist is null, and <see cref="Note"/> says why.</summary>
/// <param name="Name">As R names it: <c>(Intercept)</c>, <c>age</c>, <c>sexmale</c>, <c>age:sexmale</c>.</param>
/// <param name="Estimate">On the scale of the linear predictor.</param>
/// <param name="StandardError">On the same scale.</param>
public sealed record TermEstimate(
    string Name,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] double? Estimate,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] double? StandardError)
{
    /// <summary>The name for readers, such as "sex: male vs female".</summary>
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

    /// <summary>Why figures are missing: <c>collinear</c> or <c>separation</c>.</summary>
    public string? Note { get; init; }
}

/// <summary>An estimate and its 95 % confidence interval, if it has one.</summary>
/// <param name="Estimate">The point estimate.</param>
/// <param name="Lower">The lower bound.</param>
/// <param name="Upper">The upper bound.</param>
public sealed record Interval(double Estimate, double? Lower = null, double? Upper = null);

/// <summary>A table of formatted cells. The first column names the rows.</summary>
/// <param name="Title">Its caption.</param>
/// <param name="Header">The heading of each column.</param>
/// <param name="Rows">Each has one cell for each heading.</param>
public sealed record ResultTable(string Title, IReadOnlyList<string> Header, IReadOnlyList<IReadOnlyList<string>> Rows)
{
    /// <summary>A footnote.</summary>
    public string? Note { get; init; }
}
