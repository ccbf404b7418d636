namespace FedActors.Sites.Terms;

/// <summary>What a node must remember to fetch a run's model and to build the site's own, even after a restart.</summary>
/// <param name="Joined">When the site last joined the run.</param>
internal sealed record ModelRecord(string Run, ModelStage Stage, DateTimeOffset Joined)
{
    /// <summary>The model's analysis, if the run fits several.</summary>
    public string? Analysis { get; init; }

    /// <summary>What the run asked of the site's data; null from seed nodes that describe no runs.</summary>
    public DataRequest? Data { get; init; }

    /// <inheritdoc cref="DataRequest.SharesHoldOut"/>
    public bool SharesHoldOut { get; init; }

    /// <inheritdoc cref="DataRequest.Table"/>
    public ColumnTable? Columns { get; init; }

    /// <inheritdoc cref="RunDescription.Study"/>
    public StudyPlan? Study { get; init; }

    /// <inheritdoc cref="RunDescription.Predecessor"/>
    public string? Predecessor { get; init; }

    /// <summary>The <see cref="SiteStudy.Stride"/> of the run; null if it used all rows.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Stride { get; init; }

    /// <summary>Whether the model is the fit of an analysis, such as a GLM.</summary>
    [JsonIgnore]
    public bool IsOfAnalysis => Study is { TrainsModel: false };

    /// <summary>Whether it is a built-in model of the site's own table.</summary>
    public bool IsCombinable { get; init; }

    /// <summary>The name of the run's strategy; null in the records of release 0.8.0.</summary>
    public string? Strategy { get; init; }

    /// <summary>Whether the site's model is the one that its node has personalised.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsPersonalised { get; init; }

    /// <summary>Whether the tasks of a run in rounds were seen to have class weights.</summary>
    public bool WeighsClasses { get; init; }

    /// <summary>The SHA-256 of the file as it was received.</summary>
    public string? Digest { get; init; }

    /// <summary>Why the work has stopped at this stage, in sentences.</summary>
    public string? Problem { get; init; }

    /// <summary>Returns <see cref="Data"/> with the parts that its JSON omits.</summary>
    public DataRequest? RestoreRequest() => Data is null ? null : Data with { SharesHoldOut = SharesHoldOut, Table = Columns };
}

internal enum ModelStage
{
    Awaited,

    /// <summary>The seed nodes have finally refused the model.</summary>
    Refused,

    /// <summary>The site has the global model, and has yet to build its own.</summary>
    Received,
    Complete,
}
