namespace FedActors.Core.Queries;

/// <summary>What a site has approved of a computation. Its client declines every task that differs.</summary>
/// <param name="Subject">
/// Names what is studied, whatever the run is called and whoever takes part. Masked sums on one subject over different cohorts
/// disclose their difference, so a site helps with only a few.
/// </param>
internal sealed record QuerySite(bool IsMasked, Sha256Digest Subject);
