using System.Net.WebSockets;

namespace FedActors.Network.Wire;

/// <summary>Thrown for input that is not a valid protocol message, or for a message that cannot be encoded.</summary>
internal sealed class WireException(string reason, string detail) : Exception($"{reason}: {detail}")
{
    public string Reason { get; } = reason;

    public string Detail { get; } = detail;

    /// <summary>
    /// The WebSocket close code for this error: 1002 for an unknown type, 1009 for an oversized message, and otherwise 1007.
    /// </summary>
    public WebSocketCloseStatus CloseStatus => Reason switch
    {
        Reasons.UnknownType => WebSocketCloseStatus.ProtocolError,
        Reasons.TooLarge => WebSocketCloseStatus.MessageTooBig,
        _ => WebSocketCloseStatus.InvalidPayloadData,
    };
}
