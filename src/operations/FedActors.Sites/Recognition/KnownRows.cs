namespace FedActors.Sites.Recognition;

/// <summary>
/// Every row that a site's table has had, in the order of first sight. Each export with other contents is a revision. Immutable.
/// </summary>
/// <param name="Secret">The key of the <see cref="CellCodes"/>.</param>
/// <param name="Ids">The lasting id of each row, which is its fingerprint at first sight unless that was taken.</param>
/// <param name="SeenAt">The latest revision that had the row.</param>
/// <param name="DoubtedAt">The latest revision in which the row could have been an earlier one; 0 if it never could.</param>
internal sealed record KnownRows(ulong Secret, int Revision, ulong[] Ids, int[] SeenAt, int[] DoubtedAt, KnownColumn[] Columns)
{
    /// <summary>Whether every row of the latest revision is doubtful, which they all are as soon as most are.</summary>
    public bool IsUnrecognised => DoubtedAt.AsSpan().Count(Revision) == CountPresent();

    /// <param name="revision">The latest revision that other ledgers name.</param>
    public static KnownRows Begin(ulong secret, int revision = 0) =>
        new(secret, revision, Ids: [], SeenAt: [], DoubtedAt: [], Columns: []);

    public bool IsPresent(int place) => SeenAt[place] == Revision;

    /// <summary>Whether one of the last two revisions had the row. The last one alone may have been damaged.</summary>
    public bool IsRecent(int place) => SeenAt[place] >= Revision - 1;

    public int CountPresent() => SeenAt.AsSpan().Count(Revision);

    /// <summary>Returns the absent rows that the present doubtful ones could be.</summary>
    public IEnumerable<int> ListHidden()
    {
        int doubtedAt = DoubtedAt.Where((_, place) => IsPresent(place)).DefaultIfEmpty().Max();
        return Enumerable.Range(0, doubtedAt == 0 ? 0 : Ids.Length).Where(place => SeenAt[place] < doubtedAt);
    }

    /// <summary>Returns what is needed between exports, which takes far less memory.</summary>
    public KnownRows WithoutCodes() => this with { Columns = Array.ConvertAll(Columns, column => column with { Codes = [] }) };

    /// <summary>Returns the rows with an export added, or this instance if the export equals the latest revision.</summary>
    /// <param name="fingerprints">The <see cref="RowFingerprints"/> of the export's rows.</param>
    /// <param name="places">The position of each of the export's rows.</param>
    public KnownRows Add(TableExport export, RowPairs pairs, ulong[] fingerprints, out int[] places)
    {
        int rows = Ids.Length, revision = Revision + 1;
        places = Array.ConvertAll(pairs.Places, place => place == RowPairs.None ? rows++ : place);
        KnownColumn[] columns = ReviseColumns(export, places, rows);
        if (rows == Ids.Length && export.Rows == CountPresent() && Array.TrueForAll(places, IsPresent)
            && columns.SequenceEqual(Columns))
        {
            return this;
        }

        var next = new KnownRows(Secret, revision, Extend(Ids, rows), Extend(SeenAt, rows), Extend(DoubtedAt, rows), columns);
        HashSet<ulong> taken = rows == Ids.Length ? [] : [.. Ids];
        bool isUnrecognised = 2 * pairs.IsDoubtful.AsSpan().Count(true) > export.Rows;
        for (int row = 0; row < places.Length; row++)
        {
            int place = places[row];
            next.SeenAt[place] = revision;
            next.DoubtedAt[place] = isUnrecognised || pairs.IsDoubtful[row] ? revision : next.DoubtedAt[place];
            next.Ids[place] = place < Ids.Length ? Ids[place] : Reserve(fingerprints[row], taken);
        }

        return next;
    }

    private static ulong Reserve(ulong id, HashSet<ulong> taken)
    {
        while (!taken.Add(id))
        {
            id = ContentHash.Mix(id + 1);
        }

        return id;
    }

    private static T[] Extend<T>(T[] values, int length)
    {
        var extended = new T[length];
        values.CopyTo(extended, 0);
        return extended;
    }

    /// <summary>A column that the export lacks is kept, so that a correction is noticed when it returns.</summary>
    private KnownColumn[] ReviseColumns(TableExport export, int[] places, int rows)
    {
        Dictionary<string, uint[]> cells = export.Columns.ToDictionary(column => column.Name, column => column.Codes);
        KnownColumn Lengthen(KnownColumn column) =>
            rows == Ids.Length ? column : column with { Codes = Extend(column.Codes, rows) };
        KnownColumn Revise(KnownColumn column) => cells.TryGetValue(column.Name, out uint[]? own)
            ? column.Revise(own, places, rows, Revision + 1)
            : Lengthen(column);

        IEnumerable<KnownColumn> added = export.Columns.ExceptBy(Columns.Select(column => column.Name), column => column.Name)
            .Select(column => new KnownColumn(column.Name, KnownColumn.Place([], column.Codes, places, rows), [], ShiftedAt: 0));
        return [.. Columns.Select(Revise), .. added];
    }
}
