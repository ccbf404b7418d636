namespace FedActors.Core.Runs;

/// <summary>
/// The scheduling extension point: decides when a round starts and which members take part. <see cref="RunMachine"/> does
/// everything else and calls these methods; only <see cref="StartRound"/> has no default. A schedule must be pure, like the
/// machine.
/// </summary>
internal abstract class Schedule(RunMachine run)
{
    protected RunMachine Run { get; } = run;

    /// <summary>Whether a member stays busy until its update is answered, instead of being free once it has offered it.</summary>
    public virtual bool IsBusyUntilAnswered => false;

    /// <summary>Creates the schedule that the run's options specify.</summary>
    public static Schedule For(RunMachine run) =>
        (run.Options as IScheduleFactory)?.CreateSchedule(run)
        ?? (run.Options.Versions is { } versions ? new BufferedSchedule(run, versions) : new SynchronousSchedule(run));

    /// <summary>
    /// Called when no round is open and the run may continue. Either calls <see cref="RunMachine.Begin"/> or waits.
    /// </summary>
    public abstract void StartRound(Instant now);

    /// <summary>Called when this aggregator resumes a run that another one led up to that record.</summary>
    public virtual void OnTakeOver(Instant now, RoundRecord last, IReadOnlyList<RoundRecord> recent)
    {
    }

    public virtual void OnStarted(Instant now, RunInput.Start start)
    {
    }

    /// <summary>Handles an input that only this schedule knows; returns false for any other.</summary>
    public virtual bool TryHandle(Instant now, RunInput input) => false;

    /// <summary>Handles a member's message about a task that belongs to no round; returns false for any other.</summary>
    public virtual bool TryHandleMessage(RunInput.FromClient input) => false;

    /// <param name="working">The task that the member reports working on.</param>
    /// <param name="isNew">False for the heartbeat of a known member.</param>
    public virtual void OnGreeted(Instant now, ClientId client, Incarnation incarnation, TaskKey? working, bool isNew)
    {
    }

    public virtual void OnMemberLost(ClientId client)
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

    /// <summary>Called after every input, once any ended round has been handled and before the next one may start.</summary>
    public virtual void OnStepEnded(Instant now)
    {
    }

    public virtual void OnCommitted(Instant now, RoundPlan plan, RoundRecord record)
    {
    }

    public virtual void OnFailed(Instant now, RoundMachine failed) => Run.RetryOrFail(failed.Plan.Round, failed.FailureReason);
}

/// <summary>Implemented by options that supply a custom schedule.</summary>
internal interface IScheduleFactory
{
    /// <returns>Null for the synchronous or buffered schedule.</returns>
    Schedule? CreateSchedule(RunMachine run);
}
