namespace FedActors.Network.Admin;

/// <summary>A summary of a stored run.</summary>
/// <param name="Wish">The desired state: run, pause or stop.</param>
/// <param name="Committed">The last committed round; 0 before the first.</param>
/// <param name="Configuration">The digest of the run's initial configuration.</param>
/// <param name="InitialModel">The digest of the run's initial model.</param>
internal sealed record RunRow(
    string RunId, [property: JsonConverter(typeof(RecordConverters.Word<RunWish>))] RunWish Wish, int Committed,
    DateTimeOffset CreatedAt, string Configuration, string InitialModel) : RunLife
{
    /// <summary>Whether the run executes concurrently with other runs instead of waiting in the run queue.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsConcurrent { get; init; }

    /// <summary>The run's state: queued, failed, or its <see cref="RunStatus.Phase"/>. Only the leader reports it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RunPhase? State { get; init; }

    /// <inheritdoc cref="RunStatus.Detail"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Detail { get; init; }

    /// <summary>The sites of an analysis run, if they are known by name. Set only in the response to a start request.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Sites { get; init; }

    /// <inheritdoc cref="RunStatus.Next"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Next { get; init; }

    /// <summary>Whether no earlier run holds up this one in the queue. Set only in the response to a start request.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsFirstInQueue { get; init; }

    /// <summary>Doubts about the run's settings. Set only in the response to a start request.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Warnings { get; init; }
}

/// <summary>A request to restart an analysis run without some sites, or any run with further ones.</summary>
internal sealed record RestartOrder(IReadOnlyList<string> Without)
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? With { get; init; }
}

/// <summary>An operator's request to start a run.</summary>
internal sealed record RunOrder(string Settings);

/// <summary>An operator's request to change a run's desired state.</summary>
/// <param name="Wish">One of run, pause or stop.</param>
/// <param name="MembersMin">
/// The new <c>run.members-min</c> if the desired state is <c>run</c>; null to keep the current value.
/// </param>
/// <param name="UploadsMin">
/// The new <c>run.uploads-min</c> if the desired state is <c>run</c>; null to keep the current value.
/// </param>
internal sealed record WishOrder(
    string Wish,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] int? MembersMin = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] int? UploadsMin = null);

/// <summary>A committed round.</summary>
/// <param name="Stragglers">The number of sites that were still working when the round closed.</param>
/// <param name="Dropouts">The number of sites that disconnected, left or declined.</param>
/// <param name="UpdateNorm">The Euclidean norm of the change in the model.</param>
/// <param name="Epsilon">
/// The cumulative epsilon spent on the run's privacy population after this round; null without differential privacy.
/// </param>
/// <param name="Centres">The total number of contributing sites if some updates are sums from regions; otherwise null.</param>
internal sealed record RoundRow(
    int Round, int Attempt, long Epoch, DateTimeOffset StartedAt, DateTimeOffset ClosedAt, int Asked, int Accepted, int Stragglers, int Dropouts, int Refused,
    double? TrainLoss, double? EvaluatedLoss, double? EvaluatedAccuracy, double UpdateNorm, string Model, string Hash, double? Epsilon = null, int? Centres = null)
{
    /// <summary>
    /// The metrics that the sites' scripts reported for this round's training, and for the round's model once it has been
    /// evaluated; null if there are none.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, double>? NamedMetrics { get; init; }

    /// <inheritdoc cref="Core.Rounds.RoundMetrics.Problem"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Problem { get; init; }

    /// <inheritdoc cref="RoundPacing"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RoundPacing? Pacing { get; init; }

    /// <inheritdoc cref="Core.Rounds.RoundMetrics.ValidationLoss"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? ValidationLoss { get; init; }

    /// <summary>The round of the earlier model from which training continues; null if this round's own step stands.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? ReturnedTo { get; init; }

    /// <inheritdoc cref="RoundRecord.HasFittedLayer"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasFittedLayer { get; init; }

    /// <summary>The mean bits for a value of an update; null if the run's settings fix the encoding.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? UploadBits { get; init; }

    /// <summary>The same for the download of the round's result.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? DownloadBits { get; init; }

    /// <summary>Who took part; null if that is secret, or if the round asked more than 100 sites.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RoundSites? Sites { get; init; }

    /// <summary>The number of sites that were silent, for an unknown cause, when the round closed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Silent { get; init; }

    /// <inheritdoc cref="Core.Rounds.RoundRecord.Carried"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Carried { get; init; }

    /// <summary>The record calls every missed deadline a straggler. This moves those that an outage explains.</summary>
    public RoundRow Correct(IReadOnlyList<IncidentKind> overdue)
    {
        int lost = overdue.Count(kind => kind == IncidentKind.Dropout);
        int silent = overdue.Count(kind => kind == IncidentKind.Silent);
        return this with { Stragglers = Stragglers - lost - silent, Dropouts = Dropouts + lost, Silent = silent };
    }

    public static RoundRow Of(Core.Rounds.RoundRecord record) => new(
        record.Round.Value, record.Attempt, record.Epoch.Value, RunLife.Moment(record.StartedAt), RunLife.Moment(record.ClosedAt),
        record.Cohort.Count, record.Accepted.Count,
        record.Stragglers.Count, record.Dropouts.Count, record.Refused.Count, record.Metrics.TrainLoss, record.Metrics.EvaluatedLoss,
        record.Metrics.EvaluatedAccuracy, record.Metrics.UpdateNorm, record.NextModel.ToString(), record.Hash.ToString(), record.Privacy?.Epsilon, record.CentresBehind)
    {
        Carried = record.Carried,
        Problem = record.Metrics.Problem,
        Pacing = record.Pacing,
        ValidationLoss = record.Metrics.ValidationLoss,
        ReturnedTo = record.Return?.To,
        HasFittedLayer = record.HasFittedLayer,
        UploadBits = record.Encoding?.UploadBits,
        DownloadBits = record.Encoding?.DownloadBits,
    };
}

