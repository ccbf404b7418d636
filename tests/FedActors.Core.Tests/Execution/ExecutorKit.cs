using FedActors.Core.Execution;

namespace FedActors.Core.Tests.Execution;

/// <summary>Runs an executor deterministically on the test's thread, in virtual time.</summary>
internal sealed class ExecutorKit<TInput> : IExecutorHost<TInput>, IInbox<TInput>
{
    private readonly Queue<Func<TInput>> _waiting = new();
    private readonly Dictionary<int, (TimeSpan Due, long Order, TInput Input)> _timers = [];
    private long _order;

    /// <summary>The handler for each input.</summary>
    public required Action<TInput> Take { get; init; }

    /// <summary>The handler for a failed turn, or null if a failure ends the executor.</summary>
    public Action<Exception>? GoOn { get; init; }

    /// <summary>The background work that the executor has requested.</summary>
    public HeldWork Work { get; } = new();

    /// <summary>Virtual time since the start.</summary>
    public TimeSpan Now { get; private set; }

    /// <summary>Whether the executor has stopped taking inputs.</summary>
    public bool HasEnded { get; private set; }

    /// <summary>The exception that ended the executor, or null if it is running or ended normally.</summary>
    public Exception? Fatal { get; private set; }

    public IInbox<TInput> Self => this;

    public TellResult Tell(TInput message)
    {
        if (HasEnded)
        {
            return TellResult.Dead;
        }

        _waiting.Enqueue(() => message);
        return TellResult.Accepted;
    }

    public void StartTimer(int key, TimeSpan due, TInput input) => _timers[key] = (Now + due, _order++, input);

    public void CancelTimer(int key) => _timers.Remove(key);

    public void RunWork<TResult>(Func<TResult> work, Func<WorkOutcome<TResult>, TInput> toInput) => Work.Add(
        () =>
        {
            WorkOutcome<TResult> outcome;
            try
            {
                outcome = new WorkOutcome<TResult>(WorkStatus.Completed, work(), null);
            }
            catch (Exception error)
            {
                outcome = new WorkOutcome<TResult>(WorkStatus.Failed, default, error);
            }

            _waiting.Enqueue(() => toInput(outcome));
        },
        () => _waiting.Enqueue(() => toInput(new WorkOutcome<TResult>(WorkStatus.Rejected, default, null))));

    public void Stop() => HasEnded = true;

    /// <summary>Runs an action as one turn, for example to start the executor.</summary>
    public void Turn(Action action)
    {
        try
        {
            action();
        }
        catch (Exception error) when (GoOn is not null)
        {
            GoOn(error);
        }
        catch (Exception error)
        {
            (HasEnded, Fatal) = (true, error);
        }
    }

    /// <summary>Processes inputs until none is left. Background work runs between turns unless it is held.</summary>
    public void RunUntilIdle()
    {
        while (true)
        {
            if (_waiting.TryDequeue(out Func<TInput>? next))
            {
                if (!HasEnded)
                {
                    Turn(() => Take(next()));
                }
            }
            else if (Work.IsHeld || !Work.RunOne())
            {
                return;
            }
        }
    }

    /// <summary>Advances the clock and fires the timers that become due.</summary>
    public void Advance(TimeSpan by)
    {
        TimeSpan until = Now + by;
        RunUntilIdle();
        while (!HasEnded && _timers.Count > 0 && _timers.MinBy(timer => (timer.Value.Due, timer.Value.Order)) is var first && first.Value.Due <= until)
        {
            Now = first.Value.Due;
            _timers.Remove(first.Key);
            _waiting.Enqueue(() => first.Value.Input);
            RunUntilIdle();
        }

        Now = until;
    }
}
