namespace FedActors.Core.Rounds;

/// <summary>
/// A committed round, with everything needed to audit it, chained to the previous record by SHA-256. The record is written to
/// the journal in one fenced append. A round without a record has no effect.
/// </summary>
internal sealed record RoundRecord
{
    /// <summary>The format version of newly written records.</summary>
    public const int FormatLast = 2;

    /// <summary>
    /// The record's format version. In format 1, the record's hash is computed from the JSON alone. In format 2, it is computed
    /// from <see cref="Link"/>, the round number and the next model's digest.
    /// </summary>
    public int Format { get; init; } = FormatLast;

    /// <summary>The run's name.</summary>
    [JsonPropertyName("run")]
    public required string RunId { get; init; }

    /// <summary>The round number, starting at 1 without gaps.</summary>
    public required RoundNumber Round { get; init; }

    /// <summary>The number of the attempt that succeeded.</summary>
    public required int Attempt { get; init; }

    /// <summary>The epoch of the aggregator that committed the round.</summary>
    public required Epoch Epoch { get; init; }

    /// <summary>When the attempt started.</summary>
    public required Instant StartedAt { get; init; }

    /// <summary>The time at which the round's resulting model was ready.</summary>
    public required Instant ClosedAt { get; init; }

    /// <summary>The SHA-256 digest of the run's effective configuration.</summary>
    public required Sha256Digest Configuration { get; init; }

    /// <summary>The name of the aggregation strategy, followed by the name of the robust aggregation rule, if any.</summary>
    public required string Strategy { get; init; }

    /// <summary>
    /// The fixed-point scale of the sum: an update value x with weight w contributes round(x * w * 2^exponent).
    /// </summary>
    public required int ScaleExponent { get; init; }

    /// <summary>Digest of the model the round started from.</summary>
    public required Sha256Digest Model { get; init; }

    /// <summary>Digest of the model the round produced.</summary>
    public required Sha256Digest NextModel { get; init; }

    /// <summary>The digest of the strategy's server state for the next round, such as momentum; null if there is none.</summary>
    public Sha256Digest? ServerVectors { get; init; }

    /// <summary>The SHA-256 digest of the round's exact integer sum.</summary>
    [JsonPropertyName("sum")]
    public required Sha256Digest SumDigest { get; init; }

    /// <summary>The selected clients, in slot order.</summary>
    public required IReadOnlyList<ClientId> Cohort { get; init; }

    /// <summary>
    /// The accepted updates, ordered by round and then by slot, so late updates from earlier rounds come first.
    /// </summary>
    public required IReadOnlyList<AcceptedUpdate> Accepted { get; init; }

    /// <summary>The slots of the clients that were still training or uploading when the round closed.</summary>
    public required IReadOnlyList<int> Stragglers { get; init; }

    /// <summary>The slots of the clients that were lost, left the run or declined the task.</summary>
    public required IReadOnlyList<int> Dropouts { get; init; }

    /// <summary>The slots of the clients whose updates failed validation.</summary>
    public required IReadOnlyList<int> Refused { get; init; }

    /// <summary>
    /// The slots of the clients that were given less training work than the rest of the cohort, in ascending order.
    /// </summary>
    [JsonIgnore]
    public IReadOnlyList<SizedSlot> Sized { get; init; } = [];

    /// <summary>
    /// The serialised form of the list of slots with reduced training work. The list is omitted if it is empty, which keeps the
    /// JSON compatible with older records.
    /// </summary>
    [JsonInclude, JsonPropertyName("sized")]
    internal IReadOnlyList<SizedSlot>? SizedOrNone { get => Sized.Count > 0 ? Sized : null; init => Sized = value ?? []; }

    [JsonInclude]
    internal RoundPacing? Pacing { get; init; }

    [JsonInclude]
    internal TrainingControl? Control { get; init; }

    [JsonInclude]
    internal RoundEncoding? Encoding { get; init; }

    /// <summary>The words that the run's schema has gained up to and including this round; null if there are none.</summary>
    [JsonInclude]
    internal IReadOnlyList<AddedWord>? Added { get; init; }

    /// <summary>In a round that grows the model, the sites that load their rows for the next round; otherwise null.</summary>
    [JsonInclude]
    internal IReadOnlyList<ClientId>? Awaited { get; init; }

