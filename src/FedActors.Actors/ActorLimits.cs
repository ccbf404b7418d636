namespace FedActors.Actors;

/// <summary>The resources and limits of one actor, which are preserved when the actor restarts.</summary>
/// <param name="work">The pool that runs the actor's long-running work.</param>
/// <param name="mailboxMax">The maximum number of queued inputs. Timers and completed work do not count.</param>
/// <param name="failed">Receives the exception if the actor stops because of a failure.</param>
public sealed class ActorLimits(IWorkPool work, int mailboxMax, Action<Exception> failed)
{
    /// <summary>
    /// The maximum number of times that a client is restarted within <see cref="RestartsWithin"/>. A further failure stops the
    /// client.
    /// </summary>
    internal const int RestartsMax = 10;
    internal static readonly TimeSpan RestartsWithin = TimeSpan.FromMinutes(1);

    private readonly Queue<long> _restarts = new();
    private object? _mailbox;
    private int _waiting;

    internal IWorkPool Work => work;

    internal Action<Exception> Failed => failed;

    /// <summary>The mailbox that a stand-alone actor and its <see cref="ActorInbox{TInput}"/> share.</summary>
    internal RunMailbox<TInput> MailboxOf<TInput>()
        where TInput : class =>
            (RunMailbox<TInput>)LazyInitializer.EnsureInitialized(ref _mailbox, () => new RunMailbox<TInput>(this));

    /// <summary>Reserves mailbox capacity for one input, unless the mailbox is full.</summary>
    internal TellResult Admit()
    {
        if (Interlocked.Increment(ref _waiting) <= mailboxMax)
        {
            return TellResult.Accepted;
        }

        Interlocked.Decrement(ref _waiting);
        return TellResult.Full;
    }

    /// <summary>Frees the mailbox capacity of an input that has been dequeued.</summary>
    internal void Leave() => Interlocked.Decrement(ref _waiting);

    /// <summary>
    /// Counts a restart of a stand-alone actor, whose supervisor does not limit restarts. Returns false if the actor has
    /// restarted too often.
    /// </summary>
    internal bool TryRestart(TimeProvider time)
    {
        while (_restarts.TryPeek(out long first) && time.GetElapsedTime(first) > RestartsWithin)
        {
            _restarts.Dequeue();
        }

        _restarts.Enqueue(time.GetTimestamp());
        return _restarts.Count <= RestartsMax;
    }
}
