using Akka.Actor;

namespace FedActors.Actors;

/// <summary>
/// The behaviour of a supervising actor: it processes its life cycle's inputs and maintains one child actor for each run.
/// </summary>
internal sealed class RunSupervision
{
    private readonly Dictionary<string, (IActorRef Actor, IRunMailbox Mailbox)> _children = [];
    private readonly SupervisedRuns _runs;
    private readonly IActorContext _context;

    public RunSupervision(SupervisedRuns runs, IActorContext context)
    {
        (_runs, _context) = (runs, context);
        runs.Attach(context.Self);
    }

    public bool IsChild(IActorRef actor) => _children.TryGetValue(actor.Path.Name, out var child) && child.Actor.Equals(actor);

    /// <summary>
    /// Handles a message sent to the supervising actor. Returns false if the message has another purpose.
    /// </summary>
    public bool Receive(object message)
    {
        switch (message)
        {
            case Turn:
                foreach (IRunMailbox lifecycle in _runs.Lifecycles)
                {
                    lifecycle.TakeTurn();
                }

                return true;
            case SupervisedRuns.Changed changed when _children.TryGetValue(changed.Name, out var child):
                // The replacement actor starts once this child has stopped and its name is free.
                if (child.Mailbox == changed.Renamed)
                {
                    _context.Stop(child.Actor);
                }

                return true;
            case SupervisedRuns.Changed changed:
                StartChild(changed.Name);
                return true;
            case Terminated { ActorRef: var actor } when IsChild(actor):
                // Replace a child actor that was stopped externally, for example by a PoisonPill.
                _children.Remove(actor.Path.Name, out var stopped);
                stopped.Mailbox.EndIfFailed();
                StartChild(actor.Path.Name);
                return true;
            default: return false;
        }
    }

    private void StartChild(string name)
    {
        if (_runs.Find(name) is { } run)
        {
            _children[name] = (_context.Watch(_context.ActorOf(run.Props, name)), run.Mailbox);
        }
    }
}
