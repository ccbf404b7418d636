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

    /// <summary>Returns for each column the ids of the rows whose cells differ, apart from a step that all have in common.</summary>
    public IEnumerable<IEnumerable<ulong>> ListCorrected(int other)
    {
        KnownRows known = latest();
        return
            from column in known.Columns
            where other != revision && columns.Contains(column.Name)
            select column.ListChanged(Math.Min(other, revision), Math.Max(other, revision)).Select(place => known.Ids[place]);
    }

    /// <summary>Whether any value of these rows differs.</summary>
    public bool Affect(ulong[] rows, int other) => other != revision
        && (latest().Columns.Any(column => columns.Contains(column.Name) && column.ShiftedAt > Math.Min(other, revision))
            || ListCorrected(other).SelectMany(corrected => corrected).Intersect(rows).Any());
}
