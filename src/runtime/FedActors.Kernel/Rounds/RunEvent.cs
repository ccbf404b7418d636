namespace FedActors.Core.Rounds;

/// <summary>
/// An event for a run's observers, such as progress displays, logs and reports. Losing an event does not affect the run.
/// </summary>
internal abstract record RunEvent
{
    private RunEvent()
    {
    }

    /// <summary>A member joined or returned.</summary>
    public sealed record MemberJoined(ClientId Client, Incarnation Incarnation, int Members) : RunEvent;

    /// <summary>A member reported its hardware capabilities.</summary>
    /// <param name="Flaw">The reason why the reported values are invalid, or null.</param>
    public sealed record MemberDescribed(ClientId Client, Incarnation Incarnation, Capabilities Capabilities, string? Flaw) : RunEvent;

    /// <summary>A member is excluded from selection because its machine cannot run the tasks.</summary>
    /// <param name="Reason">A description of what the member lacks.</param>
    public sealed record MemberUnfit(ClientId Client, Incarnation Incarnation, string Reason) : RunEvent;

    /// <summary>A member reported that it has no examples. It is not selected until it reports at least one.</summary>
    /// <param name="Reason">The reason why the member is not selected; null if the member has examples again.</param>
    public sealed record MemberEmpty(ClientId Client, string? Reason) : RunEvent;

    /// <summary>A member left or was lost.</summary>
    public sealed record MemberLeft(ClientId Client, Incarnation Incarnation, int Members, string Reason) : RunEvent
    {
        internal Departure Departure { get; init; }

        /// <summary>When its session ended, if the run has waited for it to reconnect; otherwise null.</summary>
        internal Instant? AwaySince { get; init; }
    }

    /// <summary>A member has fallen silent, and keeps its task for at most the given time.</summary>
    internal sealed record MemberSilent(ClientId Client, TimeSpan Patience) : RunEvent
    {
        /// <summary>Whether the run has not begun, so that the member has only its place to keep.</summary>
        public bool IsBeforeRounds { get; init; }
    }

    /// <summary>A silent member was heard again in time.</summary>
    internal sealed record MemberHeard(ClientId Client, TimeSpan Silence) : RunEvent;

    /// <summary>A member that missed a deadline has given its first sign of life since.</summary>
    /// <param name="WasQuiet">Whether its heartbeats had stopped in between.</param>
    internal sealed record MemberAlive(ClientId Client, bool WasQuiet) : RunEvent;

    /// <summary>The next round has enough members, and waits for the app's server.</summary>
    internal sealed record InstructionAwaited(InstructionRequest Request) : RunEvent;

    /// <summary>The run is waiting for more members.</summary>
    public sealed record WaitingForMembers(int Members, int Needed) : RunEvent
    {
        /// <summary>The sites that a computation is waiting for; null if the run does not need specific sites.</summary>
        public IReadOnlyList<ClientId>? Missing { get; init; }

        /// <summary>The sites that have had their turn, if the run waits for the next shift; otherwise null.</summary>
        internal IReadOnlyList<ClientId>? Served { get; init; }
    }

    /// <summary>A region is waiting for its parent run.</summary>
    /// <param name="Round">
    /// The round for which the region has sent its sum; null if the region has not received a task yet.
    /// </param>
    public sealed record WaitingForAbove(RoundNumber? Round) : RunEvent;

    /// <summary>An attempt at a round started.</summary>
    public sealed record RoundStarted(RoundPlan Plan) : RunEvent;

    /// <summary>
    /// More clients were invited after the round had started. An asynchronous run invites clients as they become free.
    /// </summary>
    /// <param name="FirstSlot">The slot of the first new client. The new clients occupy the last slots of the plan.</param>
    public sealed record ClientsInvited(RoundPlan Plan, int FirstSlot) : RunEvent;

    /// <summary>
    /// A client was asked to train in an asynchronous run with secure aggregation. The update is masked later, once enough
    /// clients have finished.
    /// </summary>
    public sealed record ClientAsked(TaskKey Key, ClientId Client) : RunEvent;

