namespace FedActors.Core.Execution;

/// <summary>The aggregator's outgoing connections to its clients.</summary>
internal interface IClientLinks
{
    /// <summary>Sends a control message to the given incarnation of a client. The message may be lost.</summary>
    void Send(ClientId client, Incarnation incarnation, ClientMessage message);

    /// <summary>Sends a control message to every connected client. The message may be lost.</summary>
    void SendToAll(ClientMessage message);

    /// <summary>
    /// Starts buffering messages until <see cref="Release"/>, so that several messages to one client can be sent together.
    /// </summary>
    void Hold()
    {
        // By default, messages are not buffered.
    }

    /// <summary>Sends the buffered messages.</summary>
    void Release()
    {
        // By default, there is no buffer to flush.
    }
}
