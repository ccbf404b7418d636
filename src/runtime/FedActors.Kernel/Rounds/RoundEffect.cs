namespace FedActors.Core.Rounds;

/// <summary>An action that a run's state machines request from their host. Effects are performed in order.</summary>
internal abstract record RoundEffect
{
    private protected RoundEffect()
    {
    }

    /// <summary>Send a control message; it may be lost.</summary>
    public sealed record Send(ClientId Client, Incarnation Incarnation, ClientMessage Message) : RoundEffect;

    /// <summary>Send a control message to every member.</summary>
    public sealed record SendToAll(ClientMessage Message) : RoundEffect;

    /// <summary>Start an empty sum for this attempt, discarding the sum of any earlier attempt.</summary>
    /// <param name="Centres">
    /// For each slot, the number of site updates that its masked body combines. Null unless some slots are regions.
    /// </param>
    public sealed record OpenSum(
        RoundNumber Round, int Attempt, FixedPointScale Scale, RoundPrivacy? Privacy = null, MaskedTask? Masked = null,
        IReadOnlyList<int>? Centres = null) : RoundEffect
    {
        internal QueryTask? Query { get; private init; }

        /// <summary>Whether the limit on values has grown, and no region's sum depends on the scale's unit.</summary>
        internal bool SplitsLargeValues { get; private init; }

        internal static OpenSum For(RoundPlan plan) => new(
            plan.Round, plan.Attempt, plan.Scale, plan.Privacy, plan.Masked,
            plan.Masked is not null && plan.HasRegion
                ? [.. plan.Slots.Select(slot => slot.Region?.Centres ?? 1)] : null)
        {
            Query = plan.Query,
            SplitsLargeValues = plan.HasRaisedLimit && !plan.HasRegion,
        };
    }

    /// <summary>Validate the update and add it to the sum; answered by <see cref="RoundInput.Folded"/>.</summary>
    public sealed record Fold(FoldOrder Order) : RoundEffect;

    /// <summary>Delete an update body that is no longer needed.</summary>
    public sealed record DropBody(ClientId Client, Sha256Digest Body) : RoundEffect;

    /// <summary>Delete all update bodies of a client that is no longer a member.</summary>
    public sealed record DropBodies(ClientId Client) : RoundEffect;

    /// <summary>
    /// Compute, store and evaluate the next model; answered by <see cref="RoundInput.Closed"/> or
    /// <see cref="RoundInput.CloseFailed"/>.
    /// </summary>
    public sealed record Close(RoundPlan Plan) : RoundEffect;

    /// <summary>
    /// Store the receipts, then append the record to the journal; answered by <see cref="RoundInput.Committed"/>.
    /// </summary>
    /// <param name="Receipts">The receipts covered by the record; null if there are none.</param>
    public sealed record Commit(RoundRecord Record, RoundReceipts? Receipts = null) : RoundEffect;

    /// <summary>
    /// Start the timer, replacing a pending timer of the same kind; it fires as <see cref="RunInput.TimerDue"/>.
    /// </summary>
    public sealed record SetTimer(RunTimer Timer, TimeSpan Due) : RoundEffect;

    /// <summary>Cancel the timer, if it is pending.</summary>
    public sealed record CancelTimer(RunTimer Timer) : RoundEffect;

    /// <summary>Publish an event to the run's observers.</summary>
    public sealed record Report(RunEvent Event) : RoundEffect;

    /// <summary>The run has ended. This is the last effect.</summary>
    public sealed record StopRun(RunEnd End) : RoundEffect;

    /// <summary>
    /// An effect that the secure aggregation or privacy protocol performs. The round's state machine and executor only forward
    /// the effect.
    /// </summary>
    public abstract record SumStep : RoundEffect
    {
        /// <summary>
        /// The round number to use when reporting a store failure in this step; null if the step does not access a store.
        /// </summary>
        internal virtual RoundNumber? StoreRound => null;
    }

    /// <summary>
    /// Validate a client's reply in a stage of secure aggregation; answered by <see cref="RoundInput.ReplyTaken"/>.
    /// </summary>
    public sealed record TakeReply(RoundPlan Plan, int Slot, SecAggReply Reply) : SumStep;

    /// <summary>End a stage of secure aggregation; answered by <see cref="RoundInput.StageEnded"/>.</summary>
    public sealed record EndStage(RoundPlan Plan, SecAggStage Stage) : SumStep;

    /// <summary>
    /// Record in the privacy ledger that noise is about to be drawn; answered by <see cref="RoundInput.Charged"/>.
    /// </summary>
    public sealed record Charge(RoundPlan Plan, Epoch Epoch) : SumStep
    {
        internal override RoundNumber? StoreRound => Plan.Round;
    }

    /// <summary>
    /// Check with the journal that this aggregator is still the leader; answered by <see cref="RoundInput.LeadConfirmed"/>.
    /// </summary>
    public sealed record ConfirmLead(RoundNumber Round, Epoch Epoch) : SumStep
    {
        internal override RoundNumber? StoreRound => Round;
    }

    /// <summary>
    /// A notification from the run's schedule to its aggregation component, delivered immediately on the actor's thread.
    /// </summary>
    internal abstract record Notice : RoundEffect;

    /// <summary>
    /// Work that the run's schedule requests from its aggregation component. Jobs run in FIFO order, in the same queue as the
    /// work of adding updates and committing rounds.
    /// </summary>
    internal abstract record Job : RoundEffect
    {
        /// <summary>Creates the input that reports the job's failure.</summary>
        /// <param name="mayPass">Whether the cause of the failure is temporary.</param>
        public abstract RoundInput Failed(string reason, bool mayPass);
    }
}
