namespace FedActors.Seed.Scheduling;

/// <summary>A message for the <see cref="LeaderActor"/>.</summary>
internal abstract record LeaderInput
{
    /// <param name="Error">Null if the work has succeeded.</param>
    public sealed record WorkEnded(Exception? Error) : LeaderInput;

    public sealed record RetryDue : LeaderInput;
}

/// <summary>Work that may use the store. It is repeated while the store fails, so it must be idempotent.</summary>
internal abstract record LeaderWork : LeaderInput
{
    /// <summary>Reads what earlier leaders have stored.</summary>
    public sealed record Load : LeaderWork;

    /// <summary>Lets nodes in, once the stored runs are offered.</summary>
    public sealed record Admit : LeaderWork;

    /// <summary>Reads the runs, commands and sites that have changed.</summary>
    public sealed record Poll : LeaderWork;

    public sealed record Perform(LifecycleEffect Effect) : LeaderWork;

    public sealed record FinishStep(OpenRun Run, StepResult Result) : LeaderWork;

    /// <summary>Archives a run that has released its sites.</summary>
    public sealed record Archive(LoadedRun Run) : LeaderWork;

    /// <summary>Leads a run of a region's parent.</summary>
    public sealed record Adopt(LoadedRun Run) : LeaderWork;

    /// <summary>Changes an ended run for an operator. It is tried only once, because the operator waits for the reply.</summary>
    public sealed record Change(string Run, Func<RunRecord, bool> Apply) : LeaderWork
    {
        public TaskCompletionSource<bool> Reply { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}

/// <summary>The leader's work in order. Only the first item is ever under way.</summary>
internal sealed class LeaderBacklog
{
    private readonly Queue<LeaderWork> _work = [];
    private Phase _phase;

    private enum Phase
    {
        Ready,
        Working,
        AwaitingRetry,
    }

    /// <summary>Ignores a poll if another has yet to begin.</summary>
    public void Add(LeaderWork work)
    {
        if (work is not LeaderWork.Poll || !_work.Skip(_phase == Phase.Working ? 1 : 0).Contains(work))
        {
            _work.Enqueue(work);
        }
    }

    /// <summary>Returns the work to start now, or null.</summary>
    public LeaderWork? TakeNext()
    {
        if (_phase != Phase.Ready || !_work.TryPeek(out LeaderWork? next))
        {
            return null;
        }

        _phase = Phase.Working;
        return next;
    }

    /// <summary>Removes the work that was under way, and returns it.</summary>
    public LeaderWork Complete()
    {
        _phase = Phase.Ready;
        return _work.Dequeue();
    }

    public void Postpone() => _phase = Phase.AwaitingRetry;

    public void Retry() => _phase = Phase.Ready;
}