    /// <summary>A selected client's task has reached its final outcome.</summary>
    public sealed record SlotEnded(TaskKey Key, ClientId Client, SlotOutcome Outcome, string? Detail) : RunEvent
    {
        /// <summary>
        /// The client's score for the round's starting model; null if the client reported no score or updates are masked.
        /// </summary>
        public SiteScore? Score { get; init; }

        internal TaskFacts Task { get; init; }
    }

    /// <summary>A client that had dropped out returned in time, so its slot is open again.</summary>
    public sealed record SlotReopened(TaskKey Key, ClientId Client) : RunEvent;

    /// <summary>A round has been committed to the journal.</summary>
    public sealed record RoundCommitted(RoundRecord Record) : RunEvent;

    /// <summary>An attempt failed.</summary>
    public sealed record RoundFailed(RoundNumber Round, int Attempt, string Reason) : RunEvent
    {
        /// <summary>The first deliberate refusal of the round's task by a site; null if there was none.</summary>
        internal TaskRefusal? Refusal { get; init; }

        /// <summary>Whether the sum wrapped, so that the same sites repeat it at once. Nobody is at fault.</summary>
        internal bool HasWrapped { get; init; }
    }

    /// <summary>The store failed to write a record or a model. The write is retried until it succeeds.</summary>
    public sealed record JournalTrouble(RoundNumber Round, string Reason) : RunEvent;

    /// <summary>The run is paused. An open round is finished, but no further round starts until the run is resumed.</summary>
    public sealed record Paused : RunEvent;

    /// <summary>The run was resumed after a pause.</summary>
    public sealed record Resumed : RunEvent;

    /// <summary>An update arrived after its round had closed.</summary>
    public sealed record UpdateLate(TaskKey Key, ClientId Client, bool Counted) : RunEvent
    {
        internal int Steps { get; init; }

        internal MemoryLimit? Limit { get; init; }
    }

    /// <summary>A user's selection has chosen too few of the available sites for a round. It will be asked again.</summary>
    internal sealed record SelectionTooSmall(string Selection, int Chosen, int Available) : RunEvent
    {
        public string Describe() =>
            $"the run waits, because {Selection} selects {Chosen} of {Available} sites, which is too few for a round.";
    }

    /// <summary>Automatic pacing has been waiting unusually long for these sites, and will do so until the given time.</summary>
    internal sealed record Held(IReadOnlyList<ClientId> Sites, Instant Until) : RunEvent;

    /// <summary>The seed node's process did not run for a while. No site is at fault.</summary>
    internal sealed record StoodStill(Standstill Standstill) : RunEvent;

    /// <summary>A standstill, or the wait for the nodes after it, has moved the open tasks and their time limits.</summary>
    /// <param name="Plan">The open round with its new times; null between rounds.</param>
    internal sealed record Postponed(TimeSpan Delay, RoundPlan? Plan) : RunEvent;

    /// <summary>A site has answered a further query of a round that has its sum.</summary>
    internal sealed record FollowUpAnswered(RoundPlan Plan, ClientId Client, TimeSpan Took) : RunEvent;
}

/// <summary>What a round observed of a task.</summary>
/// <param name="Steps">The steps that the site reported; 0 if it reported none.</param>
/// <param name="TrainUntil">When the site had to stop training; null for no limit.</param>
/// <param name="WasTransferring">Whether most of the site's heartbeats were sent during a transfer.</param>
/// <param name="MayArrive">Whether a straggler's update can still count in a later round.</param>
internal readonly record struct TaskFacts(int Steps, Instant? TrainUntil, bool WasTransferring, bool MayArrive)
{
    /// <summary>Whether nothing suggests that a site without an update has stopped working.</summary>
    public bool SeemsAlive { get; init; }

    /// <summary>Whether the task was unfinished only because of other sites, or because its attempt was abandoned.</summary>
    public bool IsCalledOff { get; init; }

    /// <inheritdoc cref="UpdateNote.Limit"/>
    public MemoryLimit? Limit { get; init; }

    /// <inheritdoc cref="AggregatorMessage.TaskDeclined.LacksMemory"/>
    public bool LacksMemory { get; init; }

    /// <inheritdoc cref="AggregatorMessage.TaskDeclined.LacksExamples"/>
    public bool LacksExamples { get; init; }
}
