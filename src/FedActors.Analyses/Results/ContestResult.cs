namespace FedActors.Analyses.Results;

/// <summary>How <c>model.kind = auto</c> has chosen its model.</summary>
/// <param name="Measure">The name of the candidates' loss.</param>
/// <param name="Candidates">The simplest first. It is empty if there were no validation rows.</param>
internal sealed record ContestResult(string Measure, long ValidationRows, IReadOnlyList<Candidate> Candidates, Candidate Winner);

/// <param name="Loss">The loss on the validation rows; null if it has not been scored.</param>
internal sealed record Candidate(CandidateKind Kind, double? Loss)
{
    /// <summary>Whether it models the logarithm of the label's mean, with the Poisson loss.</summary>
    public bool IsMultiplicative { get; init; }

    /// <summary>The strength of the linear model's penalty; null if it has no linear part.</summary>
    public double? Penalty { get; init; }

    /// <summary>The number of boosting iterations.</summary>
    public int Trees { get; init; }

    /// <summary>Why its trees stopped growing; null unless it has one kind of trees.</summary>
    public GrowthEnd? End { get; init; }

    /// <summary>The part of a forecast's correction that is applied; null for all. The loss is that of the whole.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? Share { get; init; }

    /// <summary>If the latest validation rows reject the correction, its error there over that of smoothing.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? CorrectionRatio { get; init; }

    /// <summary>In an average, the weight of the trees that start from a constant; null for a half.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? TreesWeight { get; init; }
}

[JsonConverter(typeof(JsonStringEnumConverter<CandidateKind>))]
internal enum CandidateKind
{
    [JsonStringEnumMemberName("linear")]
    Linear,

    [JsonStringEnumMemberName("splines")]
    Splines,

    [JsonStringEnumMemberName("trees")]
    Trees,

    [JsonStringEnumMemberName("linear-and-trees")]
    LinearAndTrees,

    [JsonStringEnumMemberName("average")]
    Average,

    [JsonStringEnumMemberName("smoothing")]
    Smoothing,

    [JsonStringEnumMemberName("last-value")]
    LastValue,

    [JsonStringEnumMemberName("last-season")]
    LastSeason,
}

[JsonConverter(typeof(JsonStringEnumConverter<GrowthEnd>))]
internal enum GrowthEnd
{
    [JsonStringEnumMemberName("converged")]
    Converged,

    /// <summary>It was too far behind to win.</summary>
    [JsonStringEnumMemberName("dropped")]
    Dropped,

    [JsonStringEnumMemberName("limit")]
    Limit,
}
