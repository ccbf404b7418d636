namespace FedActors.Sites.Ledgers;

/// <summary>A set of rows at this site, whose sorted fingerprints are read on demand.</summary>
internal sealed record RowSet(string Digest, int Count, Lazy<ulong[]> Sorted)
{
    public static RowSet Of(IEnumerable<ulong> fingerprints)
    {
        ulong[] rows = fingerprints as ulong[] ?? [.. fingerprints], sorted = RowHistory.Sorted(rows);
        return new(RowHistory.Digest(rows), sorted.Length, new(sorted));
    }

    public bool Contains(ulong row) => Array.BinarySearch(Sorted.Value, row) >= 0;
}

/// <summary>The rows behind one run's sums, as far as this site knows them.</summary>
/// <param name="Others">The number of rows that the other sites added; null if unknown.</param>
/// <param name="IsBySite">Whether this site's own sums can be derived from the run's answers.</param>
internal sealed record SummedRows(RowSet Own, long? Others, bool IsBySite)
{
    /// <summary>Whether the run selected other rows here than the study that is being checked.</summary>
    public bool HasOtherSelection { get; init; }

    /// <summary>Whether the run had other sites than the study that is being checked.</summary>
    public bool HasOtherSites { get; init; }

    /// <inheritdoc cref="AnsweredStudy.RowsPerPerson"/>
    public int RowsPerPerson { get; init; }
}
