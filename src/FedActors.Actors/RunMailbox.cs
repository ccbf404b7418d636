using System.Runtime.ExceptionServices;
using Akka.Actor;
using Akka.Event;

namespace FedActors.Actors;

/// <summary>
/// The inputs, timers and unfinished work of one executor. They are kept here, not in Akka's mailbox, so that they outlive the
/// actor system. The actor receives only <see cref="Turn"/>, which no other member can send. While there is no actor, because the
/// actor system is starting or restarting, the turns run on the thread pool. Safe for many threads.
/// </summary>
internal sealed class RunMailbox<TInput>(ActorLimits limits)
    : IInbox<TInput>, IExecutorHost<TInput>, IRunMailbox, IThreadPoolWorkItem
    where TInput : class
{
    // After so many inputs the thread goes back to the pool, so that a busy run does not starve the others.
    private const int InputsPerTurnMax = 32;

    // How long a failure waits for a supervisor before it ends the executor.
    private static readonly TimeSpan UnsupervisedMax = TimeSpan.FromSeconds(10);

    private readonly ConcurrentQueue<(TInput? Input, Action? Callback)> _queue = new();
    private readonly Dictionary<int, ITimer> _timers = [];
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _turn = new();
    private IActorRef? _actor;
    private int _isScheduled;
    private volatile ExceptionDispatchInfo? _failure;
    private ITimer? _failureTimeout;

    /// <summary>Gives the executor one input.</summary>
    public Action<TInput> Take { get; set; } = null!;

    /// <summary>
    /// The branch of the tree that supplies its actors. Null for a stand-alone actor, with which the mailbox ends.
    /// </summary>
    public SupervisedRuns? Registry { get; init; }

    public ActorLimits Limits => limits;

    public bool HasEnded => _ended.Task.IsCompleted;

    IInbox<TInput> IExecutorHost<TInput>.Self => this;

    public TellResult Tell(TInput message)
    {
        TellResult result = HasEnded ? TellResult.Dead : limits.Admit();
        if (result == TellResult.Accepted)
        {
            Enqueue((message, null));
        }

        return result;
    }

    /// <summary>Runs the callback during a turn, after the inputs that are waiting.</summary>
    public void Post(Action callback) => Enqueue((null, callback));

    /// <summary>
    /// Ends the executor after the waiting inputs. False if the timeout passes first; it then still ends later.
    /// </summary>
    public async Task<bool> StopAsync(TimeSpan timeout)
    {
        Registry?.Remove(this);
        Post(Stop);
        try
        {
            await _ended.Task.WaitAsync(timeout);
            return true;
        }
        catch (TimeoutException)
        {
            return false;
        }
    }

    /// <summary>Moves the actor to the path of that run, for a client that learns its run from the seed.</summary>
    public void Rename(string run) => Registry?.Rename(this, run);

    /// <summary>Reports an event of this run to the subscribers, if there are any.</summary>
    public void Publish(object happened) => Registry?.Publish(this, happened);

    /// <summary>That actor takes the turns from now on.</summary>
    public void Attach(IActorRef actor)
    {
        Volatile.Write(ref _actor, actor);
        Schedule();
    }

    /// <summary>That actor has stopped, possibly with a <see cref="Turn"/> in its mailbox.</summary>
    public void Detach(IActorRef actor)
    {
        Interlocked.CompareExchange(ref _actor, null, actor);
        if (Registry is null)
        {
            Stop();
        }

        Schedule();
    }

    /// <summary>
    /// The actor's turn. Throws the executor's failure, also one from before this actor existed, for the supervisor.
    /// </summary>
    public void TakeTurn()
    {
        TakeInputs();
        _failure?.Throw();
    }

    void IThreadPoolWorkItem.Execute()
    {
        TakeInputs();
        if (_failure is not null && Volatile.Read(ref _actor) is { } actor)
        {
            actor.Tell(Turn.Instance, ActorRefs.NoSender);
        }
    }

    /// <summary>
    /// The supervisor has restarted the actor: inputs are taken again, and the timers of the failed turn are void.
    /// </summary>
    public void Recover()
    {
        lock (_turn)
        {
            _failure = null;
            CancelTimers();
        }

        Schedule();
    }

    public void EndIfFailed()
    {
        if (_failure is { } failure)
        {
            Fail(failure.SourceException);
        }
    }

    /// <summary>Ends the executor and reports the cause to its owner, once.</summary>
    public void Fail(Exception cause)
    {
        if (TryEnd())
        {
            limits.Failed(cause);
        }
    }

    public void Stop() => TryEnd();

    /// <remarks>A .NET timer: Akka's scheduler ends with its system, and would have to tick every 10 ms to be as exact.</remarks>
    public void StartTimer(int key, TimeSpan due, TInput input)
    {
        CancelTimer(key);
        ITimer? timer = null;
        _timers[key] = timer = TimeProvider.System.CreateTimer(_ => Post(Fire), null, due, Timeout.InfiniteTimeSpan);

        void Fire()
        {
            // It may have been cancelled or replaced while it waited in the queue.
            if (_timers.GetValueOrDefault(key) == timer)
            {
                CancelTimer(key);
                Take(input);
            }
        }
    }

    public void CancelTimer(int key)
    {
        if (_timers.Remove(key, out ITimer? timer))
        {
            timer.Dispose();
        }
    }

    public void RunWork<TResult>(Func<TResult> work, Func<WorkOutcome<TResult>, TInput> toInput) =>
        limits.Work.Queue(new ActorWork<TResult>(work, outcome => Post(() => Take(toInput(outcome)))));

    private void Enqueue((TInput?, Action?) entry)
    {
        _queue.Enqueue(entry);
        ScheduleOnce();
    }

    private void ScheduleOnce()
    {
        if (Interlocked.Exchange(ref _isScheduled, 1) == 0)
        {
            Schedule();
        }
    }

    /// <summary>Asks for a turn. One too many does no harm: turns exclude each other, and the queue keeps the order.</summary>
    private void Schedule()
    {
        if (Volatile.Read(ref _actor) is { } actor)
        {
            actor.Tell(Turn.Instance, ActorRefs.NoSender);
        }
        else if (Registry is not null && !HasEnded)
        {
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }
    }

    private void TakeInputs()
    {
        lock (_turn)
        {
            try
            {
                for (int left = InputsPerTurnMax; left > 0 && CanTake && _queue.TryDequeue(out var entry); left--)
                {
                    Deliver(entry.Input, entry.Callback);
                }
            }
            catch (Exception error) when (Registry is not null)
            {
                Suspend(error);
            }
            finally
            {
                Interlocked.Exchange(ref _isScheduled, 0);
                if (CanTake && !_queue.IsEmpty)
                {
                    ScheduleOnce();
                }
            }
        }
    }

    private bool CanTake => _failure is null && !HasEnded;

    private void Deliver(TInput? input, Action? callback)
    {
        if (callback is not null)
        {
            callback();
            return;
        }

        limits.Leave();
        Take(input!);
    }

    /// <summary>Takes no input until a supervisor has decided about the failure.</summary>
    private void Suspend(Exception error)
    {
        _failure = ExceptionDispatchInfo.Capture(error);
        _failureTimeout = TimeProvider.System.CreateTimer(_ => EndIfFailed(), null, UnsupervisedMax, Timeout.InfiniteTimeSpan);
    }

    private bool TryEnd()
    {
        lock (_turn)
        {
            CancelTimers();
            Registry?.Remove(this);
            if (!_ended.TrySetResult())
            {
                return false;
            }
        }

        // The actor stops itself on its next turn.
        Schedule();
        return true;
    }

    private void CancelTimers()
    {
        _failureTimeout?.Dispose();
        foreach (int key in _timers.Keys)
        {
            CancelTimer(key);
        }
    }
}

/// <summary>What a supervisor needs of a mailbox.</summary>
internal interface IRunMailbox
{
    /// <summary>Its actor has stopped. If a failure was the reason, the executor ends with that failure.</summary>
    void EndIfFailed();
}

/// <summary>Tells an actor that inputs wait in its <see cref="RunMailbox{TInput}"/>.</summary>
internal sealed class Turn : INoSerializationVerificationNeeded, IDeadLetterSuppression
{
    public static readonly Turn Instance = new();
}
