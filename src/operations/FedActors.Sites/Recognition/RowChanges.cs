namespace FedActors.Sites.Recognition;

/// <summary>What has changed in the columns that a run reads, between its revision of the table and another.</summary>
/// <param name="latest">Returns the latest rows, because a concurrent run may have read a later revision.</param>
/// <param name="columns">The keys of the columns.</param>
internal sealed class RowChanges(Func<KnownRows> latest, int revision, IReadOnlySet<string> columns)
{
    public int Revision => revision;

    /// <summary>Returns the ids of the rows that may have had another id in the earlier of the two revisions.</summary>
    public HashSet<ulong> ListDoubtful(int other)
    {
        (KnownRows known, int since) = (latest(), Math.Min(other, revision));
        bool hasDoubts = other != revision && known.DoubtedAt.AsSpan().ContainsAnyExceptInRange(0, since);
        return hasDoubts ? [.. known.Ids.Where((_, place) => known.DoubtedAt[place] > since)] : [];
    }

    /// <summary>
    /// Returns for each column and each other revision those of the sorted rows that remain in the difference of the sums. If
    /// most rows have risen by the same step, as ages have after a year, it also returns the others. A list is valid only until
    /// the next one is asked for.
    /// </summary>
    public IEnumerable<IEnumerable<ulong>> ListCorrected(ulong[] rows, int[] others)
    {
        KnownRows known = latest();
        bool IsAmongRows(int place) => Array.BinarySearch(rows, known.Ids[place]) >= 0;
        IEnumerable<Dictionary<int, uint>> Compare(KnownColumn column) => others.Where(other => other > revision)
            .SelectMany(later => column.ListChanged([revision], later, IsAmongRows))
            .Concat(column.ListChanged([.. others.Where(other => other < revision)], revision, IsAmongRows));

        foreach (Dictionary<int, uint> steps in known.Columns.Where(column => columns.Contains(column.Name)).SelectMany(Compare))
        {
            yield return steps.Keys.Select(place => known.Ids[place]);
            if (2 * steps.Count > rows.Length && steps.Values.CountBy(step => step).MaxBy(same => same.Value) is var most
                && 2 * most.Value > rows.Length)
            {
                yield return rows.Except(steps.Where(row => row.Value == most.Key).Select(row => known.Ids[row.Key]));
            }
        }
    }

    /// <summary>Whether any value of these rows differs.</summary>
    public bool Affect(ulong[] rows, int other) => other != revision
        && (latest().Columns.Any(column => columns.Contains(column.Name) && column.ShiftedAt > Math.Min(other, revision))
            || ListCorrected([.. rows.Order()], [other]).Any(corrected => corrected.Any()));
}
