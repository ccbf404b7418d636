namespace FedActors.Network.Admin;

/// <summary>A run in the store.</summary>
/// <param name="Wish">What an operator wants of it: run, pause or stop.</param>
/// <param name="Committed">The last committed round; 0 before the first.</param>
/// <param name="Configuration">Digest of the configuration it began with.</param>
/// <param name="InitialModel">Digest of the model it began with.</param>
internal sealed record RunRow(string RunId, string Wish, int Committed, DateTimeOffset CreatedAt, string Configuration, string InitialModel)
{
    /// <summary>Whether it was started beside the queue.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsConcurrent { get; init; }

    /// <summary>queued, failed, or its <see cref="RunStatus.Phase"/>; only the leader knows.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? State { get; init; }

    /// <inheritdoc cref="RunStatus.Detail"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Detail { get; init; }

    /// <summary>In the answer to a start: the sites of a run of analyses, if they are known by name.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Sites { get; init; }
}

/// <summary>The sites without which a run of analyses is to start again.</summary>
internal sealed record RestartOrder(IReadOnlyList<string> Without);

/// <summary>A run that an operator wants to be led next.</summary>
internal sealed record RunOrder(string Settings);

/// <summary>What an operator wants of a run from now on.</summary>
/// <param name="Wish">run, pause or stop.</param>
/// <param name="MembersMin">With run: the new <c>run.members-min</c>; null keeps it.</param>
/// <param name="UploadsMin">With run: the new <c>run.uploads-min</c>; null keeps it.</param>
internal sealed record WishOrder(
    string Wish,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] int? MembersMin = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] int? UploadsMin = null);

/// <summary>A committed round.</summary>
/// <param name="Stragglers">How many were still at work.</param>
/// <param name="Dropouts">How many were lost, left or declined.</param>
/// <param name="UpdateNorm">Euclidean norm of new minus old model.</param>
/// <param name="Epsilon">What the population has been charged after it; null where no privacy is promised.</param>
/// <param name="Centres">Of how many centres these updates are, where some are sums of regions; else null.</param>
internal sealed record RoundRow(
    int Round, int Attempt, long Epoch, DateTimeOffset StartedAt, DateTimeOffset ClosedAt, int Asked, int Accepted, int Stragglers, int Dropouts, int Refused,
    double? TrainLoss, double? EvaluatedLoss, double? EvaluatedAccuracy, double UpdateNorm, string Model, string Hash, double? Epsilon = null, int? Centres = null)
{
    /// <summary>The scripts' metrics of this round's training, and of its model once sites have evaluated it; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, double>? NamedMetrics { get; init; }

    /// <inheritdoc cref="Core.Rounds.RoundMetrics.Problem"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Problem { get; init; }

    public static RoundRow Of(Core.Rounds.RoundRecord record) => new(
        record.Round.Value, record.Attempt, record.Epoch.Value, Moment(record.StartedAt), Moment(record.ClosedAt), record.Cohort.Count, record.Accepted.Count,
        record.Stragglers.Count, record.Dropouts.Count, record.Refused.Count, record.Metrics.TrainLoss, record.Metrics.EvaluatedLoss,
        record.Metrics.EvaluatedAccuracy, record.Metrics.UpdateNorm, record.NextModel.ToString(), record.Hash.ToString(), record.Privacy?.Epsilon, record.CentresBehind)
    {
        Problem = record.Metrics.Problem,
    };

    private static DateTimeOffset Moment(Core.Rounds.Instant instant) => DateTimeOffset.UnixEpoch.AddTicks(instant.Microseconds * TimeSpan.TicksPerMicrosecond);
}

/// <summary>Where a committed model is to be had.</summary>
/// <param name="Round">The round that made it; 0 for the initial model.</param>
/// <param name="Path">Its path on any seed.</param>
/// <param name="BestBy">By what it is the run's best one, as <c>run.best-by</c> names it; null where it was asked for by its round, or the run keeps none.</param>
/// <param name="Value">Its measure; null as above.</param>
/// <param name="LastRound">The last committed round; null as above.</param>
/// <param name="IsMedian">Whether the measure is the median of what the sites say, each of its own examples: over all of them together it may be another. Null as above.</param>
internal sealed record ModelPlace(
    string RunId, int Round, string Digest, string Path,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? BestBy = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] double? Value = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] int? LastRound = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] bool? IsMedian = null)
{
    /// <summary>The digest of the whole first model, where the run trains only some of its tensors: what is fetched has only these. Null where it trains all.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Whole { get; init; }

    /// <summary>True if the measure is a script's metric, pooled over the sites; else null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? IsPooled { get; init; }

    /// <summary>The last round with an update of the site that asks in it, 0 for none; null where it did not ask for that.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? LastCounted { get; init; }
}

/// <summary>The weights of that digest are in the cluster's store, so that a run can start from them.</summary>
internal sealed record KeptModel(string Digest);
