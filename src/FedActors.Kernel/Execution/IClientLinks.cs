namespace FedActors.Core.Execution;

/// <summary>The aggregator's way to its clients.</summary>
public interface IClientLinks
{
    /// <summary>Sends a control message to that incarnation of a client; it may be lost.</summary>
    void Send(ClientId client, Incarnation incarnation, ClientMessage message);

    /// <summary>Sends a control message to every connected client; it may be lost.</summary>
    void SendToAll(ClientMessage message);

    /// <summary>What is sent from now on may wait for <see cref="Release"/>, so that several messages to one client travel together.</summary>
    void Hold()
    {
        // Where messages cost nothing on their way, none waits.
    }

    /// <summary>Sends what waits.</summary>
    void Release()
    {
        // Nothing does.
    }
}
