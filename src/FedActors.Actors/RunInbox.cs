using System.Runtime.ExceptionServices;
using Akka.Actor;

namespace FedActors.Actors;

/// <summary>
/// The lasting address of an actor. It forwards each message to the actor's mailbox and remembers it until the actor receives it.
/// If the actor stops, as when an evicted member restarts its actor system, its successor gets the remaining messages in order.
/// </summary>
/// <param name="branch">The branch of the actor tree; null for a stand-alone actor, which has no successor.</param>
internal abstract class RunInbox(ActorLimits limits, ActorBranch? branch, string name) : ICanTell
{
    /// <summary>The most messages of one site in the mailbox, which bounds how long its flood can delay a deadline.</summary>
    public const int PerSiteMax = 256;

    private static readonly TimeSpan ReplyMax = TimeSpan.FromMinutes(1);

    private readonly Queue<LocalMessage> _unreceived = new();
    private readonly Dictionary<ClientId, int> _countBySite = [];
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _lock = new();
    private IActorRef? _actor;
    private int _boundedCount;

    public ActorLimits Limits => limits;

    /// <summary>The name of the run, from which the actor's name follows.</summary>
    public string Name { get; private set; } = name;

    public bool IsStandAlone => branch is null;

    /// <summary>Whether the executor has stopped or has been asked to.</summary>
    public bool IsEnding { get; private set; }

    public bool HasEnded => _ended.Task.IsCompleted;

    /// <summary>Whether an earlier actor has hosted the executor.</summary>
    public bool HasBegun { get; private set; }

    /// <summary>The actor's last exception, until its supervisor has restarted it.</summary>
    public ExceptionDispatchInfo? Failure { get; set; }

    void ICanTell.Tell(object message, IActorRef sender) => Send((LocalMessage)message);

    public TellResult Send(LocalMessage message)
    {
        lock (_lock)
        {
            if (HasEnded)
            {
                return TellResult.Dead;
            }

            if (message.IsBounded && (_boundedCount >= limits.MailboxMax || Count(message, 0) >= PerSiteMax))
            {
                return TellResult.Full;
            }

            Count(message, +1);
            _unreceived.Enqueue(message);
            _actor?.Tell(message, ActorRefs.NoSender);
            return TellResult.Accepted;
        }
    }

    /// <summary>Waits for the reply, so actors must not call it. Returns the default value if the executor has stopped.</summary>
    public TReply? Ask<TReply>(Request<TReply> request)
    {
        Send(request);
        return Task.WaitAny([request.Reply.Task, _ended.Task], ReplyMax) switch
        {
            0 => request.Reply.Task.Result,
            1 => default,
            _ => throw new TimeoutException($"the actor {Name} has not replied within {ReplyMax.TotalSeconds} s."),
        };
    }

    /// <summary>Returns the reply, or the default value if the executor has stopped.</summary>
    public async Task<TReply?> AskAsync<TReply>(Request<TReply> request)
    {
        Send(request);
        await Task.WhenAny(request.Reply.Task, _ended.Task);
        return request.Reply.Task.IsCompleted ? await request.Reply.Task : default;
    }

    /// <summary>Stops the executor after the queued inputs. Returns false if the timeout expires first.</summary>
    public async Task<bool> StopAsync(TimeSpan timeout)
    {
        IsEnding = true;
        Send(new Finish());
        await _ended.Task.WaitAsync(timeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return HasEnded;
    }

    /// <summary>Moves the actor to the path of another run. A client may learn its run's name from the seed node.</summary>
    public void Rename(string run)
    {
        if (Name != run)
        {
            Name = run;
            Send(new HandOver());
        }
    }

    /// <summary>Reports an event of this run to the subscribers, if there are any.</summary>
    public void Publish(object happened) => branch?.Listener?.Invoke(Name, happened);

    /// <summary>Called by an actor that has started.</summary>
    public void Attach(IActorRef actor)
    {
        lock (_lock)
        {
            (_actor, HasBegun) = (actor, true);
            foreach (LocalMessage message in _unreceived)
            {
                actor.Tell(message, ActorRefs.NoSender);
            }
        }
    }

    /// <summary>Called by the actor before it processes a message, so that no successor repeats it.</summary>
    public void Acknowledge(object message)
    {
        lock (_lock)
        {
            if (_unreceived.TryPeek(out LocalMessage? next) && ReferenceEquals(next, message))
            {
                Count(_unreceived.Dequeue(), -1);
            }
        }
    }

    /// <summary>Called by an actor that has stopped.</summary>
    public void Detach() => _actor = null;

    /// <summary>Refuses all further messages, and reports the cause, if any, to the executor's owner.</summary>
    public void End(Exception? cause = null)
    {
        IsEnding = true;
        branch?.Remove(this);
        if (_ended.TrySetResult() && cause is not null)
        {
            limits.Failed(cause);
        }
    }

    /// <summary>Changes the counts that include the message. Returns the count of its site.</summary>
    private int Count(LocalMessage message, int change)
    {
        _boundedCount += message.IsBounded ? change : 0;
        return message.Site is { } site ? CollectionsMarshal.GetValueRefOrAddDefault(_countBySite, site, out _) += change : 0;
    }
}

/// <param name="wrap">Puts an input into the message that the actor expects.</param>
internal sealed class RunInbox<TInput>(ActorLimits limits, ActorBranch? branch, string name, Func<TInput, LocalMessage> wrap)
    : RunInbox(limits, branch, name), IInbox<TInput>
{
    /// <summary>The actor's timers, which a successor starts again with the time that remains.</summary>
    public Dictionary<int, (long Started, TimeSpan Due, TInput Input)> Timeouts { get; } = [];

    public TellResult Tell(TInput message) => Send(wrap(message));
}
