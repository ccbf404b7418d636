namespace FedActors.Federation.Configuration;

/// <summary>Options for exporting a run's metrics to other tools.</summary>
internal sealed record ExportOptions
{
    /// <summary>The directory for TensorBoard event files, or null to write none.</summary>
    public string? TensorBoard { get; init; }
}
