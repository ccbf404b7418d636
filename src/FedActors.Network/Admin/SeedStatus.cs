namespace FedActors.Network.Admin;

/// <summary>How a seed stands at this moment.</summary>
/// <param name="Standing">leading, following or no-leader.</param>
/// <param name="Epoch">The epoch it knows of; 0 before the first.</param>
/// <param name="Leader">The leading seed's name, where one leads.</param>
/// <param name="LeaderAddress">The leading seed's https address, where one leads.</param>
/// <param name="Members">Members of the run; only the leader knows.</param>
/// <param name="Alarms">What an operator should look at and do, as sentences; each begins with the word of the log's event.</param>
/// <param name="StandingBy">The seeds that take over when this one is gone, by name; only the leader knows.</param>
/// <param name="Cluster">The members of the Akka.NET cluster; null where all nodes are guests.</param>
/// <param name="RegionOf">The https address of a seed of the federation above, where this one is a region; else null.</param>
internal sealed record SeedStatus(
    string Seed, string Software, DateTimeOffset StartedAt, string Standing, long Epoch, string? Leader, string? LeaderAddress,
    int Sessions, int? Members, StoreStatus Store, RunStatus? Run, IReadOnlyList<string> Alarms, IReadOnlyList<string>? StandingBy = null, IReadOnlyList<ClusterRow>? Cluster = null, string? RegionOf = null)
{
    /// <summary>
    /// <see cref="Run"/>, then the concurrent runs with the last few that have ended; only the leader knows them. Null from a seed of an earlier release.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<RunStatus>? Runs { get; init; }

    /// <summary>The runs beside the queue.</summary>
    [JsonIgnore]
    public IEnumerable<RunStatus> Concurrent => Runs?.Where(run => run.IsConcurrent) ?? [];
}

/// <summary>How a seed's store stands.</summary>
/// <param name="Kind">sqlite or postgresql.</param>
/// <param name="Trouble">What the last call said, where it failed.</param>
internal sealed record StoreStatus(string Kind, bool IsReachable, string? Trouble, DateTimeOffset? Since);

/// <summary>How a run stands.</summary>
/// <param name="Wish">What an operator wants of it: run, pause or stop.</param>
/// <param name="Phase">What it does: waiting, collecting, closing, paused, ended.</param>
/// <param name="Committed">The last committed round; 0 before the first.</param>
/// <param name="Loss">The loss of the last committed round: evaluated, else the centres' own, else that of training; null where nobody measured.</param>
/// <param name="Accuracy">Its accuracy: evaluated, else the centres' own; null where nobody measured.</param>
/// <param name="Epsilon">What the run's population has been charged; null where no privacy is promised.</param>
/// <param name="Detail">What it waits for, why its last attempt at a round failed, or how it ended, as a sentence; null where nothing needs saying.</param>
/// <param name="MeasuredOn">On which examples loss and accuracy were measured: test, the seed's own, or train, those that the nodes train on; null where neither.</param>
internal sealed record RunStatus(string RunId, string Wish, string Phase, int Committed, int RoundsMax, OpenRound? Round, double? Loss, double? Accuracy, double? Epsilon = null,
    double? EpsilonMax = null, double? Delta = null, string? Detail = null, string? MeasuredOn = null)
{
    /// <summary>Whether it is led beside the queue.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsConcurrent { get; init; }

    /// <summary>Whether it computes analyses. Their number of rounds is not known in advance, so <see cref="RoundsMax"/> is 0.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsStudy { get; init; }

    /// <summary>What the open round of analyses computes, such as "glm: iteration 3".</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Purpose { get; init; }

    /// <summary>The sites that answer every query of the analyses; null until they are fixed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Sites { get; init; }

    /// <summary>How many members it has; null once it has ended.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Members { get; init; }

    /// <summary>What an operator can do about <see cref="Detail"/>; null where there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Next { get; init; }

    /// <summary>Whether <see cref="Detail"/> tells of a failure: of the last attempt at a round, or of the run.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsFailing { get; init; }

    /// <summary>As much of <see cref="Detail"/> as a site's page may show.</summary>
    [JsonIgnore]
    public string? DetailForSites { get; init; }

    /// <summary>All that the last committed round has measured, for operators; null where it is not known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RoundMetrics? Measured { get; init; }

    /// <summary>How good the last model is on the test rows of all sites, where these keep them; null where nobody says. Seeds leave it to whoever asks for the centres, too.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ModelMetrics? Metrics { get; init; }

    /// <summary>The scripts' test metrics over all sites and those of the last round's training; filled in as <see cref="Metrics"/> is.</summary>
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
}

/// <summary>A round that is under way.</summary>
/// <param name="Wanted">With how many it closes at once.</param>
/// <param name="Least">With how many it can be committed at its deadline.</param>
internal sealed record OpenRound(int Round, int Attempt, int Asked, int Counted, int Wanted, int Least, double SecondsLeft)
{
    /// <summary>Who was at work when that was counted; the seed's own.</summary>
    [JsonIgnore]
    public IReadOnlyCollection<ClientId> Working { get; init; } = [];
}

/// <summary>A member of the Akka.NET cluster, as the seed that answers sees it.</summary>
/// <param name="Role">seed or centre.</param>
/// <param name="Status">joining, up, away, leaving or down.</param>
internal sealed record ClusterRow(string Name, string Role, string Status);

/// <summary>Whether a seed can do its work.</summary>
/// <param name="Status">ok; warning, where there are alarms and it works; trouble, with 503, where it cannot work.</param>
/// <param name="Standing">leading, following or no-leader.</param>
/// <param name="Alarms">What an operator should look at, as sentences; told to operators and seeds only.</param>
internal sealed record HealthReport(string Status, string Standing, IReadOnlyList<string> Alarms)
{
    /// <summary>The runs that the seed leads, for operators and seeds; null for none. A run that waits or fails does not change the status.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<RunHealth>? Runs { get; init; }
}

/// <inheritdoc cref="RunStatus"/>
internal sealed record RunHealth(string RunId, string Phase, bool IsFailing, string? Detail);
