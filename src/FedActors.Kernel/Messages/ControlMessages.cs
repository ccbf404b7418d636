using System.ComponentModel.DataAnnotations;

namespace FedActors.Core.Protocol;

/// <summary>The closed set of control messages from the aggregator to a client.</summary>
public abstract record ClientMessage
{
    private ClientMessage()
    {
    }

    /// <summary>
    /// Train this; answered by <see cref="AggregatorMessage.TaskAccepted"/> or <see cref="AggregatorMessage.TaskDeclined"/>,
    /// repeated until then.
    /// </summary>
    /// <param name="Model">Digest of the global model to start from.</param>
    /// <param name="Local">Epochs, batch size, learning rate and the rest.</param>
    /// <param name="TimeLeft">How long the round still waits; longer training is in vain.</param>
    /// <param name="Masked">The terms of secure aggregation; null if the update is sent in the clear.</param>
    /// <param name="Terms">What the run promises, for the site's policy; null from older aggregators.</param>
    /// <param name="TrainFor">The site stops training after this time and sends what it has; null for no limit.</param>
    /// <param name="Deferred">Names an earlier training whose kept update is wanted, only with masks; otherwise null.</param>
    /// <param name="IsKept">Whether the site only reports its update as ready, and keeps it for a deferred task.</param>
    /// <param name="LastCounted">
    /// The last committed round that counted an update of this site, 0 for none. Null if sites keep no state that depends on
    /// it, or if answers to updates suffice. Regions whose sums are added always get it, unless a new leader does not know it.
    /// </param>
    public sealed record TrainTask(
        TaskKey Key, Sha256Digest Model, ulong RunSeed, LocalTraining Local, TimeSpan TimeLeft, TimeSpan? TrainFor = null,
        MaskedTask? Masked = null, RunTerms? Terms = null, DeferredUpdate? Deferred = null, bool IsKept = false,
        RoundNumber? LastCounted = null) : ClientMessage
    {
        /// <summary>Lets the node compute the last record's hash; null before the first, and from older aggregators.</summary>
        public RecordLink? After { get; init; }

        /// <summary>What is asked of a region; null for sites.</summary>
        public RegionOrder? Region { get; init; }

        /// <summary>What is asked in a computation, whose query the task names as its model; null for training.</summary>
        public QueryTask? Query { get; init; }

        /// <summary>Whether the update leaves the site masked or encrypted.</summary>
        internal bool HidesUpdate => Masked is not null || Query is { IsMasked: true };

        /// <summary>The task's W3C Trace Context, for nodes that export traces; null if it is not traced.</summary>
        public string? Trace { get; init; }

        /// <summary>
        /// The commit that this task continues from; null if the task does not say. The record's hash is computed from the
        /// task's own model and round, so it belongs to a record that names them.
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

        /// <summary>What may leave beside the update. Measurements have no noise, so a masked or private run gets none.</summary>
        public SiteMetrics MayBeTold =>
            Terms?.Privacy is not null || HidesUpdate || IsKept ? SiteMetrics.Examples | SiteMetrics.Steps
            // With example privacy the trainer reports losses only if the site has enabled that.
            : Local.ExamplePrivacy is not null ? SiteMetrics.Examples | SiteMetrics.Steps | SiteMetrics.TrainLoss
                | SiteMetrics.GlobalLoss | SiteMetrics.GlobalAccuracy
            : SiteMetrics.All;

        /// <summary>
        /// Whether named metrics may leave under the update's masks. They get no noise, so a private run has none.
        /// </summary>
        internal bool MayMaskMetrics =>
            Masked is { NoiseDeviation: null, Setting.MetricSlots: > 0 } && !IsKept && Terms?.Privacy is null
                && Local.ExamplePrivacy is null;

        public RoundNumber TrainedFor => Deferred?.Round ?? Key.Round;

        public Sha256Digest TrainedFrom => Deferred?.Model ?? Model;

        public bool AsksTheSameAs(TrainTask other) =>
            TrainedFor == other.TrainedFor && TrainedFrom == other.TrainedFrom && RunSeed == other.RunSeed && Local == other.Local
            && Region?.Scale == other.Region?.Scale && SumRing == other.SumRing;

        /// <summary>The ring in which a region's sum is masked; null for a site, whose update is the same in any.</summary>
        internal RingEncoding? SumRing => Region is null ? null : Masked?.Setting.Encoding;
    }

