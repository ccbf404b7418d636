namespace FedActors.Computations.Scoring;

/// <summary>
/// A node's report that it has evaluated the final model of a run whose scores are summed. It contains only the dimensions of
/// the scores that the node can contribute to the sum, not their values.
/// </summary>
/// <param name="Classes">
/// The number of classes that the model predicts; 0 for regression, or if the node has no test examples.
/// </param>
/// <param name="Outputs">
/// The number of values that the model predicts; 0 if it predicts none, or if the node has no test examples.
/// </param>
internal sealed record JudgedModel(int Classes, int Outputs)
{
    /// <summary>The site's disclosure threshold, which the seed node applies to the totals; null if the node has none.</summary>
    public int? CellMin { get; init; }

    /// <summary>Whether the site's script has named metrics to contribute.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasMetrics { get; init; }

    /// <summary>Whether the site's test rows reach its threshold. Null in a masked run.</summary>
    public bool? HasEnoughRows { get; init; }

    /// <summary>Whether the node can contribute <see cref="ScoreCounts.FourthPowers"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasFourthPowers { get; init; }

    /// <summary>Whether a model of two classes is clearly worse than guessing on the site's test rows.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsReversed { get; init; }

    /// <summary>Whether the table of a site that has joined later looks appended to itself.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasCopies { get; init; }

    /// <summary>What a site that has joined later confirms about its table; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<Confirmation>? Confirmations { get; init; }

    /// <summary>The magnitudes of a table that the site has not described, because it joined later; otherwise null.</summary>
    public ColumnMagnitude[]? Magnitudes { get; init; }

    /// <summary>The <see cref="SiteTable.GroupSize"/> of such a table.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? GroupSize { get; init; }

    /// <summary>Whether such a table has <c>data.csv.group</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? HasGroups { get; init; }

    /// <summary>Whether the node can contribute to the sum of the model's test scores.</summary>
    public bool HasScores => Classes > 0 || Outputs > 0;
}
