namespace FedActors.Core.Rounds;

/// <summary>Everything a run's machines ask of their host; performed in order.</summary>
public abstract record RoundEffect
{
    private protected RoundEffect()
    {
    }

    /// <summary>Send a control message; it may be lost.</summary>
    public sealed record Send(ClientId Client, Incarnation Incarnation, ClientMessage Message) : RoundEffect;

    /// <summary>Tell every member.</summary>
    public sealed record SendToAll(ClientMessage Message) : RoundEffect;

    /// <summary>Start an empty sum for this attempt; the sum of any earlier attempt is thrown away.</summary>
    /// <param name="Centres">How many updates each slot's masked body is the sum of, where some are regions; else null.</param>
    public sealed record OpenSum(
        RoundNumber Round, int Attempt, FixedPointScale Scale, RoundPrivacy? Privacy = null, MaskedTask? Masked = null,
        IReadOnlyList<int>? Centres = null) : RoundEffect
    {
        internal QueryTask? Query { get; private init; }

        internal static OpenSum For(RoundPlan plan) => new(
            plan.Round, plan.Attempt, plan.Scale, plan.Privacy, plan.Masked,
            plan.Masked is not null && plan.Slots.Any(slot => slot.Region is not null)
                ? [.. plan.Slots.Select(slot => slot.Region?.Centres ?? 1)] : null)
        {
            Query = plan.Query,
        };
    }

    /// <summary>Check the update and add it; answered by <see cref="RoundInput.Folded"/>.</summary>
    public sealed record Fold(FoldOrder Order) : RoundEffect;

    /// <summary>The body will not be needed (any more).</summary>
    public sealed record DropBody(ClientId Client, Sha256Digest Body) : RoundEffect;

    /// <summary>Whatever that client has put down will not be needed: it is no member any more.</summary>
    public sealed record DropBodies(ClientId Client) : RoundEffect;

    /// <summary>
    /// Make, store and measure the next model; answered by <see cref="RoundInput.Closed"/> or
    /// <see cref="RoundInput.CloseFailed"/>.
    /// </summary>
    public sealed record Close(RoundPlan Plan) : RoundEffect;

    /// <summary>
    /// Keep the receipts, then append the record to the journal; answered by <see cref="RoundInput.Committed"/>.
    /// </summary>
    /// <param name="Receipts">The receipts whose root it has; null for none.</param>
    public sealed record Commit(RoundRecord Record, RoundReceipts? Receipts = null) : RoundEffect;

    /// <summary>Set the named timer, replacing one of the same name; it comes back as <see cref="RunInput.TimerDue"/>.</summary>
    public sealed record SetTimer(RunTimer Timer, TimeSpan Due) : RoundEffect;

    /// <summary>Cancel the named timer; one that is not set is no error.</summary>
    public sealed record CancelTimer(RunTimer Timer) : RoundEffect;

    /// <summary>Something a person or a log wants to know.</summary>
    public sealed record Report(RunEvent Event) : RoundEffect;

    /// <summary>The run is over; nothing more will happen.</summary>
    public sealed record StopRun(RunEnd End) : RoundEffect;

    /// <summary>An effect of the sum protocol, which performs it itself. The round and its executor only pass it on.</summary>
    public abstract record SumStep : RoundEffect
    {
        /// <summary>The round, if the step uses a store, so that a failure is reported as the store's; else null.</summary>
        internal virtual RoundNumber? StoreRound => null;
    }

    /// <summary>
    /// Look at a client's answer in a stage of secure aggregation; answered by <see cref="RoundInput.ReplyTaken"/>.
    /// </summary>
    public sealed record TakeReply(RoundPlan Plan, int Slot, SecAggReply Reply) : SumStep;

    /// <summary>End a stage of secure aggregation; answered by <see cref="RoundInput.StageEnded"/>.</summary>
    public sealed record EndStage(RoundPlan Plan, SecAggStage Stage) : SumStep;

    /// <summary>
    /// Write into the privacy ledger that noise is about to be drawn; answered by <see cref="RoundInput.Charged"/>.
    /// </summary>
    public sealed record Charge(RoundPlan Plan, Epoch Epoch) : SumStep
    {
        internal override RoundNumber? StoreRound => Plan.Round;
    }

    /// <summary>
    /// Find out from the journal whether this aggregator may still commit; answered by <see cref="RoundInput.LeadConfirmed"/>.
    /// </summary>
    public sealed record ConfirmLead(RoundNumber Round, Epoch Epoch) : SumStep
    {
        internal override RoundNumber? StoreRound => Round;
    }

    /// <summary>A schedule's message for the run's aggregation, which gets it at once, on the actor's turn.</summary>
    internal abstract record Notice : RoundEffect;

    /// <summary>A schedule's work for the run's aggregation, which does it in order with folds and commits.</summary>
    internal abstract record Job : RoundEffect
    {
        /// <summary>The input that answers the job if it could not be done.</summary>
        /// <param name="mayPass">Whether the cause is temporary.</param>
        public abstract RoundInput Failed(string reason, bool mayPass);
    }
}