    /// <summary>
    /// Begin the next stage of secure aggregation; answered by <see cref="AggregatorMessage.Secured"/>, repeated until then.
    /// </summary>
    public sealed record Secure(TaskKey Key, SecAggAsk Ask) : ClientMessage;

    /// <summary>What became of the update for that task.</summary>
    /// <param name="Outcome">Counted, or why not.</param>
    public sealed record Answer(
        [property: JsonPropertyName("task")] TaskKey Key, UpdateAnswer Outcome, [property: Sentence] string? Detail = null)
        : ClientMessage;

    /// <summary>The round closed without this client: stop training.</summary>
    public sealed record Cancel([property: JsonPropertyName("task")] TaskKey Key) : ClientMessage;

    /// <summary>That round is committed: its update need not be kept any longer.</summary>
    /// <param name="NextModel">
    /// Digest of the model it made, from which the next round starts; null from older aggregators.
    /// </param>
    /// <param name="Record">Hash of the round's record; null as above.</param>
    /// <param name="Previous">Hash of the record before it; null as above.</param>
    public sealed record RoundCommitted(
        RoundNumber Round, Sha256Digest? NextModel = null, Sha256Digest? Record = null,
        Sha256Digest? Previous = null) : ClientMessage;

    /// <summary>
    /// The receipt of a counted update, countersigned; sent once, and its loss costs the site no more than the receipt.
    /// </summary>
    public sealed record Receipted(CountersignedReceipt Receipt) : ClientMessage;

    /// <summary>The run is over: stop whatever is being done for it, nothing will be answered any more.</summary>
    public sealed record RunEnded([property: Sentence] string Reason) : ClientMessage;

    /// <summary>A newer incarnation of this site has joined: this one must stop.</summary>
    public sealed record Superseded([property: Range(1, long.MaxValue)] Incarnation Newer) : ClientMessage;
}

/// <summary>The closed set of control messages from a client to the aggregator.</summary>
public abstract record AggregatorMessage
{
    private AggregatorMessage()
    {
    }

    /// <summary>Sent on joining and as heartbeat, so that a new aggregator knows its members within one interval.</summary>
    /// <param name="Examples">How many examples this site trains on; no update of it may claim more.</param>
    /// <param name="Working">The task at hand, or null: tells the aggregator which members are free for a new one.</param>
    /// <param name="Capabilities">
    /// What the site's machine can do: in the first greeting of each session and where it has changed, else null.
    /// </param>
    public sealed record Hello(long Examples, TaskKey? Working, Capabilities? Capabilities = null) : AggregatorMessage
    {
        /// <summary>What this region's sites are; null for a site.</summary>
        public RegionSize? Region { get; init; }
    }

    /// <summary>The client leaves and abandons its task.</summary>
    public sealed record Goodbye : AggregatorMessage;

    /// <summary>The task has arrived and is being worked on.</summary>
    public sealed record TaskAccepted([property: JsonPropertyName("task")] TaskKey Key) : AggregatorMessage;

    /// <summary>There will be no update for this task.</summary>
    public sealed record TaskDeclined([property: JsonPropertyName("task")] TaskKey Key, [property: Sentence] string Reason)
        : AggregatorMessage;

    /// <summary>An answer in a stage of secure aggregation.</summary>
    public sealed record Secured(TaskKey Key, SecAggReply Reply) : AggregatorMessage;

    /// <summary>
    /// The update's body has been handed over on the data path; answered by <see cref="ClientMessage.Answer"/>, repeated until
    /// then.
    /// </summary>
    public sealed record UpdateReady(TaskKey Key, UpdateNote Note) : AggregatorMessage;
}

/// <summary>Marks a sentence for people: the session protocol cuts it where it is longer than the other side takes.</summary>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class SentenceAttribute : Attribute;
