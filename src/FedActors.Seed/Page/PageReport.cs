namespace FedActors.Seed.Page;

/// <summary>A study's report, which the dashboard shows and offers for download.</summary>
/// <param name="Files">The contents of each file, keyed by file name.</param>
internal sealed record PageReport(Dictionary<string, string> Files);
