namespace FedActors.Cluster.Frames;

/// <summary>
/// The first frame that a seed node sends on a connection. It is sent again when the seed node joins the cluster.
/// </summary>
/// <param name="Seed">The sending seed node.</param>
/// <param name="Known">
/// The actor system UID that the cluster has on record for the receiver; 0 if there is none, or null if the seed node is not a
/// cluster member yet.
/// </param>
/// <param name="SeedProcess">The UID of the seed node's own actor system; null if it sends none.</param>
internal readonly record struct Greeting(MemberName Seed, int? Known, int? SeedProcess)
{
    public static Greeting Of(in Frame frame) => new(frame.Sender, frame.Process, frame.Number == 0 ? null : unchecked((int)frame.Number));

    public Frame To(MemberName receiver) => new()
    {
        Kind = FrameKind.Greeting,
        Sender = Seed,
        Receiver = receiver,
        Number = unchecked((uint)(SeedProcess ?? 0)),
        Payload = Known is { } known ? BitConverter.GetBytes(known) : [],
    };
}
