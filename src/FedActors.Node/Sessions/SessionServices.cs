namespace FedActors.Node.Sessions;

/// <summary>What all sessions of a node share.</summary>
/// <param name="Stop">Stops the whole node.</param>
internal sealed record SessionServices(
    PeerIdentity Identity, ActorTree Tree, BackgroundWork Background, StopRequest Stop, TimeProvider Time)
{
    public required TrainingQueue Slots { get; init; }

    public MachineWatch Machine { get; } = new(Time);

    /// <summary>Null if the node is no member of the cluster.</summary>
    public IClusterMembership? Cluster { get; init; }

    /// <summary>Distinguishes this process from other processes of the same site.</summary>
    public Guid Boot { get; } = Guid.NewGuid();
}
