namespace FedActors.Core.Rounds;

/// <summary>What a run tells its observers: progress displays, logs, reports. Losing one changes nothing.</summary>
public abstract record RunEvent
{
    private RunEvent()
    {
    }

    /// <summary>A member joined or returned.</summary>
    public sealed record MemberJoined(ClientId Client, Incarnation Incarnation, int Members) : RunEvent;

    /// <summary>A member has said what its machine can do.</summary>
    /// <param name="Flaw">Why the claims are not kept, or null.</param>
    public sealed record MemberDescribed(ClientId Client, Incarnation Incarnation, Capabilities Capabilities, string? Flaw) : RunEvent;

    /// <summary>A member is not selected, because its machine cannot do the tasks.</summary>
    /// <param name="Reason">What it lacks, as a sentence.</param>
    public sealed record MemberUnfit(ClientId Client, Incarnation Incarnation, string Reason) : RunEvent;

    /// <summary>A member announces no examples, and is not asked until it does.</summary>
    /// <param name="Reason">What that means, as a clause; null where it has examples again.</param>
    public sealed record MemberEmpty(ClientId Client, string? Reason) : RunEvent;

    /// <summary>A member left or was lost.</summary>
    public sealed record MemberLeft(ClientId Client, Incarnation Incarnation, int Members, string Reason) : RunEvent;

    /// <summary>The run waits for members.</summary>
    public sealed record WaitingForMembers(int Members, int Needed) : RunEvent
    {
        /// <summary>The sites that a computation waits for; null if any site would do.</summary>
        public IReadOnlyList<ClientId>? Missing { get; init; }
    }

    /// <summary>A region waits for the run above.</summary>
    /// <param name="Round">The round whose sum it has handed up; null where it has not been asked for one yet.</param>
    public sealed record WaitingForAbove(RoundNumber? Round) : RunEvent;

    /// <summary>An attempt at a round started.</summary>
    public sealed record RoundStarted(RoundPlan Plan) : RunEvent;

    /// <summary>
    /// Further clients were asked after an attempt had started: where versions take the place of rounds, as they become free.
    /// </summary>
    /// <param name="FirstSlot">The first of them; they are the last ones of the plan.</param>
    public sealed record ClientsInvited(RoundPlan Plan, int FirstSlot) : RunEvent;

    /// <summary>
    /// A client was asked to train for a version whose updates are masked later, when as many as make a version are done.
    /// </summary>
    public sealed record ClientAsked(TaskKey Key, ClientId Client) : RunEvent;

    /// <summary>A slot ended one way or another.</summary>
    public sealed record SlotEnded(TaskKey Key, ClientId Client, SlotOutcome Outcome, string? Detail) : RunEvent
    {
        /// <summary>
        /// What the client found of the model that its round started from; null where it does not say, and where updates are
        /// masked.
        /// </summary>
        public SiteScore? Score { get; init; }
    }

    /// <summary>The client of a slot that had dropped out is back in time: the slot is open again.</summary>
    public sealed record SlotReopened(TaskKey Key, ClientId Client) : RunEvent;

    /// <summary>A round is durable.</summary>
    public sealed record RoundCommitted(RoundRecord Record) : RunEvent;

    /// <summary>An attempt failed.</summary>
    public sealed record RoundFailed(RoundNumber Round, int Attempt, string Reason) : RunEvent;

    /// <summary>The store took no record, or no model; it is asked again until it does.</summary>
    public sealed record JournalTrouble(RoundNumber Round, string Reason) : RunEvent;

    /// <summary>No further round starts until the run is resumed; an open one is finished first.</summary>
    public sealed record Paused : RunEvent;

    /// <summary>Rounds start again.</summary>
    public sealed record Resumed : RunEvent;

    /// <summary>An update came after its round had closed.</summary>
    public sealed record UpdateLate(TaskKey Key, ClientId Client, bool Counted) : RunEvent;
}
