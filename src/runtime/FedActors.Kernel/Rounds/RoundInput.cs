namespace FedActors.Core.Rounds;

/// <summary>An input to one attempt at a round.</summary>
internal abstract record RoundInput
{
    private protected RoundInput()
    {
    }

    /// <summary>More clients have been invited to the round. An asynchronous run invites clients as they become free.</summary>
    public sealed record Invited(IReadOnlyList<PlannedSlot> Slots) : RoundInput;

    /// <summary>No client is working or available, so no more updates can arrive for this model version.</summary>
    public sealed record NobodyLeft : RoundInput;

    /// <summary>A client acknowledged its task.</summary>
    public sealed record Accepted(TaskKey Key, ClientId Client, Incarnation Incarnation) : RoundInput;

    /// <summary>A client declined its task.</summary>
    public sealed record Declined(TaskKey Key, ClientId Client, Incarnation Incarnation, string Reason) : RoundInput
    {
        /// <inheritdoc cref="AggregatorMessage.TaskDeclined.LacksMemory"/>
        internal bool LacksMemory { get; init; }

        /// <inheritdoc cref="AggregatorMessage.TaskDeclined.LacksExamples"/>
        internal bool LacksExamples { get; init; }

        /// <inheritdoc cref="AggregatorMessage.TaskDeclined.Excess"/>
        internal int Excess { get; init; }
    }

    /// <summary>A client has uploaded its update body.</summary>
    public sealed record UpdateReady(TaskKey Key, ClientId Client, Incarnation Incarnation, UpdateNote Note) : RoundInput;

    /// <summary>A straggler's update from an earlier round should be counted in this round, at a discounted weight.</summary>
    /// <param name="Incarnation">The incarnation of the client that offered the update.</param>
    /// <param name="WasCounted">Whether the update was already counted in an attempt that later failed.</param>
    public sealed record CarriedUpdate(
        TaskKey Key, ClientId Client, Incarnation Incarnation, UpdateNote Note, bool WasCounted = false) : RoundInput;

    /// <summary>A member sent a heartbeat.</summary>
    /// <param name="Examples">The number of examples that the member currently reports.</param>
    /// <param name="IsBack">Whether the member is returning after a restart, a failure or a lost session.</param>
    public sealed record Greeted(ClientId Client, Incarnation Incarnation, long Examples, TaskKey? Working, bool IsBack)
        : RoundInput
    {
        internal bool IsTransferring { get; init; }
    }

    /// <summary>These slots must stop training and send the work that they have done.</summary>
    internal sealed record TrainingDue(IReadOnlyList<int> Slots) : RoundInput;

    /// <summary>A member left or timed out.</summary>
    public sealed record MemberLost(ClientId Client, Incarnation Incarnation) : RoundInput;

    /// <summary>Resend the task to the clients that have not acknowledged it.</summary>
    public sealed record ResendDue : RoundInput;

    /// <summary>The round's deadline has passed.</summary>
    public sealed record DeadlineDue : RoundInput;

    /// <summary>An update has been validated, and either added to the sum or refused.</summary>
    public sealed record Folded(FoldOrder Order, AdmissionResult Answer) : RoundInput;

    /// <summary>The next model has been computed, stored and evaluated.</summary>
    public sealed record Closed(CloseResult Result) : RoundInput;

    /// <summary>The next model could not be computed or stored.</summary>
    /// <param name="Reason">A description of the failure.</param>
    /// <param name="MayPass">
    /// Whether the cause is a temporary store failure, such as a full disk. Closing the round is then retried until it
    /// succeeds.
    /// </param>
    public sealed record CloseFailed(string Reason, bool MayPass = false) : RoundInput
    {
        /// <summary>The error message, if the input data caused the failure; otherwise null.</summary>
        internal string? InputError { get; init; }

        /// <summary>Whether the cause is a <see cref="SumWrappedException"/>.</summary>
        internal bool HasWrapped { get; init; }

        /// <summary>Whether the cause is a <see cref="StrategyFailedException"/>, which ends the run.</summary>
        internal bool IsFinal { get; init; }
    }

    /// <summary>The result of appending the round's record to the journal.</summary>
    /// <param name="Outcome">Whether the record was stored.</param>
    /// <param name="Receipts">The round's countersigned receipts; null if there are none or the round was not committed.</param>
    public sealed record Committed(CommitOutcome Outcome, IReadOnlyList<CountersignedReceipt>? Receipts = null) : RoundInput;

    /// <summary>Retry a store operation whose outcome was unknown.</summary>
    public sealed record AskAgain : RoundInput;

    /// <summary>An attempt to save the parent run's model in the region's store has finished.</summary>
    /// <param name="Trouble">The reason why the model could not be saved; null on success.</param>
    public sealed record ModelTaken(Sha256Digest Model, string? Trouble) : RoundInput;

    /// <summary>
    /// An input for the round's <c>IRoundEnding</c>, if the schedule has set one. The round's state machine only forwards the
    /// input.
    /// </summary>
    public abstract record ForEnding : RoundInput;

    /// <summary>
    /// The result of storing a region's closed round. If the write succeeded, the region's sum has been sent to the parent run.
    /// </summary>
    /// <param name="Outcome">Whether the closed round is durable.</param>
    public sealed record HandedUp(CommitOutcome Outcome) : ForEnding;

    /// <summary>The parent run has produced its next model, which also becomes the result of the region's round.</summary>
    public sealed record NextGiven(Sha256Digest Model) : ForEnding;

    /// <summary>Abandon the attempt.</summary>
    public sealed record Abandon(string Reason) : RoundInput;

    /// <summary>An input for the protocol that sums the updates. The round's state machine only forwards the input.</summary>
    public abstract record ForSum : RoundInput;

    /// <summary>A client replied in a stage of secure aggregation.</summary>
    public sealed record Replied(TaskKey Key, ClientId Client, Incarnation Incarnation, SecAggReply Reply) : ForSum;

    /// <summary>A client's reply has been validated.</summary>
    /// <param name="Refusal">The rule that the reply violated; null if it is valid.</param>
    /// <param name="IsEnough">Whether enough replies have arrived to end the signing or revealing stage.</param>
    public sealed record ReplyTaken(RoundNumber Round, int Attempt, int Slot, SecAggStage Stage, string? Refusal, bool IsEnough)
        : ForSum;

    /// <summary>A stage of secure aggregation has ended.</summary>
    /// <param name="Refusal">The reason why the attempt cannot continue; null if it can.</param>
    /// <param name="Asks">The request to send to each slot in the next stage.</param>
    public sealed record StageEnded(
        RoundNumber Round, int Attempt, SecAggStage Stage, string? Refusal,
        IReadOnlyList<(int Slot, SecAggAsk Ask)> Asks) : ForSum;

    /// <summary>The current stage of secure aggregation has timed out.</summary>
    public sealed record StageDue : ForSum;

    /// <summary>The result of writing a charge to the privacy ledger.</summary>
    /// <param name="Outcome">Whether the entry is durable.</param>
    /// <param name="Standing">The state of the privacy budget after the charge.</param>
    public sealed record Charged(CommitOutcome Outcome, PrivacyDraw Draw, PrivacyStanding Standing) : ForSum;

    /// <summary>The journal reported whether this aggregator is still the leader.</summary>
    /// <param name="Outcome">The result that the journal would return if the next round's record were appended now.</param>
    public sealed record LeadConfirmed(CommitOutcome Outcome) : ForSum;
}
