namespace FedActors.Network.Server;

/// <summary>What a peer's other connections tell about its sessions. Thread-safe.</summary>
internal sealed class PeerLink
{
    private long _probedAt;

    public TransferProgress Transfers { get; } = new();

    /// <summary>The timestamp of the last request with <see cref="WirePaths.SessionSilent"/>; 0 if there was none.</summary>
    public long ProbedAt { get => Volatile.Read(ref _probedAt); set => Volatile.Write(ref _probedAt, value); }
}
