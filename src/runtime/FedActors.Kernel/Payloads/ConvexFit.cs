namespace FedActors.Core.Payloads;

/// <summary>The course of a linear model's quasi-Newton steps. Their vectors are in the server's state.</summary>
internal sealed record ConvexFit
{
    /// <summary>The rows of the last step's gradient; null before the first step.</summary>
    public GradientSource? Source { get; init; }

    /// <summary>The number of steps on those rows.</summary>
    public int Steps { get; init; }

    /// <summary>The number of stored pairs of a step and the change of the gradient that it caused.</summary>
    public int Pairs { get; init; }

    /// <summary>The number of consecutive steps that went too far, and were taken back.</summary>
    public int Rejections { get; init; }

    /// <summary>The number of rounds whose gradient could not be compared with the one before.</summary>
    public int Interruptions { get; init; }

    /// <summary>The fall of the loss that the last step has predicted, as a share of the loss.</summary>
    public double? Promise { get; init; }

    /// <summary>The number of consecutive steps that have predicted a negligible fall.</summary>
    public int IdleSteps { get; init; }

    /// <summary>Whether the last round could not check its model, and went back to the last accepted one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasRetreated { get; init; }

    /// <summary>Why the quasi-Newton steps end with a last retreat; null if they continue.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public FallbackCause? Obstacle { get; init; }

    /// <summary>Null unless the run has gone over to small gradient steps.</summary>
    public ConvexFallback? Fallback { get; init; }
}

/// <summary>Tells whether two rounds' gradients belong to the same loss.</summary>
/// <param name="Sites">The number of updates in the sum.</param>
/// <param name="Weight">Their total weight.</param>
/// <param name="Validates">Whether the sites held rows out.</param>
/// <param name="Dimension">The size of the model, which can grow.</param>
internal sealed record GradientSource(int Sites, long Weight, bool Validates, int Dimension)
{
    /// <summary>The numbers of the run's other sites, which tell sums of the same size apart; null if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Absent { get; init; }
}

/// <param name="After">The last round with a quasi-Newton step.</param>
internal sealed record ConvexFallback(int After, FallbackCause Cause);

[JsonConverter(typeof(JsonStringEnumConverter<FallbackCause>))]
internal enum FallbackCause
{
    ChangingRows,
    AbsentSites,
    InexactUpdates,
    FailedSearch,
}
