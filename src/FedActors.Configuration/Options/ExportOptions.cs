namespace FedActors.Federation.Configuration;

/// <summary>Who outside is told how a run goes.</summary>
public sealed record ExportOptions
{
    /// <summary>The directory for TensorBoard's event files; null for none.</summary>
    public string? TensorBoard { get; init; }
}
