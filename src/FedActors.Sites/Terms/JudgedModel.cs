namespace FedActors.Sites.Terms;

/// <summary>What a node says when it has judged the last model of a run whose updates are masked: nothing of how good it is, only what kind of answers can be added up.</summary>
/// <param name="Classes">How many classes the model tells; 0 where it gives values, or the node has no examples for testing.</param>
/// <param name="Outputs">How many values it gives; 0 as above.</param>
internal sealed record JudgedModel(int Classes, int Outputs)
{
    /// <summary>The site's disclosure threshold, which the seed applies to the totals; null from nodes that have none.</summary>
    public int? CellMin { get; init; }

    /// <summary>Whether the site's script has named metrics to add.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasMetrics { get; init; }

    /// <summary>Whether the node can take part in a sum of the model's answers.</summary>
    public bool HasScores => Classes > 0 || Outputs > 0;
}
