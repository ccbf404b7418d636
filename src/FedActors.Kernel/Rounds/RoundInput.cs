namespace FedActors.Core.Rounds;

/// <summary>Everything that can happen to one attempt at a round.</summary>
public abstract record RoundInput
{
    private protected RoundInput()
    {
    }

    /// <summary>Further clients are asked: in a run with versions instead of rounds, whoever is free is.</summary>
    public sealed record Invited(IReadOnlyList<PlannedSlot> Slots) : RoundInput;

    /// <summary>Nobody is at work and nobody can be asked, so that the buffer of a version will not become any fuller.</summary>
    public sealed record NobodyLeft : RoundInput;

    /// <summary>A client acknowledged its task.</summary>
    public sealed record Accepted(TaskKey Key, ClientId Client, Incarnation Incarnation) : RoundInput;

    /// <summary>A client will not deliver.</summary>
    public sealed record Declined(TaskKey Key, ClientId Client, Incarnation Incarnation, string Reason) : RoundInput;

    /// <summary>A client's update has been handed over on the data path.</summary>
    public sealed record UpdateReady(TaskKey Key, ClientId Client, Incarnation Incarnation, UpdateNote Note) : RoundInput;

    /// <summary>A straggler's update from an earlier round is to be counted here, at a discounted weight.</summary>
    /// <param name="Incarnation">The incarnation that offered it.</param>
    /// <param name="WasCounted">Whether an attempt that failed had counted it already.</param>
    public sealed record CarriedUpdate(
        TaskKey Key, ClientId Client, Incarnation Incarnation, UpdateNote Note, bool WasCounted = false) : RoundInput;

    /// <summary>A member greeted.</summary>
    /// <param name="Examples">How many examples it announces now.</param>
    /// <param name="IsBack">Whether it had been away: restarted, lost, or without a session.</param>
    public sealed record Greeted(ClientId Client, Incarnation Incarnation, long Examples, TaskKey? Working, bool IsBack)
        : RoundInput;

    /// <summary>A member left or fell silent.</summary>
    public sealed record MemberLost(ClientId Client, Incarnation Incarnation) : RoundInput;

    /// <summary>It is time to send the task again to those who have not acknowledged it.</summary>
    public sealed record ResendDue : RoundInput;

    /// <summary>The round's deadline has come.</summary>
    public sealed record DeadlineDue : RoundInput;

    /// <summary>An update was checked and, if it passed, added to the sum.</summary>
    public sealed record Folded(FoldOrder Order, AdmissionResult Answer) : RoundInput;

    /// <summary>The next model is made, stored and measured.</summary>
    public sealed record Closed(CloseResult Result) : RoundInput;

    /// <summary>The next model could not be made or stored.</summary>
    /// <param name="Reason">A sentence saying why.</param>
    /// <param name="MayPass">
    /// Whether it was a failure of the store, such as a full disk: the close is asked for again until that has passed.
    /// </param>
    public sealed record CloseFailed(string Reason, bool MayPass = false) : RoundInput
    {
        /// <summary>The message of the cause, if that lies in the data; else null.</summary>
        internal string? InputError { get; init; }
    }

    /// <summary>The journal answered.</summary>
    /// <param name="Outcome">Whether the record is in it.</param>
    /// <param name="Receipts">The round's receipts, countersigned; null if there are none or it is not committed.</param>
    public sealed record Committed(CommitOutcome Outcome, IReadOnlyList<CountersignedReceipt>? Receipts = null) : RoundInput;

    /// <summary>The journal's answer was unknown; it is time to ask again.</summary>
    public sealed record AskAgain : RoundInput;

    /// <summary>The model that the run above has given to this region is in its store.</summary>
    /// <param name="Trouble">Why it is not, as a sentence; null if it is.</param>
    public sealed record ModelTaken(Sha256Digest Model, string? Trouble) : RoundInput;

    /// <summary>An input for the round's ending, if its schedule has set one. The round only passes it on.</summary>
    public abstract record ForEnding : RoundInput;

    /// <summary>The region's sum is with the run above, unless the store did not take what the round was.</summary>
    /// <param name="Outcome">Whether it is durable.</param>
    public sealed record HandedUp(CommitOutcome Outcome) : ForEnding;

    /// <summary>The parent run has moved on: this is what became of the region's round.</summary>
    public sealed record NextGiven(Sha256Digest Model) : ForEnding;

    /// <summary>Give the attempt up.</summary>
    public sealed record Abandon(string Reason) : RoundInput;

    /// <summary>An input for the sum protocol. The round only passes it on.</summary>
    public abstract record ForSum : RoundInput;

    /// <summary>A client answered in a stage of secure aggregation.</summary>
    public sealed record Replied(TaskKey Key, ClientId Client, Incarnation Incarnation, SecAggReply Reply) : ForSum;

    /// <summary>A client's answer was looked at.</summary>
    /// <param name="Refusal">Which rule it broke, as a sentence; null if none.</param>
    /// <param name="IsEnough">Whether the stage, one of the last two, can end with what has come.</param>
    public sealed record ReplyTaken(RoundNumber Round, int Attempt, int Slot, SecAggStage Stage, string? Refusal, bool IsEnough)
        : ForSum;

    /// <summary>A stage of secure aggregation has ended.</summary>
    /// <param name="Refusal">Why the attempt cannot go on, as a sentence; null if it can.</param>
    /// <param name="Asks">What each slot is asked in the next stage.</param>
    public sealed record StageEnded(
        RoundNumber Round, int Attempt, SecAggStage Stage, string? Refusal,
        IReadOnlyList<(int Slot, SecAggAsk Ask)> Asks) : ForSum;

    /// <summary>The present stage of secure aggregation has taken long enough.</summary>
    public sealed record StageDue : ForSum;

    /// <summary>The privacy ledger answered.</summary>
    /// <param name="Outcome">Whether the entry is durable.</param>
    /// <param name="Standing">The budget after it.</param>
    public sealed record Charged(CommitOutcome Outcome, PrivacyDraw Draw, PrivacyStanding Standing) : ForSum;

    /// <summary>The journal said whether this aggregator may commit.</summary>
    /// <param name="Outcome">What it would answer to an append, if that were the next round's.</param>
    public sealed record LeadConfirmed(CommitOutcome Outcome) : ForSum;
}
