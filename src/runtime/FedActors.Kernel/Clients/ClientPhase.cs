namespace FedActors.Core.Clients;

internal enum ClientPhase
{
    Idle,

    /// <summary>The global model is being downloaded.</summary>
    Fetching,
    Training,

    /// <summary>
    /// Training has finished. The client is waiting for secret shares from its neighbours, which it needs to mask the update.
    /// </summary>
    AwaitingShares,
    Masking,
    Uploading,

    /// <summary>The body has been uploaded. The client is waiting for the aggregator's answer.</summary>
    Offering,

    /// <summary>
    /// The client has stopped, because a newer process of the same site replaced it or the host requested a stop.
    /// </summary>
    Stopped,
}

internal static class ClientPhases
{
    /// <summary>Whether the host runs a cancellable transfer or computation in the given phase.</summary>
    public static bool HasWork(this ClientPhase phase) =>
        phase is ClientPhase.Fetching or ClientPhase.Training or ClientPhase.Masking or ClientPhase.Uploading;
}
