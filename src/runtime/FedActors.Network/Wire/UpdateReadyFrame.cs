using System.ComponentModel.DataAnnotations;

namespace FedActors.Network.Wire;

/// <summary>The wire form of <see cref="AggregatorMessage.UpdateReady"/>, with the update inline if it is small.</summary>
internal sealed record UpdateReadyFrame(TaskKey Task, UpdateNote Note, [property: MaxLength(EnclosedBody.BytesMax)] EnclosedBody? Enclosed) : IFrame
{
    [System.ComponentModel.DefaultValue(false)]
    public bool Early { get; init; }

    public WireMessage ToMessage() =>
        new WireMessage.FromNode(new AggregatorMessage.UpdateReady(Task, Note), Enclosed) { IsEarly = Early };
}

/// <summary>
/// The wire form of <see cref="ClientMessage.Receipted"/>. The receipt is sent in its file format, so that only one receipt
/// format exists.
/// </summary>
internal sealed record ReceiptFrame([property: Length(1, ReceiptJson.BytesMax)] byte[] Receipt) : IFrame
{
    public static ReceiptFrame Of(ClientMessage.Receipted message) => new(ReceiptJson.Write(message.Receipt));

    public WireMessage ToMessage()
    {
        try
        {
            return new WireMessage.FromSeed(new ClientMessage.Receipted(ReceiptJson.ReadCountersigned(Receipt, "the receipt")));
        }
        catch (MalformedInputException error)
        {
            throw new WireException(Reasons.Malformed, error.Message);
        }
    }
}
