namespace FedActors.Core.Randomness;

/// <summary>
/// The purpose of a random stream. Streams with different purposes are independent, so changing how one stream is used does not
/// affect the others.
/// </summary>
internal enum RandomPurpose
{
    ModelInitialisation = 1,
    Selection = 2,

    /// <summary>The order of a client's examples within an epoch.</summary>
    BatchOrder = 3,
    DataGeneration = 4,
    Partition = 5,
    Devices = 6,

    /// <summary>Latency, loss, duplication and reordering in the simulated network.</summary>
    Network = 7,
    Faults = 8,
    Schedule = 9,

    /// <summary>Lost and torn writes in the simulated journal.</summary>
    Disk = 10,
    Jitter = 11,
    SyntheticUpdate = 12,

    /// <summary>Privacy noise in simulation; real runs use the operating system's generator.</summary>
    PrivacyNoise = 13,

    /// <summary>The randomly generated settings of a chaos test scenario.</summary>
    World = 14,

    /// <summary>Stochastic rounding and other random choices of update transforms.</summary>
    Transform = 15,

    /// <summary>Keys, shares and noise of simulated sites. Real sites use the operating system's generator.</summary>
    Keys = 17,
    Membership = 16,
    AggregateNoise = 18,
    Sweep = 19,
}
