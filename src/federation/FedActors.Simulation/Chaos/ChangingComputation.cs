namespace FedActors.Simulation.Chaos;

/// <summary>A <see cref="ChaosComputation"/> whose sites may change. It fails on any sum that is not its cohort's.</summary>
/// <remarks>Its state and its queries end with one byte for each site: the site's stride, or 0 if it is absent.</remarks>
/// <param name="founders">The number of sites with which the run begins.</param>
internal sealed class ChangingComputation(ChaosComputation inner, int sites, int founders) : IQuerySource
{
    private const int ScoringQueries = 2;

    /// <summary>The sites that have not agreed that the seed node learns their sums.</summary>
    public IReadOnlyList<ClientId> Objectors { get; init; } = [];

    public byte[] Start() => [.. inner.Start(), .. Enumerable.Range(0, sites).Select(site => (byte)(site < founders ? 1 : 0))];

    public Query? Ask(ReadOnlyMemory<byte> state) => inner.Ask(state[..^sites]) is not { } query ? null : query with
    {
        Body = state.ToArray(), IsSampled = true, IsScoring = state.Span[0] >= inner.Rounds - ScoringQueries,
    };

    public bool IsCheckpointDue(ReadOnlyMemory<byte> state) => inner.IsCheckpointDue(state);

    public (byte[] State, bool MayLag) Restore(byte[] checkpoint) => inner.Restore(checkpoint);

    public Query Describe(byte[] query) => inner.Describe(query);

    public byte[] Update(ReadOnlyMemory<byte> state, ReadOnlyMemory<long> total)
    {
        long expected = ListSites().Where(site => ReadStride(state.Span, site) > 0)
            .Aggregate(0L, (sum, site) => unchecked(sum + ChaosComputation.AnswerOf(site, state.Span)[0]));
        return total.Span[0] == expected
            ? [.. inner.Update(state[..^sites], total), .. state.Span[^sites..]]
            : throw new MalformedInputException("chaos", "a sum does not consist of the answers of its query's cohort.");
    }

    public byte[] Regroup(ReadOnlyMemory<byte> state, IReadOnlyList<Attendee> cohort) =>
    [
        .. state.Span[..^sites],
        .. ListSites().Select(site => (byte)(cohort.FirstOrDefault(each => each.Site == $"{site}")?.Stride ?? 0)),
    ];

    public byte[] Finish(ReadOnlyMemory<byte> state) => inner.Finish(state);

    public int ReadStride(ReadOnlySpan<byte> query, ClientId site) => query[^sites..][site.Value];

    public ClientId[] ListSites() => [.. Enumerable.Range(0, sites).Select(site => new ClientId(site))];
}
