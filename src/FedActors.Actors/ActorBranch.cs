using Akka.Actor;

namespace FedActors.Actors;

/// <summary>
/// Keeps the children of <c>/user/aggregator</c> or <c>/user/client</c> in one actor system at a time. A member's system is slow
/// to start and restarts after an eviction, so a local system hosts them in the interim. Thread-safe.
/// </summary>
internal sealed class ActorBranch(string name, SupervisorStrategy supervision)
{
    // The inbox enforces the bound. A bounded default mailbox in the user's settings would drop inputs silently.
    public const string Mailbox = "akka.actor.mailbox.unbounded-queue-based";

    private const string Interim = "interim";

    private readonly Dictionary<RunInbox, RunSupervisor.StartChild> _children = [];

    // The first parent hosts the children. The next one takes over when it has stopped.
    private readonly List<IActorRef> _parents = [];
    private readonly Lock _lock = new();
    private Task<ActorSystem?>? _interim;

    public SupervisorStrategy Supervision => supervision;

    /// <summary>Receives the name of a run with each <see cref="RunEvent"/> or <see cref="ClientEffect"/>; may be null.</summary>
    public Action<string, object>? Listener { get; set; }

    /// <summary>Starts the parent in an actor system.</summary>
    /// <param name="parent">The props of a subclass of <see cref="RunSupervisor"/>; null for that class itself.</param>
    public void HostIn(ActorSystem system, Props? parent = null) => Change(() =>
        _parents.Add(system.ActorOf((parent ?? ActorProps.Of(() => new RunSupervisor(this))).WithMailbox(Mailbox), name)));

    /// <summary>Called by a parent that has stopped.</summary>
    public void Release(IActorRef parent) => Change(() => _parents.Remove(parent));

    public void Add<TActor>(RunInbox inbox, Func<TActor> create)
        where TActor : ActorBase => Change(() =>
        {
            _children[inbox] = new RunSupervisor.StartChild(inbox, ActorProps.Of(create).WithMailbox(Mailbox));
            _parents.FirstOrDefault()?.Tell(_children[inbox], ActorRefs.NoSender);
        });

    public void Remove(RunInbox inbox) => Change(() => _children.Remove(inbox));

    public void StartChildren()
    {
        lock (_lock)
        {
            foreach (RunSupervisor.StartChild child in _children.Values)
            {
                _parents.FirstOrDefault()?.Tell(child, ActorRefs.NoSender);
            }
        }
    }

    /// <summary>Makes a change, and then the hand-over that it calls for.</summary>
    private void Change(Action change)
    {
        lock (_lock)
        {
            IActorRef? host = _parents.FirstOrDefault();
            change();
            if (!Equals(host, _parents.FirstOrDefault()))
            {
                StartChildren();
            }

            if (_children.Count > 0 && _parents.TrueForAll(parent => parent.Path.Address.System == Interim))
            {
                _interim ??= Task.Factory.StartNew(StartInterim, default, TaskCreationOptions.LongRunning, TaskScheduler.Default);
            }
            else
            {
                _interim?.ContinueWith(started => started.Result?.Terminate(), TaskScheduler.Default);
                _interim = null;
            }
        }
    }

    private ActorSystem? StartInterim()
    {
        try
        {
            ActorSystem system = ActorSystems.CreateLocal(Interim);
            HostIn(system);
            return system;
        }
        catch (Exception error)
        {
            RunInbox[] orphans = [];
            Change(() => orphans = _parents.Count == 0 ? [.. _children.Keys] : []);
            Array.ForEach(orphans, inbox => inbox.End(error));
            return null;
        }
    }
}
