using Akka.Actor;

namespace FedActors.Actors;

/// <summary>
/// Sends inputs to a stand-alone <see cref="ExecutorActor{TInput}"/>. Each call reports whether the input was queued, or was
/// refused because the mailbox is full or the actor has stopped.
/// </summary>
internal sealed class ActorInbox<TInput>(IActorRef actor, ActorLimits seat) : IInbox<TInput>
    where TInput : class
{
    private readonly RunInbox<TInput> _inbox = seat.InboxOf<TInput>();

    /// <summary>The underlying actor. Messages sent directly to the actor do not count against the mailbox limit.</summary>
    public IActorRef Actor => actor;

    /// <summary>
    /// Stops the actor once it has processed the queued inputs. Returns false if the timeout expires first; the actor still
    /// stops later.
    /// </summary>
    public async Task<bool> StopAsync(TimeSpan timeout)
    {
        // Inputs may still be in the inbox, which a PoisonPill would overtake. GracefulStop only watches here.
        _inbox.Send(new Finish());
        try
        {
            return await actor.GracefulStop(timeout, new CatchUp());
        }
        catch (TaskCanceledException)
        {
            return false;
        }
    }

    /// <inheritdoc/>
    public TellResult Tell(TInput message) => _inbox.Tell(message);
}
