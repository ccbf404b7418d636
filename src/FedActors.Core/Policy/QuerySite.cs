namespace FedActors.Core.Queries;

/// <summary>The terms of a computation that a site has approved. Its client declines every task that differs from them.</summary>
/// <param name="Subject">
/// Identifies the study independently of the run's name and cohort. Masked sums on one subject over different cohorts reveal
/// their difference, so a site takes part in only a few.
/// </param>
internal sealed record QuerySite(bool IsMasked, Sha256Digest Subject);
