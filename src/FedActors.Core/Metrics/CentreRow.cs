namespace FedActors.Core.Metrics;

/// <summary>One centre of a run that has ended: how often it took part, how good the last model is for it, and what it was worth.</summary>
internal sealed record CentreRow
{
    public required int Centre { get; init; }

    /// <summary>The site's name; null within one process.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Name { get; init; }

    /// <summary>The round whose model was measured, where each site measures in its own time; else null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Round { get; init; }

    public required long Examples { get; init; }

    public required int Asked { get; init; }

    public required int Counted { get; init; }

    /// <summary>How often it was still at work when a round closed.</summary>
    public required int Late { get; init; }

    /// <summary>How often it was lost, left or declined.</summary>
    public required int Vanished { get; init; }

    /// <summary>How many of its updates failed admission.</summary>
    public required int Refused { get; init; }

    /// <summary>Accuracy of the last model on its own examples, in [0, 1]; null where not measured.</summary>
    public double? Accuracy { get; init; }

    /// <summary>Loss of the last model on its own examples; null where not measured.</summary>
    public double? Loss { get; init; }

    /// <summary>How many test rows a site measured on; null if it does not say.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? TestRows { get; init; }

    /// <summary>What else is known of the last model on these examples, as a whole; null where it is not.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ModelMetrics? Metrics { get; init; }

    /// <summary>A script's metrics of the last model on these examples, by name; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, double>? NamedMetrics { get; init; }

    /// <summary>Accuracy of the centre's own model on the same examples; null where the strategy gives it none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? PersonalAccuracy { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? PersonalLoss { get; init; }

    /// <summary>
    /// By how much its updates lowered the loss on the test examples, each against its own round without it; null where not asked for.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? LossGain { get; init; }

    /// <summary>By how much its updates raised the accuracy on the test examples; null where not asked for, or where there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? AccuracyGain { get; init; }

    /// <summary>The row of a centre that has not been measured.</summary>
    public static CentreRow Of(int centre, long examples, Participation part) => new()
    {
        Centre = centre,
        Examples = examples,
        Asked = part.Asked,
        Counted = part.Counted,
        Late = part.Late,
        Vanished = part.Vanished,
        Refused = part.Refused,
    };
}