    /// <summary>Null unless the run is a computation whose sites may change.</summary>
    [JsonInclude]
    internal RoundAttendance? Attendance { get; init; }

    /// <summary>
    /// Whether this round has no sum, and only changes a computation's cohort. <see cref="Cohort"/> then lists those who left.
    /// </summary>
    internal bool IsRegrouping => Attendance is not null && Accepted.Count == 0;

    /// <summary>Whether this round has no updates, and only widens the model for new classes or categories.</summary>
    internal bool IsGrowth => Added is [.., var latest] && latest.Round == Round.Value;

    /// <summary>The number of accepted updates that answer the task of an earlier round or attempt.</summary>
    internal int Carried => Accepted.Count(update => update.Key.Round != Round || update.Key.Attempt != Attempt);

    /// <summary>The round's privacy cost; null if the run has no client-level privacy.</summary>
    public PrivacyCharge? Privacy { get; init; }

    /// <summary>The Merkle root of the accepted updates' receipts, in record order; null if there are none.</summary>
    public Sha256Digest? ReceiptsRoot { get; init; }

    /// <summary>The round's metrics.</summary>
    public required RoundMetrics Metrics { get; init; }

    /// <summary>The best model up to and including this round; null if the run does not track one.</summary>
    public BestModel? Best { get; init; }

    /// <summary>The hash of the previous record; 64 zeros for round 1.</summary>
    public required Sha256Digest Previous { get; init; }

    /// <summary>
    /// The number of sites that contributed to the accepted updates, if some updates are sums from regions; otherwise null.
    /// </summary>
    public int? CentresBehind =>
        Accepted.Any(update => update.Centres is not null) ? Accepted.Sum(update => update.Centres ?? 1) : null;

    /// <summary>
    /// The digests that a node needs to compute the record's hash; null in format 1, in which the hash is the digest of the
    /// JSON.
    /// </summary>
    public RecordLink? Link => Format == 1 ? null : OwnLink;

    /// <summary>This record's hash, which the next record stores to form the hash chain.</summary>
    public Sha256Digest Hash => HashOf(OwnLink);

    /// <summary>
    /// The digests are cached, because serialising a record with a large cohort takes milliseconds, and the journal, the state
    /// machine and the nodes all need the record's hash.
    /// </summary>
    private RecordLink OwnLink =>
        _link.Of(this) ?? _link.Keep(this, new RecordLink(Previous, Sha256Digest.Of(RoundRecordJson.Write(this))));

    private Cached<RecordLink> _link;

    /// <summary>Null unless training continues from an earlier model instead of this round's step.</summary>
    [JsonIgnore]
    internal ModelReturn? Return => Control?.Return?.Round == Round.Value ? Control.Return : null;

    /// <summary>Whether the next model's last layer was fitted to the sites' class sums.</summary>
    [JsonIgnore]
    internal bool HasFittedLayer => Control?.LastLayer?.Last?.Round == Round.Value;

    /// <summary>
    /// Returns the models that the run may still export: the best one first, and then the other finalists. What a fit of the last
    /// layer needs follows, because its sums are stored like models.
    /// </summary>
    internal Sha256Digest[] ListFinalists()
    {
        IReadOnlyList<Finalist> finalists = Best is null ? [] : Control?.Evidence?.Finalists ?? [];
        LayerFit? fit = Control?.LastLayer?.Last;
        Sha256Digest?[] kept =
        [
            Best?.Model, .. finalists.Select(finalist => finalist.Model),
            Control?.LastLayer?.Series?.Sums, fit?.Series.Sums, fit?.Trained ?? fit?.Model,
        ];
        return [.. kept.OfType<Sha256Digest>().Distinct()];
    }

    /// <summary>Returns the canonical JSON for the journal, and caches the record's hash.</summary>
    public byte[] ToJson()
    {
        byte[] json = RoundRecordJson.Write(this);
        _link.Keep(this, new RecordLink(Previous, Sha256Digest.Of(json)));
        return json;
    }

    /// <summary>Computes this record's hash from its already serialised canonical JSON.</summary>
    public Sha256Digest HashOf(ReadOnlySpan<byte> json) => HashOf(new RecordLink(Previous, Sha256Digest.Of(json)));

    private Sha256Digest HashOf(RecordLink link) => Format == 1 ? link.Body : link.HashOf(RunId, Round, NextModel);
}
