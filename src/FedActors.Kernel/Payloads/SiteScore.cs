namespace FedActors.Core.Metrics;

/// <summary>What a site found of the received model, on the examples that it keeps for testing.</summary>
/// <param name="By">The measure that the task asked for.</param>
public sealed record SiteScore(ModelMeasure By, double Value);
