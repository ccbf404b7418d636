namespace FedActors.Seed.Page;

/// <summary>A study's report, which the page shows and offers for download.</summary>
/// <param name="Files">The text of each file, by its name.</param>
internal sealed record PageReport(Dictionary<string, string> Files);
