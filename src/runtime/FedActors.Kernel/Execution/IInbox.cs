namespace FedActors.Core.Execution;

/// <summary>The message queue of one receiver. Messages from one sender arrive in the order sent, or not at all.</summary>
internal interface IInbox<in TMessage>
{
    /// <summary>Enqueues a message without blocking, and returns whether it was accepted.</summary>
    TellResult Tell(TMessage message);
}
