namespace FedActors.Core.Rounds;

/// <summary>An input to a run's state machine.</summary>
internal abstract record RunInput
{
    private protected RunInput()
    {
    }

    /// <summary>Start the run, or resume it after the journal's last record.</summary>
    /// <param name="Epoch">This aggregator's fencing token.</param>
    /// <param name="Model">Digest of the model to start from: the initial one, or the last committed one.</param>
    /// <param name="Last">The last committed record, or null for a new run.</param>
    /// <param name="Began">
    /// The start time of the first committed round, from which the time budget is measured; null for a new run.
    /// </param>
    /// <param name="Wish">The run's current desired state.</param>
    /// <param name="Privacy">The state of the population's privacy budget; null if the run has no client-level privacy.</param>
    /// <param name="Recent">
    /// The records of the recent rounds for which late updates may still be counted; null if late updates are refused.
    /// </param>
    /// <param name="Known">
    /// The sites' participation history from the committed rounds; null for a new run or if the history is not needed.
    /// </param>
    public sealed record Start(
        Epoch Epoch, Sha256Digest Model, RoundRecord? Last, Instant? Began = null, RunWish Wish = RunWish.Run, PrivacyStanding? Privacy = null,
        IReadOnlyList<RoundRecord>? Recent = null, ParticipationBook? Known = null) : RunInput
    {
        /// <summary>
        /// The last round that was closed and stored before its next model was known, by this or an earlier aggregator; null if
        /// there is none.
        /// </summary>
        internal ClosedRound? Closed { get; init; }

        /// <summary>The query for the next round of a computation; null for training.</summary>
        internal QueryTask? Query { get; init; }
    }

    /// <summary>A control message from a client, with the client's authenticated identity.</summary>
    public sealed record FromClient(ClientId Client, Incarnation Incarnation, AggregatorMessage Message) : RunInput;

    /// <summary>A site's answer to a follow-up query. The values are empty if it wants the query as a task.</summary>
    internal sealed record FollowUpAnswer(
        ClientId Client, Incarnation Incarnation, TaskKey Key, int Number, ReadOnlyMemory<byte> Values) : RunInput;

    /// <summary>A member's session has ended. The member may reconnect.</summary>
    public sealed record SessionLost(ClientId Client, Incarnation Incarnation) : RunInput
    {
        internal SessionEnd End { get; init; }

        /// <summary>How long the member takes to connect; zero if it has not said.</summary>
        internal TimeSpan ConnectTime { get; init; }
    }

    /// <summary>A member's download or upload has advanced, while its heartbeats may be queued behind it.</summary>
    internal sealed record Transferring(ClientId Client, Incarnation Incarnation) : RunInput;

    /// <summary>
    /// Registers all members with numbers 0 to count - 1 in one step. Simulations use this input instead of sending up to a
    /// million heartbeats.
    /// </summary>
    public sealed record Population(int Count, Func<ClientId, long> ExamplesOf) : RunInput
    {
        /// <summary>Returns what a member's first heartbeat would report, or null.</summary>
        internal Func<ClientId, Capabilities?>? CapabilitiesOf { get; init; }

        /// <summary>Whether a site's device is on. <see cref="Switched"/> reports the later changes.</summary>
        internal Func<ClientId, bool> IsUp { get; init; } = _ => true;
    }

    /// <summary>Devices of the <see cref="Population"/> have been switched on or off, in this order.</summary>
    internal sealed record Switched(Population Fleet, IReadOnlyList<(ClientId Client, bool IsUp)> Changes) : RunInput;

    /// <summary>The process did not run for a while. This comes before the inputs that were queued meanwhile.</summary>
    internal sealed record StoodStill(Standstill Standstill) : RunInput;

    /// <summary>A timer has fired.</summary>
    public sealed record TimerDue(RunTimer Timer) : RunInput;

    /// <summary>A work item for the open round has completed.</summary>
    public sealed record ForRound(RoundInput Input) : RunInput;

    /// <summary>An operator changed the run's desired state.</summary>
    public sealed record SetWish(RunWish Wish) : RunInput;

    /// <summary>
    /// An operator has changed the quorum or the pacing. A round that is already open keeps its quorum.
    /// </summary>
    /// <param name="TurnsMax">The number of sites for whose turn the run may wait; null if that is not limited.</param>
    internal sealed record Steer(Steering Change, int? TurnsMax = null) : RunInput;

    /// <summary>The app's server has decided on the next round. It may repeat this.</summary>
    internal sealed record Instruct(RoundInstruction Instruction) : RunInput;

    /// <summary>
    /// Another aggregator has taken over. Stop without notifying the clients, so that their work for the open round remains
    /// usable.
    /// </summary>
    public sealed record StepDown(string Reason) : RunInput;

    /// <summary>Stop the run. An open round is abandoned, and committed rounds are kept.</summary>
    public sealed record StopRequested(string Reason) : RunInput;

    /// <summary>The run has waited for too long. It ends like a stopped run, but with a partial result.</summary>
    internal sealed record WaitExpired(string Detail) : RunInput;
}
