using Akka.Actor;

namespace FedActors.Cluster.Subscriptions;

/// <summary>
/// The actors that are waiting for the leader's reply to one request. The request is resent on every tick until it is answered.
/// </summary>
/// <param name="ask">Sends the request to the leader. The reply arrives through <see cref="Answer"/>.</param>
/// <param name="timeout">Creates the exception for requests that time out.</param>
internal sealed class PendingQuestion(IActorRef self, Action ask, Func<Exception> timeout)
{
    public const int AttemptsMax = 60;
    private const int AskersMax = 1000;

    private readonly Queue<IActorRef> _askers = new();
    private int _attempts;

    public bool IsOpen => _askers.Count > 0;

    public void Add(IActorRef asker)
    {
        if (_askers.Count == AskersMax)
        {
            _askers.Dequeue();
        }

        _askers.Enqueue(asker);
        if (_askers.Count == 1)
        {
            _attempts = 0;
            ask();
        }
    }

    public void Answer(object answer)
    {
        while (_askers.TryDequeue(out IActorRef? asker))
        {
            asker.Tell(answer, self);
        }
    }

    public void Tick()
    {
        if (IsOpen && ++_attempts < AttemptsMax)
        {
            ask();
            return;
        }

        // Report the failure only to local requesters, because other members' proxies retry automatically.
        while (_askers.TryDequeue(out IActorRef? asker))
        {
            if (asker.Path.Address.HasLocalScope)
            {
                asker.Tell(new Status.Failure(timeout()), self);
            }
        }
    }
}
