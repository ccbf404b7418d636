using Akka.Actor;

namespace FedActors.Actors;

/// <summary>
/// Sends inputs to a stand-alone <see cref="ExecutorActor{TInput}"/>, and reports if it does not keep up or has ended.
/// </summary>
public sealed class ActorInbox<TInput>(IActorRef actor, ActorLimits seat) : IInbox<TInput>
    where TInput : class
{
    private readonly RunMailbox<TInput> _mailbox = seat.MailboxOf<TInput>();

    /// <summary>The actor itself. Messages that are sent to it directly do not count against the limit.</summary>
    public IActorRef Actor => actor;

    /// <summary>Ends the actor after the waiting inputs. False if the timeout passes first; it then still ends later.</summary>
    public async Task<bool> StopAsync(TimeSpan timeout)
    {
        _mailbox.Post(_mailbox.Stop);
        try
        {
            return await actor.GracefulStop(timeout, Turn.Instance);
        }
        catch (TaskCanceledException)
        {
            return false;
        }
    }

    /// <inheritdoc/>
    public TellResult Tell(TInput message) => _mailbox.Tell(message);
}
