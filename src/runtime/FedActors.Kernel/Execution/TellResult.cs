namespace FedActors.Core.Execution;

/// <summary>The result of sending a message to an inbox.</summary>
internal enum TellResult
{
    /// <summary>The message was queued.</summary>
    Accepted,

    /// <summary>The mailbox is full and the message was refused.</summary>
    Full,

    /// <summary>The actor is stopping or has ended; the message is a dead letter.</summary>
    Dead,
}
