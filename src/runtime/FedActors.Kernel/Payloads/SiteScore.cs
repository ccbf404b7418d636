namespace FedActors.Core.Metrics;

/// <summary>The score of the received model on a site's held-out examples.</summary>
/// <param name="By">The measure that the task requested.</param>
internal sealed record SiteScore(ModelMeasure By, double Value);
