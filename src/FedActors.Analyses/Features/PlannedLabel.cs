namespace FedActors.Analyses.Features;

/// <summary>The column that a model predicts, with the pooled facts that decide its loss.</summary>
/// <param name="Size">The rough mean of an amount or count. It keeps the ratios of small values finite.</param>
internal sealed record PlannedLabel(StudyColumn Column, LabelKind Kind, float Size)
{
    public float Mean { get; init; }

    public float Deviation { get; init; }

    /// <summary>The number of classes; 0 for a number.</summary>
    [JsonIgnore]
    public int Classes => Column.Levels?.Count ?? 0;

    /// <summary>The number of margins of a row.</summary>
    [JsonIgnore]
    public int Outputs => Classes > 2 ? Classes : 1;

    [JsonIgnore]
    public bool IsNonNegative => Kind is LabelKind.Amount or LabelKind.Count;

    /// <summary>The links that can suit the label, the simpler one first.</summary>
    [JsonIgnore]
    public IReadOnlyList<Link> Links => Kind switch
    {
        LabelKind.Class => [Link.Logit],
        LabelKind.Number => [Link.Identity],
        LabelKind.Count => [Link.Log],
        _ => [Link.Identity, Link.Log],
    };
}

[JsonConverter(typeof(JsonStringEnumConverter<LabelKind>))]
internal enum LabelKind
{
    Class,

    /// <summary>A number that can be negative.</summary>
    Number,

    /// <summary>A number that is never negative.</summary>
    Amount,

    /// <summary>An amount that needs the Poisson loss: a count that is often zero, or the label of a forecast.</summary>
    Count,
}

/// <summary>How a model's margin relates to its prediction. The link also decides the training loss.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<Link>))]
internal enum Link
{
    /// <summary>The margin is the prediction. The loss is the squared error.</summary>
    Identity,

    /// <summary>The margin is the logarithm of the prediction. The loss is the Poisson deviance.</summary>
    Log,

    /// <summary>The margins are the logits of the classes. The loss is the log loss.</summary>
    Logit,
}
