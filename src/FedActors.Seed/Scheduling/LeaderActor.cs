using Akka.Actor;
using FedActors.Actors;

namespace FedActors.Seed.Scheduling;

/// <summary>
/// Owns the runs of one leadership term, at <c>/user/aggregator/_leader</c>. <see cref="SchedulerActor"/> decides, and this actor
/// performs its effects. The store is synchronous, so all work runs on one worker, in order, and its end returns as a message.
/// </summary>
internal sealed class LeaderActor(Leader leader) : ExecutorActor<LeaderInput>(leader.Inbox)
{
    private const int NextPoll = 0, NextRetry = 1;

    // Operators can also send commands to standby seed nodes, which only write them to the store.
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    public static void Start(Leader leader)
    {
        // An actor system can be slow to start, so the first work does not wait for the actor.
        leader.Backlog.Add(new LeaderWork.Load());
        StartNextWork(leader);
        leader.Term.Seed.Tree.Aggregators.Add(leader.Inbox, () => new LeaderActor(leader));
    }

    protected override void Take(LeaderInput input)
    {
        switch (input)
        {
            case LeaderWork work: leader.Backlog.Add(work); break;
            case LeaderInput.WorkEnded { Error: null }: OnWorkDone(); break;
            case LeaderInput.WorkEnded { Error: IOException trouble }: OnStoreTrouble(trouble); break;
            case LeaderInput.RetryDue: leader.Backlog.Retry(); break;

            // Runs handle their own failures, so any other error means that this seed node cannot lead.
            case LeaderInput.WorkEnded failed: Stop(failed.Error); break;
        }

        StartNextWork(leader);
    }

    private void OnWorkDone()
    {
        leader.ShowStoreTrouble(null);
        if (leader.Backlog.Complete() is LeaderWork.Poll or LeaderWork.Load)
        {
            Host.StartTimer(NextPoll, PollInterval, new LeaderWork.Poll());
        }
    }

    private void OnStoreTrouble(IOException trouble)
    {
        leader.ShowStoreTrouble(trouble.Message);
        leader.Backlog.Postpone();
        Host.StartTimer(NextRetry, PollInterval, new LeaderInput.RetryDue());
    }

    private static void StartNextWork(Leader leader)
    {
        if (leader.Backlog.TakeNext() is { } work)
        {
            leader.RunOnWorker(() => PerformAsync(leader, work)).PipeTo(
                leader.Inbox, success: error => Wrap(new LeaderInput.WorkEnded(error)));
        }
    }

    /// <summary>Runs on the worker. No other work starts until the task has completed.</summary>
    private static async Task PerformAsync(Leader leader, LeaderWork work)
    {
        switch (work)
        {
            case LeaderWork.Load: await leader.Runs.LoadAsync(); break;
            case LeaderWork.Admit: leader.Runs.Admit(); break;
            case LeaderWork.Poll: await leader.Runs.PollAsync(); break;
            case LeaderWork.Perform perform: Perform(leader, perform.Effect); break;
            case LeaderWork.FinishStep step: leader.Scheduler.Tell(step.Run.Finish(step.Result)); break;
            case LeaderWork.Archive archive: leader.Runs.Archive(archive.Run); break;
            case LeaderWork.Adopt adopt: leader.Runs.Adopt(adopt.Run); break;
            case LeaderWork.Change change: leader.Runs.Change(change); break;
        }
    }

    private static void Perform(Leader leader, LifecycleEffect effect)
    {
        (LoadedRuns runs, OfferedRuns offered) = (leader.Runs, leader.Offered);
        switch (effect)
        {
            case LifecycleEffect.Store store: offered.Store(runs[store.Record.Name], store.Record); break;
            case LifecycleEffect.Open open: offered.Open(runs[open.Record.Name]); break;
            case LifecycleEffect.Steer steer: offered.Steer(runs[steer.Run], steer); break;
            case LifecycleEffect.BeginStep begin: BeginStep(leader, runs[begin.Run], begin.Step); break;
            case LifecycleEffect.Interrupt interrupt: runs[interrupt.Run].Open?.Interrupt(); break;
            case LifecycleEffect.Announce announce: offered.Announce(runs[announce.Record.Name]); break;
            case LifecycleEffect.Close close when runs[close.Record.Name] is var run:
                _ = offered.ReleaseAsync(run).ContinueWith(
                    _ => leader.Inbox.Tell(new LeaderWork.Archive(run)), TaskScheduler.Default);
                break;
        }
    }

    /// <summary>Starts a step of the run's kind, such as <see cref="TrainStep"/>. Its result returns as a message.</summary>
    private static void BeginStep(Leader leader, LoadedRun loaded, RunStep step)
    {
        if (loaded.Open is not { } run)
        {
            var failed = LifecycleState.Ended.Of(RunEndReason.Failed, loaded.Failure);
            leader.Scheduler.Tell(new LifecycleInput.StepEnded(loaded.Record.Name, failed));
            return;
        }

        run.Context.Sites.SetNeeded(true);
        run.Begin(
            cancellation => run.CreateStep(step).RunAsync(cancellation),
            result => leader.Inbox.Tell(new LeaderWork.FinishStep(run, result)));
    }
}
