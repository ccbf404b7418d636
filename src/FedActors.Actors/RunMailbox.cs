using System.Runtime.ExceptionServices;
using Akka.Actor;
using Akka.Event;

namespace FedActors.Actors;

/// <summary>
/// Holds the inputs, timers and pending work of one executor. They are kept here instead of in Akka's mailbox, so that they
/// outlive the actor system. The actor receives only <see cref="Turn"/> notifications, which other cluster members cannot send.
/// While the actor system is starting or restarting, inputs are processed on the thread pool. Thread-safe.
/// </summary>
internal sealed class RunMailbox<TInput>(ActorLimits limits)
    : IInbox<TInput>, IExecutorHost<TInput>, IRunMailbox, IThreadPoolWorkItem
    where TInput : class
{
    // The maximum number of inputs processed in one batch. The thread then returns to the pool, so that a busy run does not
    // starve other runs.
    private const int InputsPerTurnMax = 32;

    // How long to wait for a supervisor's decision after a failure. When this time expires, the executor is stopped.
    private static readonly TimeSpan UnsupervisedMax = TimeSpan.FromSeconds(10);

    private readonly ConcurrentQueue<(TInput? Input, Action? Callback)> _queue = new();
    private readonly Dictionary<int, ITimer> _timers = [];
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _turn = new();
    private IActorRef? _actor;
    private int _isScheduled;
    private volatile ExceptionDispatchInfo? _failure;
    private ITimer? _failureTimeout;

    /// <summary>Passes one input to the executor.</summary>
    public Action<TInput> Take { get; set; } = null!;

    /// <summary>
    /// The supervised group of runs that creates this mailbox's actors. Null for a stand-alone actor, whose mailbox stops when
    /// the actor stops.
    /// </summary>
    public SupervisedRuns? Registry { get; init; }

    /// <summary>Whether a failure ends the executor at once, without failing the actor and its children.</summary>
    public bool EndsOnFailure { get; init; }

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

    /// <summary>Runs the callback on the actor, after the inputs that are already queued.</summary>
    public void Post(Action callback) => Enqueue((null, callback));

    /// <summary>Blocks until the queued inputs are processed or the executor has stopped. The actor must not call it.</summary>
    public void Flush()
    {
        var reached = new TaskCompletionSource();
        Post(reached.SetResult);
        Task.WaitAny(reached.Task, _ended.Task);
    }

    /// <summary>
    /// Stops the executor once it has processed the queued inputs. Returns false if the timeout expires first; the executor
    /// still stops later.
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

    /// <summary>
    /// Moves the actor to the actor path of the given run. Used when a client receives its run's name from the seed node.
    /// </summary>
    public void Rename(string run) => Registry?.Rename(this, run);

    /// <summary>Reports an event of this run to the subscribers, if there are any.</summary>
    public void Publish(object happened) => Registry?.Publish(this, happened);

    /// <summary>Assigns all further input processing to the given actor.</summary>
    public void Attach(IActorRef actor)
    {
        Volatile.Write(ref _actor, actor);
        Schedule();
    }

    /// <summary>Called when the given actor has stopped, possibly with a <see cref="Turn"/> still in its mailbox.</summary>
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
    /// Processes a batch of inputs on the actor. Rethrows any executor failure so that the supervisor can handle it, even if
    /// the failure occurred before this actor started.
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

    /// <summary>Resumes processing after the supervisor has restarted the actor, and cancels all timers.</summary>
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

    /// <summary>Stops the executor and reports the cause to the executor's owner, at most once.</summary>
    public void Fail(Exception cause)
    {
        if (TryEnd())
        {
            limits.Failed(cause);
        }
    }

    public void Stop() => TryEnd();

    /// <remarks>
    /// Uses a .NET timer instead of Akka's scheduler. The scheduler stops with the actor system, and would have to tick every
    /// 10 ms to match the timer's accuracy.
    /// </remarks>
    public void StartTimer(int key, TimeSpan due, TInput input)
    {
        CancelTimer(key);
        ITimer? timer = null;
        _timers[key] = timer = TimeProvider.System.CreateTimer(_ => Post(Fire), null, due, Timeout.InfiniteTimeSpan);

        void Fire()
        {
            // The timer may have been cancelled or replaced while its callback was queued.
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

    /// <summary>
    /// Schedules processing of the queued inputs. A redundant call is harmless, because processing is never concurrent and the
    /// queue preserves the input order.
    /// </summary>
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
            catch (Exception error) when (EndsOnFailure)
            {
                Fail(error);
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

    /// <summary>Suspends input processing until a supervisor has handled the failure.</summary>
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
            if (!_ended.TrySetResult())
            {
                return false;
            }

            Registry?.Remove(this);
        }

        // The actor stops itself the next time it is scheduled.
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

/// <summary>The mailbox operations that a supervisor needs.</summary>
internal interface IRunMailbox
{
    bool HasEnded { get; }

    void Attach(IActorRef actor);

    void Detach(IActorRef actor);

    void TakeTurn();

    /// <summary>
    /// Called when the actor has stopped. If the actor stopped because of a failure, the executor stops with the same failure.
    /// </summary>
    void EndIfFailed();
}

/// <summary>Notifies an actor that its <see cref="RunMailbox{TInput}"/> has queued inputs.</summary>
internal sealed class Turn : INoSerializationVerificationNeeded, IDeadLetterSuppression
{
    public static readonly Turn Instance = new();
}
