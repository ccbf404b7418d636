namespace FedActors.Sites.Terms;

/// <summary>What a node has to know of the run that is led, before it opens a session.</summary>
internal sealed record RunBrief(string Run, RunStage Stage)
{
    /// <summary>Rises whenever something has changed, so that a node can wait for news.</summary>
    public int Version { get; init; }

    /// <summary>What the run asks and promises; null from seeds of earlier releases.</summary>
    public RunDescription? Description { get; init; }

    /// <summary>How rows become examples; null where columns are taken by position.</summary>
    public Schema? Schema { get; init; }

    /// <summary>Whether the schema has no scales, because no site told its sums: each scales numbers by its own rows then.</summary>
    public bool IsUnscaled { get; init; }

    /// <summary>With <see cref="RunStage.AddScores"/>: whether sites add up only their scripts' metrics, and no counts of answers.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsOfMetricsOnly { get; init; }

    /// <summary>With <see cref="RunStage.Sum"/>, whose schema is a draft: so many rows are 1 in the sums.</summary>
    public long RowsUnit { get; init; }

    /// <summary>With <see cref="RunStage.Wait"/>: whether updates will be masked, so that nodes can prepare for it.</summary>
    public bool IsMasked { get; init; }

    /// <summary>With <see cref="RunStage.Compute"/>: the sites that answer every query, in ordinal order.</summary>
    public IReadOnlyList<string>? Sites { get; init; }

    /// <summary>With <see cref="RunStage.Compute"/>, from a region: its place in the run above; else null.</summary>
    public RegionPlacement? Region { get; init; }

    /// <summary>The run's model; null where the node's own file says it.</summary>
    public ModelTerms? Model { get; init; }

    /// <summary>How many rounds the run has, for regions; null from seeds that do not say it.</summary>
    public int? Rounds { get; init; }

    /// <summary>What a region must have as the run has it; null from seeds that do not say it.</summary>
    public IReadOnlyDictionary<string, string>? Settings { get; init; }

    /// <summary>What is waited for, or what is wrong, as a sentence.</summary>
    public string? Detail { get; init; }

    /// <summary>Whether what <see cref="Detail"/> says has to be mended before anything trains.</summary>
    public bool IsRefused { get; init; }
}

/// <summary>A region in the study of the run above. Its sites answer under its name.</summary>
/// <param name="Sites">The sites of that study, the region among them.</param>
internal sealed record RegionPlacement(string Name, IReadOnlyList<string> Sites);
