using FedActors.Actors;

namespace FedActors.Seed.Scheduling;

/// <summary>Follows a parent federation's runs for one leadership term, and leads each of them in this region.</summary>
internal delegate Task FollowParent(Leader leader, RunAbove above);

/// <summary>
/// The address of one term's <see cref="LeaderActor"/>, and the state that its successor inherits if the actor system restarts.
/// </summary>
internal sealed class Leader : IRunKeeper
{
    private static readonly TimeSpan SweepAfter = TimeSpan.FromMinutes(1), CloseMax = TimeSpan.FromSeconds(5);

    private readonly WorkPool _worker = new(1);
    private volatile Alarm? _storeTrouble;

    /// <param name="ownTask">The model and strategy of the run in the seed node's settings, if it trains one.</param>
    public Leader(LeaderTerm term, LaneFactory lanes, SeedTask? ownTask, StopRequest stop)
    {
        SeedServices seed = term.Seed;
        (Term, DefaultLane, Stop) = (term, lanes.Default, stop);
        Inbox = new RunInbox<LeaderInput>(
            ActorLimits.ForLifecycle(Fail, TimeProvider.System), seed.Tree.Aggregators, "_leader", LeaderActor.Wrap);
        Scheduler = seed.Tree.StartScheduler(
            new RunScheduler(seed.Options.Limits.RunsMax), seed.Options.WaitClock ?? seed.Clock,
            effect => Inbox.Tell(new LeaderWork.Perform(effect)), Fail);
        Offered = new OfferedRuns(term, lanes, input => Scheduler.Tell(input));
        Runs = new LoadedRuns(this, new RunPlanner(term, ownTask, lanes.Default.Log));
    }

    public LeaderTerm Term { get; }

    public Lane DefaultLane { get; }

    public StopRequest Stop { get; }

    public RunInbox<LeaderInput> Inbox { get; }

    public RunInbox<LifecycleInput> Scheduler { get; }

    public LeaderBacklog Backlog { get; } = new();

    public LoadedRuns Runs { get; }

    public OfferedRuns Offered { get; }

    public IEnumerable<Alarm> Alarms => ((Alarm?[])[_storeTrouble, Runs.ChangedFile]).OfType<Alarm>();

    /// <returns>A task that completes when the term is over and its runs have no pending store operations.</returns>
    public async Task RunAsync()
    {
        LeaderActor.Start(this);
        Task sweeping = SweepAsync();
        await Task.Delay(Timeout.InfiniteTimeSpan, Term.Over).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Inbox.StopAsync(CloseMax);
        await RunOnWorker(() => Task.CompletedTask);
        await Task.WhenAll([Scheduler.StopAsync(CloseMax), sweeping, .. Term.Runs.Select(run => run.DrainAsync())])
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        _worker.Dispose();
    }

    public void PollNow() => Inbox.Tell(new LeaderWork.Poll());

    public Task<bool> ResumeAsync(string run, string by) => ChangeAsync(run, record => Runs.Resume(record, by));

    public Task<bool> DeleteAsync(string run, string by) => ChangeAsync(run, record => Runs.Delete(record, by));

    public Task EndWaitAsync(string run, string by)
    {
        Scheduler.Tell(new LifecycleInput.WaitEnded(run, by));
        return AwaitCloseAsync(run);
    }

    /// <summary>Leads a run of a region's parent, which replaces the region's earlier runs.</summary>
    /// <returns>The run, once it is closed; null if it could not be offered.</returns>
    public Task<OpenRun?> LeadAsync(PlannedRun plan)
    {
        var run = new LoadedRun(plan);
        Inbox.Tell(new LeaderWork.Adopt(run));
        return run.Closed.Task.WaitAsync(Term.Over);
    }

    /// <summary>Starts work unless the term is over. The task never faults, and returns the work's exception.</summary>
    public async Task<Exception?> RunOnWorker(Func<Task> work)
    {
        try
        {
            WorkOutcome<Task> started = await _worker.RunAsync(
                () => Term.Over.IsCancellationRequested ? Task.FromCanceled(Term.Over) : work());
            await started.Result;
            return null;
        }
        catch (Exception error)
        {
            return error;
        }
    }

    /// <param name="reason">Why the store rejects work; null when it accepts work again.</param>
    public void ShowStoreTrouble(string? reason)
    {
        Alarm? alarm = reason is null ? null : new Alarm.RecordTrouble(reason);
        if (alarm is not null && _storeTrouble is null)
        {
            DefaultLane.Log.Event(LogLevel.Warning, alarm.Event, alarm.Cause, ("reason", reason));
        }

        _storeTrouble = alarm;
    }

    /// <summary>Changes the record of an ended run, which may still be scoring its model or releasing its sites.</summary>
    private async Task<bool> ChangeAsync(string run, Func<RunRecord, bool> apply)
    {
        await AwaitCloseAsync(run);
        var change = new LeaderWork.Change(run, apply);
        Inbox.Tell(change);
        try
        {
            return await change.Reply.Task.WaitAsync(Term.Over);
        }
        catch (OperationCanceledException)
        {
            throw new IOException("this seed node is no longer the leader.");
        }
    }

    private Task<Task> AwaitCloseAsync(string run) =>
        Task.WhenAny(Runs.Find(run)?.Closed.Task ?? Task.CompletedTask, Task.Delay(CloseMax, Term.Over));

    private async Task SweepAsync()
    {
        await Task.Delay(SweepAfter, Term.Over);
        if (Term.Seed.Store.EarlierRuns.HasMark)
        {
            Term.Seed.Store.Sweep(Term.Seed.Self, Term.Epoch, Term.Seed.Options.ModelsKept);
        }
    }

    private void Fail(Exception error)
    {
        if (Term.Over.IsCancellationRequested)
        {
            return;
        }

        string reason = HostFailure.MessageOf(error);
        DefaultLane.Log.Event(LogLevel.Error, "aggregator-failed", $"cannot lead the runs in epoch {Term.Epoch}: {reason}",
            ("epoch", Term.Epoch.Value), ("reason", reason));
        Term.Seed.Resign(Term.Epoch, reason);
    }
}
