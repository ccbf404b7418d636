namespace FedActors.Network.Admin;

/// <summary>What comes next in a line of runs.</summary>
/// <param name="First">The run that the others repeat.</param>
/// <param name="Accepted">The run of the last accepted model.</param>
/// <param name="Settings">The settings of the next successor, which its owner must still sign.</param>
internal sealed record RunLine(string First, string Accepted, string Settings)
{
    /// <summary>How those settings follow a change of the sites, in sentences; null if they do not.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Changes { get; init; }

    /// <summary>The latest successor, if it is active or has a model without a verdict.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public OpenSuccessor? Open { get; init; }
}

/// <summary>A successor whose verdict is still to come.</summary>
/// <param name="Comparison">The name of the run that compares its model with its predecessor's.</param>
/// <param name="Settings">The successor's own settings.</param>
/// <param name="Sites">The sites that have trained its model so far.</param>
/// <param name="EarlierSites">Those of its predecessor.</param>
internal sealed record OpenSuccessor(
    string Run, SuccessorStage Stage, string Comparison, string Settings, IReadOnlyList<string> Sites,
    IReadOnlyList<string> EarlierSites);

[JsonConverter(typeof(RecordConverters.Word<SuccessorStage>))]
internal enum SuccessorStage
{
    Training,

    /// <summary>Nobody has started the comparison yet.</summary>
    Trained,
    Comparing,
}

/// <summary>Whether a successor's model may replace its predecessor's.</summary>
/// <param name="Reason">One or more sentences.</param>
internal sealed record RunVerdict(VerdictKind Kind, string Reason)
{
    /// <summary>Null if the models were not compared.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ComparedLoss? Loss { get; init; }
}

[JsonConverter(typeof(RecordConverters.Word<VerdictKind>))]
internal enum VerdictKind
{
    Accepted,

    /// <summary>The model is clearly worse, or its rows seem damaged.</summary>
    Rejected,
    NotJudged,
}

/// <summary>The mean losses of a successor's model and of its predecessor's, on the same rows.</summary>
/// <param name="Lower">The lower end of the 95 % interval of the new loss minus the earlier one.</param>
internal sealed record ComparedLoss(string Measure, long Rows, double New, double Earlier, double Lower, double Upper);
