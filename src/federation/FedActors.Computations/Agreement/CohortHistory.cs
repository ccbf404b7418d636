namespace FedActors.Computations.Agreement;

/// <summary>
/// The sites with which one site has summed some of the same rows before. Sites that have been in exactly the same sums form a
/// batch, and no combination of those sums separates a batch (So et al., arXiv 2106.03328).
/// </summary>
/// <param name="Groups">The sites that were in every sum of a masked run, for each such run.</param>
/// <param name="Revealed">The sites that have answered outside a core or without masks. They hide nobody.</param>
/// <param name="Core">The core of the latest masked run that had one.</param>
internal sealed record CohortHistory(
    IReadOnlyList<IReadOnlyList<string>> Groups, IReadOnlyList<string> Revealed, IReadOnlyList<string> Core)
{
    public static CohortHistory Empty { get; } = new([], [], []) { Latest = [], Settled = [] };

    /// <summary>The sites of the latest run. A stored description can lack them.</summary>
    public IReadOnlyList<string> Latest { get => field ?? []; init; }

    /// <summary>The sites that an accepted run has already left in a batch of one or two.</summary>
    public IReadOnlyList<string>? Settled { get; init; }

    /// <summary>Returns the sites that a further run could expose. None means that the run needs no decision.</summary>
    /// <param name="together">The sites that are in every sum of that run.</param>
    /// <param name="outside">Its other sites, whose own sums the seed node may learn.</param>
    /// <param name="refuses">Whether a site has said no, so that its return is a change too.</param>
    public string[] ListExposed(IReadOnlyList<string> together, IReadOnlyList<string> outside, Func<string, bool>? refuses = null)
    {
        bool NeedsDecision(string site) => (Latest.Contains(site), together.Contains(site)) switch
        {
            _ when Settled?.Contains(site) != true => true,
            (true, false) => true,
            (false, true) => refuses?.Invoke(site) == true,
            _ => false,
        };

        string[][] before = ListBatches(Groups, Revealed);
        IEnumerable<string> isolated = ListSmallBatches(together, outside)
            .SelectMany(batch => before.Any(known => known.SequenceEqual(batch)) ? batch.Where(NeedsDecision) : batch);

        // A batch must witness its division. Otherwise its sites could leave in separate runs, each relying on the rest.
        IEnumerable<string> unaware = before.Where(batch => batch.Intersect(outside.Concat(Core.Intersect(together))).Any())
            .SelectMany(batch => batch).Except(together).Except(outside);
        return [.. unaware.Union(isolated).Order(StringComparer.Ordinal)];
    }

    /// <summary>Returns the sites that are in a batch of one or two after a further run.</summary>
    public string[] ListSeparated(IReadOnlyList<string> together, IReadOnlyList<string> outside) =>
        [.. ListSmallBatches(together, outside).SelectMany(batch => batch).Order(StringComparer.Ordinal)];

    /// <summary>Returns the sites of the latest run whose own sums the masks have hidden.</summary>
    public IEnumerable<string> ListHidden() => Latest.Except(Revealed.Except(Core));

    /// <summary>Returns every site that the history names.</summary>
    public IEnumerable<string> ListSites() => Groups.SelectMany(group => group).Union(Revealed);

    /// <summary>Returns the history after a run that was accepted.</summary>
    /// <param name="isCore">Whether the sites that were in every sum are the core of a masked run.</param>
    public CohortHistory Add(IReadOnlyList<string> together, IReadOnlyList<string> outside, bool isCore) => new(
        Groups.Any(group => group.SequenceEqual(together)) ? Groups : [.. Groups, together], [.. Revealed.Union(outside)],
        isCore ? together : Core)
    {
        Latest = [.. together.Union(outside)], Settled = [.. (Settled ?? []).Union(ListSeparated(together, outside))],
    };

    private IEnumerable<string[]> ListSmallBatches(IReadOnlyList<string> together, IReadOnlyList<string> outside)
    {
        // A site that has since entered the core may have withdrawn its consent, so that no longer covers its absence.
        IEnumerable<string> revealed = Revealed.Except(Core.Except(together)).Union(outside);
        return ListBatches([.. Groups, together], revealed).Where(batch => batch.Length < SecAggSetting.CohortMin);
    }

    private static string[][] ListBatches(IReadOnlyList<IReadOnlyList<string>> groups, IEnumerable<string> revealed) =>
    [
        .. groups.SelectMany(group => group).Except(revealed).Order(StringComparer.Ordinal)
            .GroupBy(site => string.Concat(groups.Select(group => group.Contains(site) ? '1' : '0')))
            .Select(batch => batch.ToArray()),
    ];
}
