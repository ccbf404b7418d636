namespace FedActors.Core.Clients;

public enum ClientPhase
{
    Idle,

    /// <summary>The global model is on its way.</summary>
    Fetching,
    Training,

    /// <summary>The update is trained; the neighbours' shares, without which it cannot be masked, are awaited.</summary>
    AwaitingShares,
    Masking,
    Uploading,

    /// <summary>The body has been handed over; the aggregator's answer is awaited.</summary>
    Offering,

    /// <summary>A newer incarnation took over, or the host asked to stop.</summary>
    Stopped,
}

internal static class ClientPhases
{
    /// <summary>Whether the host runs a transfer or computation in that phase, which can be cancelled.</summary>
    public static bool HasWork(this ClientPhase phase) =>
        phase is ClientPhase.Fetching or ClientPhase.Training or ClientPhase.Masking or ClientPhase.Uploading;
}
