using Akka.Actor;

namespace FedActors.Actors;

/// <summary>
/// The parent at <c>/user/aggregator</c> or <c>/user/client</c>. It starts, supervises and watches one child for each run, and
/// one for the runs' life cycle. A cluster member has subclasses of it, which also serve the users' actors.
/// </summary>
public class RunSupervisor : ReceiveActor
{
    private readonly ActorBranch _branch;
    private readonly HashSet<RunInbox> _known = [];
    private readonly Dictionary<string, StartChild> _children = [], _awaitingName = [];
    private int _duplicates;

    internal RunSupervisor(ActorBranch branch)
    {
        _branch = branch;
        Receive<StartChild>(OnStartChild);
        Receive<Terminated>(OnChildStopped, stopped => stopped.ActorRef.Path.Parent == Self.Path);
    }

    /// <summary>Stops a failed aggregator, and restarts a failed client.</summary>
    protected override SupervisorStrategy SupervisorStrategy() => _branch.Supervision;

    /// <summary>Hands the runs over to the next actor system. Akka calls it after all children have stopped.</summary>
    protected override void PostStop() => _branch.Release(Self);

    /// <summary>Stops the children but keeps their runs, unlike the default, which calls <see cref="PostStop"/>.</summary>
    protected override void PreRestart(Exception reason, object message)
    {
        foreach (IActorRef child in Context.GetChildren())
        {
            Context.Stop(Context.Unwatch(child));
        }
    }

    /// <summary>Starts the children's successors.</summary>
    protected override void PostRestart(Exception reason) => _branch.StartChildren();

    private void OnStartChild(StartChild child)
    {
        if (child.Inbox.HasEnded || !_known.Add(child.Inbox))
        {
            return;
        }

        string name = Uri.EscapeDataString(child.Inbox.Name);
        if (_children.TryGetValue(name, out StartChild? other))
        {
            // A run's next step waits for the name. Otherwise, several federations in one process use the same name.
            if (other.Inbox.IsEnding && _awaitingName.TryAdd(name, child))
            {
                return;
            }

            name = $"{name}+{++_duplicates}";
        }

        _children[name] = child;
        Context.Watch(Context.ActorOf(child.Props, name));
    }

    private void OnChildStopped(Terminated stopped)
    {
        string name = stopped.ActorRef.Path.Name;
        if (_children.Remove(name, out StartChild? child) && child.Inbox.Failure is { } failure)
        {
            child.Inbox.End(failure.SourceException);
        }

        // A child that has neither failed nor finished gets a successor: it was renamed, or received a PoisonPill.
        _awaitingName.Remove(name, out StartChild? waiting);
        foreach (StartChild next in new[] { waiting, child }.OfType<StartChild>())
        {
            _known.Remove(next.Inbox);
            OnStartChild(next);
        }
    }

    internal sealed record StartChild(RunInbox Inbox, Props Props) : LocalMessage;
}
