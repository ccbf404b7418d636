namespace FedActors.Sites.Recognition;

/// <summary>What has changed in the columns that a run reads, between its revision of the table and another.</summary>
/// <param name="latest">Returns the latest rows, because a concurrent run may have read a later revision.</param>
/// <param name="columns">The keys of the columns.</param>
internal sealed class RowChanges(Func<KnownRows> latest, int revision, IReadOnlySet<string> columns)
{
    public int Revision => revision;

    /// <summary>Returns the ids of the rows that may have had another id.</summary>
    public HashSet<ulong> ListDoubtful(int other)
    {
        (KnownRows known, int since) = (latest(), Math.Min(other, revision));
        return other == revision ? [] : [.. known.Ids.Where((_, place) => known.DoubtedAt[place] > since)];
    }

    /// <summary>
    /// Returns for each column those of the sorted rows that remain in the difference of its sums. If most rows have risen by the
    /// same step, as ages have after a year, it also returns the others.
    /// </summary>
    public IEnumerable<IEnumerable<ulong>> ListCorrected(ulong[] rows, int other)
    {
        KnownRows known = latest();
        foreach (KnownColumn column in known.Columns.Where(column => other != revision && columns.Contains(column.Name)))
        {
            ILookup<uint, ulong> bySteps = column.ListChanged(Math.Min(other, revision), Math.Max(other, revision))
                .Where(row => Array.BinarySearch(rows, known.Ids[row.Key]) >= 0)
                .ToLookup(row => row.Value, row => known.Ids[row.Key]);
            yield return bySteps.SelectMany(same => same);
            if (bySteps.FirstOrDefault(same => 2 * same.Count() > rows.Length) is { } most)
            {
                yield return rows.Except(most);
            }
        }
    }

    /// <summary>Whether any value of these rows differs.</summary>
    public bool Affect(ulong[] rows, int other) => other != revision
        && (latest().Columns.Any(column => columns.Contains(column.Name) && column.ShiftedAt > Math.Min(other, revision))
            || ListCorrected([.. rows.Order()], other).Any(corrected => corrected.Any()));
}
