namespace FedActors.Sites.Terms;

/// <summary>The information that a node needs about the current run before it opens a session.</summary>
internal sealed record RunBrief(string Run, RunStage Stage)
{
    /// <summary>Incremented on every change, so that a node can long-poll for updates.</summary>
    public int Version { get; init; }

    /// <summary>The run's requests and guarantees to sites; null if the seed node is of an earlier release.</summary>
    public RunDescription? Description { get; init; }

    /// <inheritdoc cref="DataRequest.SharesHoldOut"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool SharesHoldOut { get => field || Description?.Data?.SharesHoldOut == true; init; }

    /// <inheritdoc cref="DataRequest.Table"/>
    public ColumnTable? Columns { get => field ?? Description?.Data?.Table; init; }

    /// <summary>
    /// The latest run that this site has accepted on the data set, by which its node notices a lost state; null if none.
    /// </summary>
    public string? LastRun { get; init; }

    /// <inheritdoc cref="RunDescription.Predecessor"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Predecessor { get => field ?? Description?.Predecessor; init; }

    /// <summary>The mapping from rows to examples; null if columns are matched by position.</summary>
    public Schema? Schema { get; init; }

    /// <summary>The words of <see cref="Schema"/> that it has gained during training; null if there are none.</summary>
    public IReadOnlyList<AddedWord>? Added { get; init; }

    /// <summary>For <see cref="RunStage.Train"/>: whether the seed node answers a <see cref="WordOffer"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool TakesWords { get; init; }

    /// <summary>
    /// For a newcomer to a masked study, the levels of each column; otherwise null. Empty until the site has accepted.
    /// </summary>
    public IReadOnlyDictionary<string, string[]>? Levels { get; init; }

    /// <summary>For <see cref="RunStage.Describe"/>: the sites with which this one compares its values; null if none.</summary>
    public ValuePeers? Peers { get; init; }

    /// <summary>Why this site's last <see cref="WordOffer"/> was refused; null if it was not.</summary>
    public string? WordRefusal { get; init; }

    /// <summary>
    /// Whether the schema has no scaling because no site disclosed its column sums. Each site then scales using statistics of
    /// its own rows.
    /// </summary>
    public bool IsUnscaled { get; init; }

    /// <summary>
    /// For <see cref="RunStage.AddScores"/>: whether sites sum only their scripts' metrics, without prediction counts.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsOfMetricsOnly { get; init; }

    /// <summary>For <see cref="RunStage.AddScores"/>: whether the sum includes <see cref="ScoreCounts.FourthPowers"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasFourthPowers { get; init; }

    /// <summary>
    /// For <see cref="RunStage.Sum"/>, which uses a draft schema: the number of rows that one unit in the sums represents.
    /// </summary>
    public long RowsUnit { get; init; }

    /// <summary>
    /// For <see cref="RunStage.Wait"/>: whether the run will use secure aggregation. Sent in advance so that nodes can prepare.
    /// </summary>
    public bool IsMasked { get; init; }

    /// <summary>For <see cref="RunStage.Compute"/>: the sites that answer every query, sorted by ordinal comparison.</summary>
    public IReadOnlyList<string>? Sites { get; init; }

    /// <summary>
    /// For <see cref="RunStage.Compute"/>: the study's <see cref="Study.Core"/>. If it is set, <see cref="Sites"/> lists those
    /// admitted so far.
    /// </summary>
    public IReadOnlyList<string>? Core { get; init; }

    /// <summary>For <see cref="RunStage.Compute"/>: the certificates and decisions of this study's and earlier sites.</summary>
    public IReadOnlyList<SiteEvidence>? Evidence { get; init; }

    /// <summary>For <see cref="RunStage.Compute"/>: the newcomers that are left out because they have not consented.</summary>
    public IReadOnlyList<string>? LeftOut { get; init; }

    /// <summary>For <see cref="RunStage.Compute"/> with <c>person-privacy</c>: the number that the queries will state.</summary>
    public int? Colluders { get; init; }

    /// <summary>Likewise, the recipe that they will state.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public PrivateRecipe Recipe { get; init; }

    /// <summary>Whether a private result will state that it protects whole people; null for other runs.</summary>
    public bool? HasGroups { get; init; }

    /// <summary>
    /// For <see cref="RunStage.Compute"/> in a region: the region's name and the sites of the parent run. Otherwise null.
    /// </summary>
    public RegionPlacement? Region { get; init; }

    /// <summary>The run's model; null if the node's own configuration defines it.</summary>
    public ModelTerms? Model { get; init; }

    /// <summary>The run's number of rounds, which regions need; null if the seed node does not send it.</summary>
    public int? Rounds { get; init; }

    /// <summary>
    /// The settings that must be the same in a region as in this run; null if the seed node does not send them.
    /// </summary>
    public IReadOnlyDictionary<string, string>? Settings { get; init; }

    /// <summary>A sentence that describes what the run is waiting for, or what is wrong.</summary>
    public string? Detail { get; init; }

    /// <summary>Whether <see cref="Detail"/> describes an error that must be fixed before training can start.</summary>
    public bool IsRefused { get; init; }

    /// <summary>For <see cref="RunStage.Ended"/>: how the run ended; null from seed nodes of earlier releases.</summary>
    public RunOutcome? Outcome { get; init; }

    /// <summary>For <see cref="RunStage.Ended"/>: whether no run has ended, and there is none for this site.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsIdle { get; init; }

    /// <summary>Returns the announcement that a study's queries begin.</summary>
    public static RunBrief ForStudy(string run, Study study) => new(run, RunStage.Compute)
    {
        Sites = study.Sites, IsMasked = study.IsMasked, Colluders = study.Privacy?.Colluders,
        HasGroups = study.Privacy?.HasGroups, Recipe = study.Recipe, Core = study.Core,
    };
}

/// <summary>A region's identity within the parent run's study. The region's sites answer under the region's name.</summary>
/// <param name="Sites">The sites of the parent study, including the region.</param>
internal sealed record RegionPlacement(string Name, IReadOnlyList<string> Sites);
