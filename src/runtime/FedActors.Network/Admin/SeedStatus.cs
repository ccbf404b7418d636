namespace FedActors.Network.Admin;

/// <summary>A snapshot of a seed node's status.</summary>
/// <param name="Standing">One of leading, following or no-leader.</param>
/// <param name="Epoch">The latest known epoch; 0 before the first.</param>
/// <param name="Leader">The leader's name, if there is a leader.</param>
/// <param name="LeaderAddress">The leader's https address, if there is a leader.</param>
/// <param name="Members">The number of sites in the run. Only the leader reports it.</param>
/// <param name="Alarms">Problems that need an operator's attention. Each sentence begins with the name of its log event.</param>
/// <param name="StandingBy">The names of the standby seed nodes. Only the leader reports them.</param>
/// <param name="Cluster">The members of the Akka.NET cluster; null if no site's node joins the cluster.</param>
/// <param name="RegionOf">
/// The https address of a seed node of the parent federation, if this federation is a region; otherwise null.
/// </param>
internal sealed record SeedStatus(
    string Seed, string Software, DateTimeOffset StartedAt, string Standing, long Epoch, string? Leader, string? LeaderAddress,
    int Sessions, int? Members, StoreStatus Store, RunStatus? Run, IReadOnlyList<string> Alarms, IReadOnlyList<string>? StandingBy = null, IReadOnlyList<ClusterRow>? Cluster = null, string? RegionOf = null)
{
    /// <summary>
    /// The status in <see cref="Run"/>, followed by the statuses of the active and most recently ended concurrent runs. Only
    /// the leader reports this list.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<RunStatus>? Runs { get; init; }

    /// <summary>The number of sites that have ever connected or are expected, without revoked ones; only at the leader.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? KnownSites { get; init; }

    /// <summary>The known sites that are not connected; null if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? OfflineSites { get; init; }

    /// <summary>The protocol version of the seed node; null before version 9.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Protocol { get; init; }

    /// <summary>The known sites whose certificates are revoked; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Revoked { get; init; }

    /// <summary>Null if the caller may not see alarms.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public CertificateStatus? Certificates { get; init; }

    /// <summary>Whether the leader has loaded the stored runs and has none to show.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsIdle { get; init; }

    /// <summary>The standstills of this seed node and those in the current run's account, oldest first; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<StandstillRow>? Standstills { get; init; }

    /// <summary>The runs other than the current one.</summary>
    [JsonIgnore]
    public IEnumerable<RunStatus> Concurrent => Runs?.Where(run => run.IsConcurrent || run.RunId != Run?.RunId) ?? [];
}

/// <summary>When the certificates that a seed node depends on expire.</summary>
/// <param name="ValidUntil">The end of the seed node's current certificate.</param>
/// <param name="RevocationList">The number of the revocation list in force.</param>
/// <param name="RenewedUntil">The end of the seed node's last signed renewal; null if it has none.</param>
/// <param name="MembersValidUntil">The earliest end among the members that called in the last hour; null if none did.</param>
internal sealed record CertificateStatus(DateTimeOffset ValidUntil, DateTimeOffset RootValidUntil, long RevocationList,
    DateTimeOffset? RenewedUntil = null, DateTimeOffset? MembersValidUntil = null);

/// <summary>The status of a seed node's store.</summary>
/// <param name="Kind">Either sqlite or postgresql.</param>
/// <param name="Trouble">The error from the last call to the store, if that call failed.</param>
internal sealed record StoreStatus(string Kind, bool IsReachable, string? Trouble, DateTimeOffset? Since)
{
    /// <summary>Whether the store counts as unreachable only because its replica does not confirm the commits.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsUnconfirmed { get; init; }
}

