using Akka.Actor;
using Akka.Event;

namespace FedActors.Actors;

/// <summary>
/// A supervisor's life cycles, and the runs for which it maintains child actors. They outlive the actor system. Thread-safe.
/// </summary>
internal sealed class SupervisedRuns
{
    private readonly Dictionary<string, Entry> _byName = [];
    private readonly Dictionary<IRunMailbox, Entry> _byMailbox = [];
    private readonly Lock _lock = new();
    private IActorRef? _supervisor;
    private volatile Listener? _listener;
    private volatile IRunMailbox[] _lifecycles = [];
    private int _duplicates;

    /// <summary>The mailboxes whose turns the supervisor takes itself. A process can host several nodes.</summary>
    public IReadOnlyList<IRunMailbox> Lifecycles => _lifecycles;

    /// <summary>Makes the supervisor process a life cycle's inputs, until the returned mailbox is stopped or fails.</summary>
    public RunMailbox<TInput> Host<TInput>(ActorLimits limits, Action<TInput, RunMailbox<TInput>> take)
        where TInput : class
    {
        var mailbox = new RunMailbox<TInput>(limits) { Registry = this, EndsOnFailure = true };
        mailbox.Take = input => take(input, mailbox);
        lock (_lock)
        {
            _lifecycles = [.. _lifecycles, mailbox];
            if (_supervisor is not null)
            {
                mailbox.Attach(_supervisor);
            }
        }

        return mailbox;
    }

    /// <summary>
    /// Sends each event that matches the predicate to the given actor, wrapped in <see cref="Published"/>. Without a listener,
    /// publishing has no overhead.
    /// </summary>
    public void Listen(IActorRef actor, Predicate<object> wants) => _listener = new Listener(actor, wants);

    public void Add(string run, IRunMailbox mailbox, Props props)
    {
        lock (_lock)
        {
            // Several federations in one process may each have a run with the same name.
            string name = Uri.EscapeDataString(run);
            var entry = new Entry(run, _byName.ContainsKey(name) ? $"{name}~{++_duplicates}" : name, mailbox, props);
            _byName[entry.Name] = _byMailbox[mailbox] = entry;
            _supervisor?.Tell(new Changed(entry.Name), ActorRefs.NoSender);
        }
    }

    /// <summary>Frees the run's name. The run's current actor stops itself and is not replaced.</summary>
    public void Remove(IRunMailbox mailbox)
    {
        lock (_lock)
        {
            _lifecycles = [.. _lifecycles.Where(lifecycle => !lifecycle.HasEnded)];
            if (_byMailbox.Remove(mailbox, out Entry? entry))
            {
                _byName.Remove(entry.Name);
            }
        }
    }

    public void Rename(IRunMailbox mailbox, string run)
    {
        lock (_lock)
        {
            if (_byMailbox.TryGetValue(mailbox, out Entry? entry) && entry.Run != run)
            {
                Remove(mailbox);
                _supervisor?.Tell(new Changed(entry.Name, Renamed: mailbox), ActorRefs.NoSender);
                Add(run, mailbox, entry.Props);
            }
        }
    }

    public Entry? Find(string name)
    {
        lock (_lock)
        {
            return _byName.GetValueOrDefault(name);
        }
    }

    /// <summary>Makes the given actor the supervisor, and notifies it of every run.</summary>
    public void Attach(IActorRef supervisor)
    {
        lock (_lock)
        {
            (_supervisor, _listener) = (supervisor, null);
            Array.ForEach(_lifecycles, lifecycle => lifecycle.Attach(supervisor));
            foreach (string name in _byName.Keys)
            {
                supervisor.Tell(new Changed(name), ActorRefs.NoSender);
            }
        }
    }

    /// <summary>Called when a supervisor has stopped. The life cycles run on the thread pool until the next one starts.</summary>
    public void Detach(IActorRef supervisor)
    {
        lock (_lock)
        {
            _supervisor = supervisor.Equals(_supervisor) ? null : _supervisor;
            Array.ForEach(_lifecycles, lifecycle => lifecycle.Detach(supervisor));
        }
    }

    public void Publish(IRunMailbox mailbox, object happened)
    {
        if (_listener is not { } listener || !listener.Wants(happened))
        {
            return;
        }

        lock (_lock)
        {
            if (_byMailbox.TryGetValue(mailbox, out Entry? entry))
            {
                listener.Actor.Tell(new Published(entry.Run, happened), ActorRefs.NoSender);
            }
        }
    }

    private sealed record Listener(IActorRef Actor, Predicate<object> Wants);

    /// <param name="Name">The last element of the actor's path.</param>
    internal sealed record Entry(string Run, string Name, IRunMailbox Mailbox, Props Props);

    /// <summary>Notifies the supervisor that an actor name now belongs to a different run, or is no longer in use.</summary>
    /// <param name="Renamed">The mailbox of the renamed run, if a rename caused the change; otherwise null.</param>
    internal sealed record Changed(string Name, IRunMailbox? Renamed = null)
        : INoSerializationVerificationNeeded, IDeadLetterSuppression;

    /// <param name="Event">An aggregator's <see cref="RunEvent"/> or a client's <see cref="ClientEffect"/>.</param>
    internal sealed record Published(string Run, object Event) : INoSerializationVerificationNeeded, IDeadLetterSuppression;
}
