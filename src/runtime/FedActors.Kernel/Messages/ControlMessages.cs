using System.ComponentModel.DataAnnotations;

namespace FedActors.Core.Protocol;

/// <summary>The closed set of control messages from the aggregator to a client.</summary>
internal abstract record ClientMessage
{
    private ClientMessage()
    {
    }

    /// <summary>
    /// A training task. It is resent until the client answers with <see cref="AggregatorMessage.TaskAccepted"/> or
    /// <see cref="AggregatorMessage.TaskDeclined"/>.
    /// </summary>
    /// <param name="Model">Digest of the global model to start from.</param>
    /// <param name="Local">The training settings, such as epochs, batch size and learning rate.</param>
    /// <param name="TimeLeft">The time left until the round's deadline.</param>
    /// <param name="Masked">The secure aggregation parameters; null if the update is sent unmasked.</param>
    /// <param name="Terms">
    /// The run's guarantees, which the site checks against its policy; null if the aggregator runs an older release.
    /// </param>
    /// <param name="TrainFor">The site stops training after this time and sends its partial result; null for no limit.</param>
    /// <param name="Deferred">
    /// Identifies a deferred update from an earlier task that the site must now mask and send; otherwise null.
    /// </param>
    /// <param name="IsKept">
    /// Whether the site only reports that its update is ready, and keeps the update until a later task requests it.
    /// </param>
    /// <param name="LastCounted">
    /// The last committed round that included an update from this site, or 0 if there is none. Null if the sites keep no state
    /// that depends on this value, or if the aggregator's replies to updates already provide the information. A region that
    /// sends a sum always receives the value, unless the leader is new and does not know it.
    /// </param>
    public sealed record TrainTask(
        TaskKey Key, Sha256Digest Model, ulong RunSeed, LocalTraining Local, TimeSpan TimeLeft, TimeSpan? TrainFor = null,
        MaskedTask? Masked = null, RunTerms? Terms = null, DeferredUpdate? Deferred = null, bool IsKept = false,
        RoundNumber? LastCounted = null) : ClientMessage
    {
        /// <summary>
        /// The digests from which the node computes the hash of the last committed round's record; null in the first round or
        /// if the aggregator runs an older release.
        /// </summary>
        public RecordLink? After { get; init; }

        /// <summary>The additional parameters for a region; null for a single site.</summary>
        public RegionOrder? Region { get; init; }

        /// <summary>
        /// The query metadata in a federated computation; null for training. If set, <see cref="Model"/> is the digest of the
        /// query.
        /// </summary>
        public QueryTask? Query { get; init; }

        /// <summary>Whether the update leaves the site masked or encrypted.</summary>
        internal bool HidesUpdate => Masked is not null || Query is { IsMasked: true };

        /// <summary>The task's W3C Trace Context, for nodes that export traces; null if the task is not traced.</summary>
        public string? Trace { get; init; }

        /// <summary>
        /// The steps that would keep this site level with the cohort. A site that <see cref="TrainFor"/> stops earlier scales
        /// its update up. Null for no scaling.
        /// </summary>
        public int? StepsExpected { get; init; }

        /// <summary>
        /// Returns the commit message for the preceding round, or null if the task does not identify that round's record. The
        /// record's hash is computed from this task's model and round number, which binds the task to the record.
        /// </summary>
        public RoundCommitted? GoesOnFrom()
        {
            if (After is not { } link || Terms is not { RunId: var run } || Key.Round.Value < 2)
            {
                return null;
            }

            var round = new RoundNumber(Key.Round.Value - 1);
            return new RoundCommitted(round, Model, link.HashOf(run, round, Model), link.Previous);
        }

        /// <summary>
        /// The metrics that the site may send with the update. No noise is added to metrics, so a run with secure aggregation
        /// or client-level privacy receives only the example and step counts.
        /// </summary>
        public SiteMetrics MayBeTold =>
            Terms?.Privacy is not null || HidesUpdate || IsKept ? SiteMetrics.Examples | SiteMetrics.Steps
            // With example-level privacy, the trainer reports losses only if the site has opted in.
            : Local.ExamplePrivacy is not null ? SiteMetrics.Examples | SiteMetrics.Steps | SiteMetrics.TrainLoss
                | SiteMetrics.GlobalLoss | SiteMetrics.GlobalAccuracy
            : SiteMetrics.All;

        /// <summary>
        /// Whether named metrics may be embedded in the masked update. These metrics have no noise added, so a run with
        /// differential privacy does not allow them.
        /// </summary>
        internal bool MayMaskMetrics =>
            Masked is { NoiseDeviation: null, Setting.MetricSlots: > 0 } && !IsKept && Terms?.Privacy is null
                && Local.ExamplePrivacy is null;

        /// <summary>
        /// Whether a site with little memory may train only the later layers. The noise of differential privacy is calibrated
        /// for whole updates, and the masked sum of deferred updates cannot choose its sites by their layers.
        /// </summary>
        internal bool AllowsLaterLayers =>
            Terms?.Privacy is null && Masked?.NoiseDeviation is null && Local.ExamplePrivacy is null && !IsKept
                && Deferred is null;

        public RoundNumber TrainedFor => Deferred?.Round ?? Key.Round;

        public Sha256Digest TrainedFrom => Deferred?.Model ?? Model;

        public bool AsksTheSameAs(TrainTask other) =>
            TrainedFor == other.TrainedFor && TrainedFrom == other.TrainedFrom && RunSeed == other.RunSeed && Local == other.Local
            && Region?.Scale == other.Region?.Scale && SumRing == other.SumRing;

        /// <summary>
        /// The fixed-point encoding in which a region's sum is masked; null for a single site, whose trained update does not
        /// depend on the encoding.
        /// </summary>
        internal RingEncoding? SumRing => Region is null ? null : Masked?.Setting.Encoding;
    }