/// <summary>The status of a run.</summary>
/// <param name="Wish">The desired state: run, pause or stop.</param>
/// <param name="Phase">One of waiting, collecting, closing, paused or ended.</param>
/// <param name="Committed">The last committed round; 0 before the first.</param>
/// <param name="Loss">
/// The loss of the last committed round. In order of preference, it is the seed node's evaluation, the sites' evaluation or the
/// training loss. Null if none was measured.
/// </param>
/// <param name="Accuracy">
/// The accuracy of the last committed round, from the seed node's evaluation if available and otherwise from the sites'
/// evaluation. Null if none was measured.
/// </param>
/// <param name="Epsilon">The epsilon spent so far on the run's privacy population; null without differential privacy.</param>
/// <param name="Detail">
/// A sentence that explains what the run is waiting for, why its last attempt failed, or how it ended; null if there is nothing
/// to report.
/// </param>
/// <param name="MeasuredOn">
/// The data on which loss and accuracy were measured: test (the seed node's test set) or train (the nodes' training data); null
/// if neither.
/// </param>
internal sealed record RunStatus(
    string RunId, [property: JsonConverter(typeof(RecordConverters.Word<RunWish>))] RunWish Wish, RunPhase Phase,
    int Committed, int RoundsMax, OpenRound? Round, double? Loss, double? Accuracy, double? Epsilon = null,
    double? EpsilonMax = null, double? Delta = null, string? Detail = null, string? MeasuredOn = null) : RunLife
{
    /// <summary>Whether the run executes concurrently with other runs instead of waiting in the run queue.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsConcurrent { get; init; }

    /// <summary>
    /// Whether the run computes analyses. The number of rounds is then not known in advance, so <see cref="RoundsMax"/> is 0.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsStudy { get; init; }

    /// <summary>
    /// The number of completed boosting iterations; null unless the run trains boosted trees. If set, loss and accuracy are
    /// measured on the sites' test rows.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Trees { get; init; }

    /// <summary>The run's <c>model.trees.count</c>; set together with <see cref="Trees"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? TreesMax { get; init; }

    /// <summary>Whether <see cref="Trees"/> counts the steps of a private model.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool CountsSteps { get; init; }

    /// <summary>For automatic trees, the trial model's validation loss after 0, 1, 2, ... iterations; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<double>? TrialLosses { get; init; }

    /// <summary>A description of what the current analysis round computes, such as "glm: iteration 3".</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Purpose { get; init; }

    /// <summary>The fixed set of sites that answer every query of the analyses; null until the set is fixed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Sites { get; init; }

    /// <summary>Whether a study's settings let its sites change. <see cref="Sites"/> then lists the latest cohort.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool MayChangeSites { get; init; }

    /// <summary>Whether the seed node measures the sites' participation.</summary>
    [JsonIgnore]
    public bool MeasuresSites => !IsStudy || MayChangeSites;

    /// <summary>The estimated time until the run's last round; null if it cannot be estimated.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TimeLeft? TimeLeft { get; init; }

    /// <summary>The estimated costs of an automatic model; null until its rows are counted, and after its end.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RunCost? Cost { get; init; }

    /// <summary>For the dashboard: the round after which the run no longer measures a validation loss, if there is one.</summary>
    [JsonIgnore]
    public int? ValidationEnd { get; init; }

    /// <summary>For the dashboard: whether the rounds are waiting for a silent site.</summary>
    [JsonIgnore]
    public bool AwaitsSilentSite { get; init; }

    /// <summary>The number of sites in the run; null once it has ended.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Members { get; init; }

    /// <summary>The action that the operator should take in response to <see cref="Detail"/>; null if there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Next { get; init; }

    /// <summary>Whether <see cref="Detail"/> describes a failure of the last attempt or of the run.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsFailing { get; init; }

    /// <summary>Whether the run has ended as declined, or is waiting after a site declined and all others have decided.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsDeclined { get; init; }

    /// <summary>The part of <see cref="Detail"/> that a site's dashboard may show.</summary>
    [JsonIgnore]
    public string? DetailForSites { get; init; }

    /// <summary>All metrics of the last committed round, for operators; null if unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RoundMetrics? Measured { get; init; }

    /// <summary>
    /// The last model's metrics over the test rows of all sites; null if no site reports any. The seed node does not set this
    /// property; the caller fills it in from the summary of the sites' reports.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ModelMetrics? Metrics { get; init; }

    /// <inheritdoc cref="CentresSummary.Summary"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ModelSummary? Summary { get; init; }

    /// <summary>
    /// The test metrics reported by the sites' scripts, combined over all sites, and the last round's training metrics. As with
    /// <see cref="Metrics"/>, the caller fills in this property.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, double>? NamedMetrics { get; init; }

    /// <inheritdoc cref="CentresSummary.NamedMetricsRound"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? NamedMetricsRound { get; init; }

    /// <inheritdoc cref="CentresSummary.MetricsRound"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? MetricsRound { get; init; }

    /// <inheritdoc cref="CentresSummary.ExportedRound"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? ExportedRound { get; init; }

    /// <inheritdoc cref="CentresSummary.Leak"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public LeakWarning? Leak { get; init; }

    /// <summary>The sites that a model's study cannot do without; null if its settings fix the sites, and until it begins.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Indispensable { get; init; }

    /// <inheritdoc cref="CentresSummary.CodeWarning"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public CodeWarning? CodeWarning { get; init; }

    /// <summary>The errors that stewards have released; null if there are none. Only <c>fedactors status</c> sets this.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ReleasedFailure>? ReleasedFailures { get; init; }

    /// <inheritdoc cref="CentresSummary.Participation"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<SiteShare>? Participation { get; init; }

    /// <inheritdoc cref="CentresSummary.Missing"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public MissingSites? Missing { get; init; }

    /// <inheritdoc cref="CentresSummary.Time"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TimeSpent? Time { get; init; }

    /// <summary>The changes that operators have made to the quorum and the pacing; null if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Steering? Steering { get; init; }

    /// <summary>Whether each round waits for a Flower app's server.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsLedByApp { get; init; }
}

