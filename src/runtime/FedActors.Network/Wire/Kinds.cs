namespace FedActors.Network.Wire;

/// <summary>One kind of message: the value of its "type" field, and the record type that defines its other fields.</summary>
internal sealed record Kind(string Name, Type Record);

/// <summary>The message types that each side may send.</summary>
internal static class Kinds
{
    public static readonly Kind[] OfNode =
    [
        new("open", typeof(WireMessage.Open)),
        new("hello", typeof(AggregatorMessage.Hello)),
        new("goodbye", typeof(AggregatorMessage.Goodbye)),
        new("task-accepted", typeof(AggregatorMessage.TaskAccepted)),
        new("task-declined", typeof(AggregatorMessage.TaskDeclined)),
        new("advertise-keys", typeof(AdvertiseKeysFrame)),
        new("sealed-shares", typeof(SealedSharesFrame)),
        new("survivor-signature", typeof(SurvivorSignatureFrame)),
        new("revealed-shares", typeof(RevealedSharesFrame)),
        new("update-ready", typeof(UpdateReadyFrame)),
    ];

    public static readonly Kind[] OfSeed =
    [
        new("welcome", typeof(WelcomeTerms)),
        new("refused", typeof(Refusal)),
        new("train-task", typeof(TrainTaskFrame)),
        new("share-secrets", typeof(ShareSecretsFrame)),
        new("mask-update", typeof(MaskUpdateFrame)),
        new("sign-survivors", typeof(SignSurvivorsFrame)),
        new("reveal-shares", typeof(RevealSharesFrame)),
        new("answer", typeof(ClientMessage.Answer)),
        new("cancel", typeof(ClientMessage.Cancel)),
        new("round-committed", typeof(ClientMessage.RoundCommitted)),
        new("receipt", typeof(ReceiptFrame)),
        new("countersigned", typeof(ShortReceipt)),
        new("run-ended", typeof(ClientMessage.RunEnded)),
        new("superseded", typeof(ClientMessage.Superseded)),
    ];

    public static Kind[] Of(WireSide side) => side == WireSide.Node ? OfNode : OfSeed;

    /// <summary>Returns the message kind for a record type, or null if the type appears only nested within messages.</summary>
    public static Kind? Of(Type record) => OfNode.Concat(OfSeed).FirstOrDefault(kind => kind.Record == record);
}

/// <summary>The sender of a frame. Each side has its own set of message types.</summary>
internal enum WireSide
{
    Node,

    Seed,
}

/// <summary>The wire form of a message whose JSON differs in shape from its record.</summary>
internal interface IFrame
{
    /// <summary>Converts the frame to its message.</summary>
    /// <exception cref="WireException">The fields are inconsistent.</exception>
    WireMessage ToMessage();
}
