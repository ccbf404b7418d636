namespace FedActors.Cluster.Frames;

/// <summary>What a seed says first on a connection, and again when it becomes a member.</summary>
/// <param name="Seed">Who greets.</param>
/// <param name="Known">The number of the process by which the cluster knows the receiver: 0 where it does not, null where the seed is no member yet.</param>
/// <param name="SeedProcess">The number of the seed's own process; null where it names none.</param>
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