/// <summary>A round in progress.</summary>
/// <param name="Wanted">The number of updates at which the round closes immediately.</param>
/// <param name="Least">The minimum number of updates needed to commit the round at its deadline.</param>
internal sealed record OpenRound(int Round, int Attempt, int Asked, int Counted, int Wanted, int Least, double SecondsLeft)
{
    /// <summary>Whether <see cref="SecondsLeft"/> is only the upper limit of automatic pacing.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsPaced { get; init; }

    /// <summary>The sites that were still working when this snapshot was taken. Used only within the seed node.</summary>
    [JsonIgnore]
    public IReadOnlyCollection<ClientId> Working { get; init; } = [];

    /// <summary>The duration that automatic pacing aims at, if it has chosen one. Used only within the seed node.</summary>
    [JsonIgnore]
    public double? PaceSeconds { get; init; }
}

/// <summary>A member of the Akka.NET cluster, as seen by the responding seed node.</summary>
/// <param name="Role">Either <c>seed</c> or <c>centre</c>.</param>
/// <param name="Status">One of joining, up, away, leaving or down.</param>
internal sealed record ClusterRow(string Name, string Role, string Status);

/// <summary>The result of a seed node's health check.</summary>
/// <param name="Status">One of ok, warning (working, but with alarms) or trouble (not working; HTTP 503).</param>
/// <param name="Standing">One of leading, following or no-leader.</param>
/// <param name="Alarms">Problems that need an operator's attention. Sent only to operators and seed nodes.</param>
internal sealed record HealthReport(string Status, string Standing, IReadOnlyList<string> Alarms)
{
    /// <summary>
    /// The runs that the seed node leads, sent only to operators and seed nodes; null for none. A waiting or failing run does
    /// not affect the status.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<RunHealth>? Runs { get; init; }
}

/// <inheritdoc cref="RunStatus"/>
internal sealed record RunHealth(string RunId, RunPhase Phase, bool IsFailing, string? Detail);
