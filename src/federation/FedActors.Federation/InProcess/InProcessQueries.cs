namespace FedActors.Federation.InProcess;

/// <summary>Runs a computation in this process, using the same rounds, secure aggregation and journal as a cluster.</summary>
internal static class InProcessQueries
{
    /// <summary>
    /// Starts the computation, or resumes it after the last round in the journal, and returns when the computation has ended.
    /// </summary>
    /// <param name="run">Options from <see cref="RunOptions.ForQueries"/>, for sites that are numbered from 0.</param>
    /// <param name="models">The store for queries and the result. It must accept vectors of any length.</param>
    /// <exception cref="MalformedInputException">
    /// The journal belongs to another configuration, or the computation's stored state is missing.
    /// </exception>
    public static QueryOutcome Run(
        RunOptions run, Sha256Digest configuration, IQuerySource source, Func<ClientId, IQueryAnswerer> answererOf, int threads,
        ILocalJournal journal, IModelStore models, Action<Instant, RunEvent>? observe, CancellationToken stop,
        Func<ClientId, QuerySite?>? findTerms = null, bool skipsPairMasks = false)
    {
        QueryWork[] work = [.. run.Queries!.Cohort.Select(site => new QueryWork(answererOf(site), run.Queries.IsMasked))];
        var sites = new InProcessSites(work.Length, _ => 1, site => work[site.Value], threads)
        {
            FindTerms = findTerms, SkipsPairMasks = skipsPairMasks,
        };
        using var host = new InProcessHost(run, sites, journal);
        host.RequireConfiguration(configuration);
        AggregatorPorts ports = host.Ports(models, new FedAvg(), () => QueryBlob.Pack([])) with
        {
            Queries = source,
            ServerVectors = journal.OpenServerVectors(null),
            Observe = observe,
        };
        return QueryOutcome.Of(host.Run(ports, configuration, stop), models);
    }
}
