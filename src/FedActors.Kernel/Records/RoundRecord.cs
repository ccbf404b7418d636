namespace FedActors.Core.Rounds;

/// <summary>
/// A committed round: everything needed to check it, in one record, chained to the one before by SHA-256. It is written to the
/// journal in one fenced append; a round without a record has not happened.
/// </summary>
public sealed record RoundRecord
{
    /// <summary>The format of new records.</summary>
    public const int FormatLast = 2;

    /// <summary>
    /// How its hash is made: with 1 of its JSON alone, with 2 of its <see cref="Link"/>, the round and the next model.
    /// </summary>
    public int Format { get; init; } = FormatLast;

    /// <summary>The run's name.</summary>
    [JsonPropertyName("run")]
    public required string RunId { get; init; }

    /// <summary>The round, counted from 1 without gaps.</summary>
    public required RoundNumber Round { get; init; }

    /// <summary>Which attempt succeeded.</summary>
    public required int Attempt { get; init; }

    /// <summary>The epoch of the aggregator that committed it.</summary>
    public required Epoch Epoch { get; init; }

    /// <summary>When the attempt started.</summary>
    public required Instant StartedAt { get; init; }

    /// <summary>When its next model was ready.</summary>
    public required Instant ClosedAt { get; init; }

    /// <summary>SHA-256 of the run's effective configuration.</summary>
    public required Sha256Digest Configuration { get; init; }

    /// <summary>The aggregation strategy's name, and after it that of a robust rule.</summary>
    public required string Strategy { get; init; }

    /// <summary>The exact sum's scale: an update value x of weight w counts as round(x w 2^exponent).</summary>
    public required int ScaleExponent { get; init; }

    /// <summary>Digest of the model the round started from.</summary>
    public required Sha256Digest Model { get; init; }

    /// <summary>Digest of the model the round produced.</summary>
    public required Sha256Digest NextModel { get; init; }

    /// <summary>
    /// Digest of what the strategy's server keeps for the next round, such as momentum; null where it keeps nothing.
    /// </summary>
    public Sha256Digest? ServerVectors { get; init; }

    /// <summary>SHA-256 of the ring sum.</summary>
    [JsonPropertyName("sum")]
    public required Sha256Digest SumDigest { get; init; }

    /// <summary>The cohort by slot.</summary>
    public required IReadOnlyList<ClientId> Cohort { get; init; }

    /// <summary>The accepted updates: carried ones first by round, then by slot.</summary>
    public required IReadOnlyList<AcceptedUpdate> Accepted { get; init; }

    /// <summary>Slots that were still at work when the round closed.</summary>
    public required IReadOnlyList<int> Stragglers { get; init; }

    /// <summary>Slots whose client was lost, left or declined.</summary>
    public required IReadOnlyList<int> Dropouts { get; init; }

    /// <summary>Slots whose update failed admission.</summary>
    public required IReadOnlyList<int> Refused { get; init; }

    /// <summary>Slots that were asked to do less than the others, ascending.</summary>
    [JsonIgnore]
    public IReadOnlyList<SizedSlot> Sized { get; init; } = [];

    /// <summary>Where all were asked the same there is nothing to say, as before slots could differ.</summary>
    [JsonInclude, JsonPropertyName("sized")]
    internal IReadOnlyList<SizedSlot>? SizedOrNone { get => Sized.Count > 0 ? Sized : null; init => Sized = value ?? []; }

    /// <summary>What the round cost the population's privacy; null where none was promised.</summary>
    public PrivacyCharge? Privacy { get; init; }

    /// <summary>Root over the receipts of the accepted updates, in their order; null where none came with one.</summary>
    public Sha256Digest? ReceiptsRoot { get; init; }

    /// <summary>What was measured.</summary>
    public required RoundMetrics Metrics { get; init; }

    /// <summary>The best model up to this round, this one's among them; null where the run keeps none.</summary>
    public BestModel? Best { get; init; }

    /// <summary>The hash of the record before; for round 1 the hash of nothing: 64 zeros.</summary>
    public required Sha256Digest Previous { get; init; }

    /// <summary>Of how many centres the accepted updates are, where some are the sums of regions; else null.</summary>
    public int? CentresBehind =>
        Accepted.Any(update => update.Centres is not null) ? Accepted.Sum(update => update.Centres ?? 1) : null;

    /// <summary>What a node needs to compute the hash; null where the hash is that of the JSON.</summary>
    public RecordLink? Link => Format == 1 ? null : OwnLink;

    /// <summary>The hash by which the next record names this one.</summary>
    public Sha256Digest Hash => HashOf(OwnLink);

    /// <summary>
    /// The JSON of a large cohort takes milliseconds to write, and journal, machine and nodes all ask for its hash.
    /// </summary>
    private RecordLink OwnLink =>
        _link.Of(this) ?? _link.Keep(this, new RecordLink(Previous, Sha256Digest.Of(RoundRecordJson.Write(this))));

    private Cached<RecordLink> _link;

    /// <summary>Its canonical JSON, for a journal; the hash is then known without writing it again.</summary>
    public byte[] ToJson()
    {
        byte[] json = RoundRecordJson.Write(this);
        _link.Keep(this, new RecordLink(Previous, Sha256Digest.Of(json)));
        return json;
    }

    /// <summary>The hash of this record, whose canonical JSON is at hand.</summary>
    public Sha256Digest HashOf(ReadOnlySpan<byte> json) => HashOf(new RecordLink(Previous, Sha256Digest.Of(json)));

    private Sha256Digest HashOf(RecordLink link) => Format == 1 ? link.Body : link.HashOf(RunId, Round, NextModel);
}
