namespace FedActors.Simulation.Workloads;

/// <summary>A computation and its sites, which are numbered from 0.</summary>
internal sealed record SimulatedComputation(
    IQuerySource Source, int Sites, Func<ClientId, IQueryAnswerer> AnswererOf, bool IsMasked)
{
    /// <summary>
    /// The names of the run's direct participants: the regions if there are any, otherwise the sites. If null, the
    /// participants' numbers are used.
    /// </summary>
    public IReadOnlyList<string>? Names { get; init; }

    /// <summary>The sites with which the run begins; null for all.</summary>
    public IReadOnlyList<ClientId>? Founders { get; init; }

    /// <summary>The other sites that the run admits when they come.</summary>
    public IReadOnlyList<ClientId> Newcomers { get; init; } = [];

    /// <summary>When the wait for further sites expires, so that the founders begin alone; null if it does not.</summary>
    public TimeSpan? ShortStartAt { get; init; }

    /// <inheritdoc cref="QueryOptions.Core"/>
    public IReadOnlyList<ClientId>? Core { get; init; }

    /// <summary>Returns a site's row count, which determines how long its answers take in virtual time.</summary>
    public Func<ClientId, long> RowsOf { get; init; } = _ => 1;

    /// <summary>Returns the sums that a site accepts, or null if it accepts any. A site with terms also keeps ledgers.</summary>
    public Func<ClientId, QuerySite?> FindTerms { get; init; } = _ => null;

    public Sha256Digest Configuration { get; init; }

    /// <summary>Whether a round sends the further queries of a series as follow-ups.</summary>
    public bool HasFollowUps { get; init; }

    public ClusterTask ToTask()
    {
        IQueryAnswerer[] answerers = [.. Enumerable.Range(0, Sites).Select(site => AnswererOf(new ClientId(site)))];
        return new ClusterTask
        {
            Computation = this with { AnswererOf = site => answerers[site.Value] },
            Centres = Sites,
            ExamplesOf = _ => 1,
            ExpectedExamplesOf = RowsOf,
            TrainerOf = _ => throw new InvariantBrokenException("A computation does not train a model."),
            InitialModel = QueryBlob.Pack([]),
            Strategy = new FedAvg(),
            Configuration = Configuration,
        };
    }
}
