namespace FedActors.Core.Clients;

public enum ClientPhase
{
    Idle,

    /// <summary>The global model is being downloaded.</summary>
    Fetching,
    Training,

    /// <summary>The update is trained. The client is waiting for its neighbours' secret shares, which masking requires.</summary>
    AwaitingShares,
    Masking,
    Uploading,

    /// <summary>The body has been uploaded. The client is waiting for the aggregator's answer.</summary>
    Offering,

    /// <summary>A newer incarnation took over, or the host requested a stop.</summary>
    Stopped,
}

internal static class ClientPhases
{
    /// <summary>Whether the host runs a cancellable transfer or computation in the given phase.</summary>
    public static bool HasWork(this ClientPhase phase) =>
        phase is ClientPhase.Fetching or ClientPhase.Training or ClientPhase.Masking or ClientPhase.Uploading;
}
