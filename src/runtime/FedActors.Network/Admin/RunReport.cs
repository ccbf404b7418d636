namespace FedActors.Network.Admin;

/// <summary>What an ended run offers for download.</summary>
/// <param name="Files">The report's files by name; empty without a result, and null while the sites score the model.</param>
internal sealed record RunReport(Dictionary<string, string>? Files)
{
    /// <summary>A run file with the run's settings.</summary>
    public string? Settings { get; init; }

    /// <summary>Whether <see cref="AdminPaths.ModelFile"/> serves a model of the run.</summary>
    public bool HasModel { get; init; }

    public bool IsOfStudy { get; init; }
}