    /// <summary>
    /// Starts the next stage of secure aggregation. It is resent until the client answers with
    /// <see cref="AggregatorMessage.Secured"/>.
    /// </summary>
    public sealed record Secure(TaskKey Key, SecAggAsk Ask) : ClientMessage;

    /// <summary>The aggregator's answer to an update.</summary>
    /// <param name="Outcome">Whether the update was counted, or why it was not.</param>
    public sealed record Answer(
        [property: JsonPropertyName("task")] TaskKey Key, UpdateAnswer Outcome, [property: Sentence] string? Detail = null)
        : ClientMessage;

    /// <summary>The round closed without this client, which should stop training.</summary>
    public sealed record Cancel([property: JsonPropertyName("task")] TaskKey Key) : ClientMessage;

    /// <summary>The round is committed, so the client can delete its update.</summary>
    /// <param name="NextModel">
    /// The digest of the resulting model, from which the next round starts; null if the aggregator runs an older release.
    /// </param>
    /// <param name="Record">The hash of the round's record; null if the aggregator runs an older release.</param>
    /// <param name="Previous">The hash of the previous record; null if the aggregator runs an older release.</param>
    public sealed record RoundCommitted(
        RoundNumber Round, Sha256Digest? NextModel = null, Sha256Digest? Record = null,
        Sha256Digest? Previous = null) : ClientMessage;

    /// <summary>
    /// The countersigned receipt of a counted update. The message is sent only once. If it is lost, the only consequence is
    /// that the site has no receipt.
    /// </summary>
    public sealed record Receipted(CountersignedReceipt Receipt) : ClientMessage;

    /// <summary>
    /// The run has ended. The client should stop all work for the run, because the aggregator will not answer further messages.
    /// </summary>
    public sealed record RunEnded([property: Sentence] string Reason) : ClientMessage;

    /// <summary>A newer incarnation of this site has joined, so the receiving process must stop.</summary>
    public sealed record Superseded([property: Range(1, long.MaxValue)] Incarnation Newer) : ClientMessage;
}

/// <summary>The closed set of control messages from a client to the aggregator.</summary>
internal abstract record AggregatorMessage
{
    private AggregatorMessage()
    {
    }

    /// <summary>
    /// Sent on joining and as a heartbeat, so that a new aggregator discovers all members within one heartbeat interval.
    /// </summary>
    /// <param name="Examples">
    /// The site's number of training examples. The example count in the site's updates must not exceed this number.
    /// </param>
    /// <param name="Working">The client's current task, or null if the client is idle.</param>
    /// <param name="Capabilities">
    /// The site's hardware. Sent in the first heartbeat of each session and after a change; otherwise null.
    /// </param>
    public sealed record Hello(long Examples, TaskKey? Working, Capabilities? Capabilities = null) : AggregatorMessage
    {
        /// <summary>The number of sites in a region and their weights; null for a single site.</summary>
        public RegionSize? Region { get; init; }

        /// <summary>Whether the client is downloading a model or uploading an update.</summary>
        [System.ComponentModel.DefaultValue(false)]
        public bool IsTransferring { get; init; }
    }

    /// <summary>The client is leaving the run and abandoning its task.</summary>
    public sealed record Goodbye : AggregatorMessage;

    /// <summary>The client has received the task and is working on it.</summary>
    public sealed record TaskAccepted([property: JsonPropertyName("task")] TaskKey Key) : AggregatorMessage;

    /// <summary>The client has declined this task and will not deliver an update for it.</summary>
    public sealed record TaskDeclined([property: JsonPropertyName("task")] TaskKey Key, [property: Sentence] string Reason)
        : AggregatorMessage
    {
        /// <summary>Whether the site has reached its limit on unmasking for this round or model.</summary>
        [System.ComponentModel.DefaultValue(false)]
        public bool IsSpent { get; init; }

        /// <summary>The encoded sums of this round that the site would unmask again; null if there are none.</summary>
        [MaxLength(2 * OpenedSum.BytesMax)]
        public byte[]? OpenedSums { get; init; }

        /// <summary>Whether the site has too little memory to train, so that it will decline every task that trains.</summary>
        [System.ComponentModel.DefaultValue(false)]
        public bool LacksMemory { get; init; }

        /// <summary>Whether the site's code has had no examples for this task. It may have some for the next.</summary>
        [System.ComponentModel.DefaultValue(false)]
        public bool LacksExamples { get; init; }

        /// <summary>How often the limit on values must grow 16-fold for the site to mask its update; otherwise 0.</summary>
        [System.ComponentModel.DefaultValue(0), Range(0, 64)]
        public int Excess { get; init; }
    }

    /// <summary>The client's reply in a stage of secure aggregation.</summary>
    public sealed record Secured(TaskKey Key, SecAggReply Reply) : AggregatorMessage;

    /// <summary>
    /// The update body has been uploaded. This message is resent until the aggregator replies with
    /// <see cref="ClientMessage.Answer"/>.
    /// </summary>
    public sealed record UpdateReady(TaskKey Key, UpdateNote Note) : AggregatorMessage;
}

/// <summary>
/// Marks a field as human-readable text. The session protocol truncates such text to the maximum length that the peer accepts.
/// </summary>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class SentenceAttribute : Attribute;
