namespace FedActors.Actors;

/// <summary>The resources and limits of one actor, which are preserved when the actor restarts.</summary>
/// <param name="work">The pool that runs the actor's long-running work.</param>
/// <param name="mailboxMax">The maximum number of queued inputs. Timers and completed work do not count.</param>
/// <param name="failed">Receives the exception if the actor stops because of a failure.</param>
internal sealed class ActorLimits(IWorkPool work, int mailboxMax, Action<Exception> failed)
{
    /// <summary>
    /// The maximum number of times that a client is restarted within <see cref="RestartsWithin"/>. A further failure stops the
    /// client.
    /// </summary>
    internal const int RestartsMax = 10;
    internal static readonly TimeSpan RestartsWithin = TimeSpan.FromMinutes(1);

    private readonly Queue<long> _restarts = new();
    private object? _inbox;

    internal IWorkPool Work => work;

    internal int MailboxMax => mailboxMax;

    internal Action<Exception> Failed => failed;

    /// <summary>The clock that times restarts and hand-overs. It must keep pace with the actor system's scheduler.</summary>
    internal TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>A life cycle uses no work pool, and its inputs are changes of state that must not be refused.</summary>
    internal static ActorLimits ForLifecycle(Action<Exception> failed, TimeProvider time) =>
        new(work: null!, int.MaxValue, failed) { Time = time };

    /// <summary>The inbox that a stand-alone actor and its <see cref="ActorInbox{TInput}"/> share.</summary>
    internal RunInbox<TInput> InboxOf<TInput>()
        where TInput : class => (RunInbox<TInput>)LazyInitializer.EnsureInitialized(
            ref _inbox, () => new RunInbox<TInput>(this, branch: null, name: "", ExecutorActor<TInput>.Wrap));

    /// <summary>
    /// Counts a restart of a stand-alone actor, whose supervisor does not limit restarts. Returns false if the actor has
    /// restarted too often.
    /// </summary>
    internal bool TryRestart()
    {
        while (_restarts.TryPeek(out long first) && Time.GetElapsedTime(first) > RestartsWithin)
        {
            _restarts.Dequeue();
        }

        _restarts.Enqueue(Time.GetTimestamp());
        return _restarts.Count <= RestartsMax;
    }
}