/// <summary>The names of a round's sites, by what became of their tasks.</summary>
/// <param name="Counted">The sites whose updates are in the round's model, including late updates of earlier rounds.</param>
internal sealed record RoundSites(
    IReadOnlyList<string> Counted, IReadOnlyList<string> Stragglers, IReadOnlyList<string> Dropouts,
    IReadOnlyList<string> Refused)
{
    private const int SitesMax = 100;

    /// <summary>Returns null under client-level privacy, which hides who took part, and for a large round.</summary>
    /// <param name="rankOf">The order of the names; null for that of the sites' numbers.</param>
    public static RoundSites? List(
        Core.Rounds.RoundRecord record, Func<ClientId, string> nameOf, Func<ClientId, int>? rankOf = null)
    {
        if (record.Privacy is not null || record.Cohort.Count > SitesMax)
        {
            return null;
        }

        string[] Name(IEnumerable<ClientId> sites) =>
            [.. sites.Distinct().OrderBy(site => (rankOf?.Invoke(site), site.Value)).Select(nameOf)];
        string[] NameSlots(IEnumerable<int> slots) => Name(slots.Select(slot => record.Cohort[slot]));
        return new(
            Name(record.Accepted.Select(update => update.Client)), NameSlots(record.Stragglers), NameSlots(record.Dropouts),
            NameSlots(record.Refused));
    }
}

/// <summary>The location of a committed model.</summary>
/// <param name="Round">The round that produced the model; 0 for the initial model.</param>
/// <param name="Path">The model's URL path on any seed node.</param>
/// <param name="BestBy">
/// The <c>run.best-by</c> measure used to select this model as the best; null if a specific round was requested or the run
/// keeps no best model.
/// </param>
/// <param name="Value">The value of the <c>run.best-by</c> measure; null if <paramref name="BestBy"/> is null.</param>
/// <param name="LastRound">The last committed round; null if <paramref name="BestBy"/> is null.</param>
/// <param name="IsMedian">
/// Whether the value is the median of the per-site values, which can differ from the value computed over all examples; null if
/// <paramref name="BestBy"/> is null.
/// </param>
internal sealed record ModelPlace(
    string RunId, int Round, string Digest, string Path,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? BestBy = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] double? Value = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] int? LastRound = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] bool? IsMedian = null)
{
    /// <summary>
    /// The digest of the complete initial model, if the run trains and stores only a subset of the tensors; otherwise null.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Whole { get; init; }

    /// <summary>True if the measure is a script's metric pooled over the sites; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? IsPooled { get; init; }

    /// <summary>
    /// The last round in which an update from the calling site was counted, or 0 if there is none; null if the caller did not
    /// request it.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? LastCounted { get; init; }

    /// <inheritdoc cref="RunLife.Partial"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Partial { get; init; }

    /// <summary>
    /// Whether the exported model needs each site's own statistics of batch normalisation; null if the run has not compared them.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? NeedsSiteStatistics { get; init; }
}

/// <summary>Confirms that the weights with this digest are in the store, so that a run can start from them.</summary>
internal sealed record KeptModel(string Digest);
