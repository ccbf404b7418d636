namespace FedActors.Seed.Page;

/// <summary>A snapshot of the dashboard's data for either an operator or a site.</summary>
internal sealed record PageData
{
    /// <summary>The federation's name.</summary>
    public required string Federation { get; init; }

    public required string Seed { get; init; }

    /// <summary>The name of the site that is viewing the dashboard; empty for an operator.</summary>
    public required string Reader { get; init; }

    /// <summary>Whether the viewer may start, pause and stop runs.</summary>
    public required bool MayWish { get; init; }

    public required DateTimeOffset Now { get; init; }

    /// <summary>The seed node's leadership state: leading, following or no-leader.</summary>
    public required string Standing { get; init; }

    /// <summary>Whether this seed node leads, and has no run to show.</summary>
    public bool IsIdle { get; init; }

    /// <summary>The leader's https address, if another seed node is the leader.</summary>
    public string? LeaderAddress { get; init; }

    /// <summary>The run that is shown, if there is one.</summary>
    public RunStatus? Run { get; init; }

    /// <summary>
    /// Whether <see cref="Run"/> is inactive, meaning that it is either still queued, or finished and no longer served to
    /// nodes.
    /// </summary>
    public bool IsInactive { get; init; }

    /// <summary>The state of <see cref="Run"/>, with its missing sites.</summary>
    public PageBadge? Badge { get; init; }

    /// <summary>The time left, as a phrase; null if it cannot be estimated.</summary>
    public string? TimeLeft { get; init; }

    /// <summary>What has happened to the sites, in the lines of <c>fedactors status</c>. Sent to operators only.</summary>
    public IReadOnlyList<string> Events { get; init; } = [];

    /// <summary>Which site delays the rounds; null if that is unknown. Sent to operators only.</summary>
    public string? Slowest { get; init; }

    /// <summary>Why lines of the chart end early. Sent to operators only.</summary>
    public IReadOnlyList<string> CurveEnds { get; init; } = [];

    /// <summary>The runs that the viewer may select. A site sees only the active runs.</summary>
    public IReadOnlyList<PageRun> Runs { get; init; } = [];

    /// <summary>The number of stored runs that are not in <see cref="Runs"/>. Sent to operators only.</summary>
    public int MoreRuns { get; init; }

    /// <summary>The queued runs, next one first. Sent to operators only.</summary>
    public IReadOnlyList<string> Queued { get; init; } = [];

    /// <summary>The conditions that need an operator's attention.</summary>
    public IReadOnlyList<PageAlarm> Alarms { get; init; } = [];

    /// <summary>Recent log lines, newest last. Sent to operators only.</summary>
    public IReadOnlyList<PageNews> News { get; init; } = [];

    /// <summary>The metrics available for the run, most relevant first.</summary>
    public required IReadOnlyList<string> Measures { get; init; }

    /// <summary>The metric that the chart shows, or null if there is none.</summary>
    public string? Measure { get; init; }

    /// <summary>The chart's metric, pooled over the sites' test rows, as pairs of round and value.</summary>
    public IReadOnlyList<double[]> Judged { get; init; } = [];

    /// <summary>Whether <see cref="Judged"/> is a metric reported by the sites' scripts and pooled in every round.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsPooled { get; init; }

    /// <summary>The reason why a metric of the last round is missing, or null. Sent to operators only.</summary>
    public string? MetricsProblem { get; init; }

    /// <summary>The number of sites whose test rows <see cref="Judged"/> covers; 0 if unknown.</summary>
    public int JudgedBy { get; init; }

    /// <summary>The final score; null until the run has ended. Sent to operators only.</summary>
    public PageResult? Result { get; init; }

    /// <summary>How good the exported model is; null until it is scored. Sent to operators only.</summary>
    public SummaryText? Quality { get; init; }

    /// <summary>Whether the sites' values of the chart's metric are approximate because histogram bins were merged.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsApproximate { get; init; }

    /// <summary>
    /// The largest example-level privacy spending among the sites that the viewer may see, or null if the run does not use
    /// example-level privacy.
    /// </summary>
    public PageSpending? Spent { get; init; }

    /// <summary>
    /// The reason why sites report no per-site metrics (<c>masked</c> or <c>private</c>), or null if sites may report them.
    /// </summary>
    public string? SitesHidden { get; init; }

    /// <summary>The https address of a parent seed node, if this federation is a region.</summary>
    public string? RegionOf { get; init; }

    /// <summary>The best model so far, if the run tracks one.</summary>
    public PageBest? Best { get; init; }

    /// <summary>The cursor into the sites' history. The dashboard sends the cursor back to receive only newer entries.</summary>
    public long Heard { get; init; }

    /// <summary>The committed rounds that the dashboard has not received yet.</summary>
    public required PageRounds Rounds { get; init; }

    public PagePacing? Pacing { get; init; }

    public PageTimeline? Timeline { get; init; }

    /// <summary>The site that is slowing down the rounds, or null. Sent to operators only.</summary>
    public PageDelay? Delay { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PageNodes? Nodes { get; init; }

    /// <summary>The number of sites. Sent to operators only.</summary>
    public int SiteCount { get; init; }

    /// <summary>The number of sites that are disconnected or unresponsive.</summary>
    public int SilentCount { get; init; }

    /// <summary>The sites that the viewer may see. In a very large federation, missing and active sites are preferred.</summary>
    public required IReadOnlyList<PageSite> Sites { get; init; }
}
