namespace FedActors.Core.Runs;

/// <summary>
/// The scheduling extension point, which decides when a round starts and which members take part. <see cref="RunMachine"/>
/// calls these methods and does everything else. Only <see cref="StartRound"/> must be overridden. Like the state machine, a
/// schedule must have no side effects.
/// </summary>
internal abstract class Schedule(RunMachine run)
{
    protected RunMachine Run { get; } = run;

    /// <summary>
    /// Whether a member stays busy until its update is answered. If false, the member is free as soon as it has offered the
    /// update.
    /// </summary>
    public virtual bool IsBusyUntilAnswered => false;

    /// <summary>Whether the remaining rounds only score the model, so that a shift would come too late after them.</summary>
    public virtual bool IsAboutToEnd => false;

    /// <summary>Creates the schedule that the run's options specify.</summary>
    public static Schedule For(RunMachine run) =>
        (run.Options as IScheduleFactory)?.CreateSchedule(run)
        ?? (run.Options.Versions is { } versions ? new BufferedSchedule(run, versions) : new SynchronousSchedule(run));

    /// <summary>
    /// Called when no round is open and the run may continue. Either calls <see cref="RunMachine.Begin"/> or waits.
    /// </summary>
    public abstract void StartRound(Instant now);

    /// <summary>
    /// Called when this aggregator takes over a run from another aggregator and resumes after the given record.
    /// </summary>
    public virtual void OnTakeOver(Instant now, RoundRecord last, IReadOnlyList<RoundRecord> recent)
    {
    }

    public virtual void OnStarted(Instant now, RunInput.Start start)
    {
    }

    /// <summary>Handles an input that is specific to this schedule. Returns false for any other input.</summary>
    public virtual bool TryHandle(Instant now, RunInput input) => false;

    /// <summary>
    /// Handles a member's message about a task that is not part of any round. Returns false for any other message.
    /// </summary>
    public virtual bool TryHandleMessage(RunInput.FromClient input) => false;

    /// <param name="working">The task that the member reports working on.</param>
    /// <param name="isNew">True if the member has just joined; false for the heartbeat of a known member.</param>
    public virtual void OnGreeted(Instant now, ClientId client, Incarnation incarnation, TaskKey? working, bool isNew)
    {
    }

    public virtual void OnMemberLost(ClientId client)
    {
    }

    /// <summary>Called after an operator has changed the deadline.</summary>
    public virtual void OnDeadlineChanged(Instant now)
    {
    }

    /// <summary>Moves the schedule's own time limits after a standstill of the seed node.</summary>
    public virtual void OnPostponed(TimeSpan delay)
    {
    }

    /// <summary>Called after the open round has processed its deadline.</summary>
    public virtual void OnDeadline()
    {
    }

    /// <summary>Called after every input while a round accepts updates. The schedule may invite more members.</summary>
    public virtual void OnCollecting(Instant now, RoundMachine round)
    {
    }

    /// <summary>
    /// Called after every input. At that point, any round that ended has been handled, and the next round has not started yet.
    /// </summary>
    public virtual void OnStepEnded(Instant now)
    {
    }

    public virtual void OnCommitted(Instant now, RoundPlan plan, RoundRecord record)
    {
    }

    /// <summary>Whether a retry can succeed although these members will decline it. If not, the run fails at once.</summary>
    public virtual bool CanDoWithout(IReadOnlySet<ClientId> unwilling) => true;

    public virtual void OnFailed(Instant now, RoundMachine failed) => Run.RetryOrFail(failed.Plan.Round, failed.FailureReason);
}

/// <summary>Implemented by run options that supply a custom round schedule.</summary>
internal interface IScheduleFactory
{
    /// <returns>The custom schedule, or null to use the built-in synchronous or buffered schedule.</returns>
    Schedule? CreateSchedule(RunMachine run);
}
