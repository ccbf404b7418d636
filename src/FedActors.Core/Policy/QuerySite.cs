namespace FedActors.Core.Queries;

/// <summary>
/// The terms of a computation that a site has approved. The site declines every task that differs from these terms.
/// </summary>
/// <param name="Subject">
/// Identifies the study independently of the run's name and cohort. Subtracting two sums of the same study over different
/// cohorts reveals information about the sites that are in only one cohort, so a site joins only a few cohorts per study.
/// </param>
internal sealed record QuerySite(bool IsMasked, Sha256Digest Subject)
{
    /// <summary>
    /// Replaces the limit on cohorts. It returns why the site must not answer among these certified sites, or null.
    /// </summary>
    public Func<ClientId[], string?>? AdmitCohort { get; init; }

    /// <summary>The certified names of the only sites with which a node shares masks; null for any.</summary>
    public IReadOnlyList<string>? Peers { get; init; }
}
