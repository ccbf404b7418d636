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

    /// <summary>
    /// The certified names of the sites that must be in every masked sum, if the others may change. It replaces the limit on
    /// cohorts. The site must have accepted its own place inside or outside this core, and all sites need the same subject.
    /// </summary>
    public IReadOnlyList<string>? Core { get; init; }

    /// <summary>Checks a cohort's certified names against the site's history. It returns why the site refuses, or null.</summary>
    public Func<string[], string?>? ReviewCohort { get; init; }

    /// <summary>The certified names of the only sites with which a node shares masks; null for any.</summary>
    public IReadOnlyList<string>? Peers { get; init; }

    /// <summary>Returns the terms of a site in the aggregator's own process, whose certificate has only a number.</summary>
    /// <param name="own">The site's own terms; null if it accepts any sum.</param>
    public static QuerySite Approve(QueryOptions queries, Sha256Digest subject, QuerySite? own = null) =>
        (own ?? new(queries.IsMasked, subject)) with { Core = queries.Core?.Select(site => $"{site}").ToArray() };
}
