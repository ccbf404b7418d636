namespace FedActors.Computations.Agreement;

/// <summary>
/// The sites with which one site has summed the same rows before. Sites that have been in exactly the same sums form a batch, and
/// no combination of those sums separates a batch (So et al., arXiv 2106.03328).
/// </summary>
/// <param name="Groups">The sites that were in every sum of a masked run, for each such run.</param>
/// <param name="Revealed">The sites that have answered outside a core or without masks. They hide nobody.</param>
/// <param name="Core">The core of the latest masked run that had one.</param>
internal sealed record CohortHistory(
    IReadOnlyList<IReadOnlyList<string>> Groups, IReadOnlyList<string> Revealed, IReadOnlyList<string> Core)
{
    /// <summary>Returns the sites that a further run would leave in a new batch of one or two.</summary>
    /// <param name="together">The sites that are in every sum of that run.</param>
    /// <param name="outside">Its other sites, whose own sums the seed node may learn.</param>
    public string[] ListExposed(IReadOnlyList<string> together, IReadOnlyList<string> outside)
    {
        // A site that has since entered the core may have withdrawn its consent, so that no longer covers its absence.
        IEnumerable<string> revealed = Revealed.Except(Core.Except(together)).Union(outside);
        string[][] before = ListBatches(Groups, Revealed);
        return
        [
            .. ListBatches([.. Groups, together], revealed)
                .Where(batch => batch.Length < SecAggSetting.CohortMin && !before.Any(known => known.SequenceEqual(batch)))
                .SelectMany(batch => batch).Order(StringComparer.Ordinal),
        ];
    }

    private static string[][] ListBatches(IReadOnlyList<IReadOnlyList<string>> groups, IEnumerable<string> revealed) =>
    [
        .. groups.SelectMany(group => group).Except(revealed).Order(StringComparer.Ordinal)
            .GroupBy(site => string.Concat(groups.Select(group => group.Contains(site) ? '1' : '0')))
            .Select(batch => batch.ToArray()),
    ];
}
