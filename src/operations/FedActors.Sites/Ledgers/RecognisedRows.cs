namespace FedActors.Sites.Ledgers;

/// <summary>One reading of a site's table, with each row's place in the <see cref="RowRecord"/>.</summary>
/// <param name="known">The record after this reading.</param>
/// <param name="source">Only its line numbers and people are kept.</param>
internal sealed class RecognisedRows(RowRecord record, KnownRows known, SourceRows source, int[] places)
{
    private readonly long[] _lines = source.Table.Lines;
    private readonly People _people = source.People;

    private readonly HashSet<string> _offered = [.. source.Table.Profile.Columns.Select(column => column.Name)
        .Where(name => !DataRequest.Names(source.Table.Options.Ignored, name)).Select(Wording.Key)];

    public int Revision => known.Revision;

    /// <summary>The lasting id of each row of the source.</summary>
    public ulong[] Ids { get; } = Array.ConvertAll(places, place => known.Ids[place]);

    /// <inheritdoc cref="KnownRows.IsUnrecognised"/>
    public bool IsUnrecognised => known.IsUnrecognised;

    /// <inheritdoc cref="RowPairs.IsKeyUnstable"/>
    public bool IsKeyUnstable { get; init; }

    /// <param name="columns">The columns that a run reads. One that is computed can depend on any column of the table.</param>
    public RowChanges FollowColumns(IEnumerable<string> columns, bool computesColumns)
    {
        HashSet<string> read = [.. columns.Select(Wording.Key)];
        return new(() => record.Latest, Revision, computesColumns || !read.IsSubsetOf(_offered) ? _offered : read);
    }

    /// <summary>Durably records that a run may learn from the rows on these lines, unless their sides hold them out.</summary>
    /// <param name="sides">One for each line; null if the run chooses its test rows itself.</param>
    /// <returns>See <see cref="LearntRows.LostRun"/>.</returns>
    public string? Learn(string run, long[] lines, Side[]? sides)
    {
        // If no row is left for training, the test rows train.
        IEnumerable<long> learnt =
            sides?.Contains(Side.Training) == true ? lines.Where((_, row) => sides[row] != Side.Test) : lines;
        IEnumerable<int> hidden = lines is [] ? [] : known.ListHidden();
        var rows = LearntRows.Create(known, learnt.Select(FindPlace).Concat(hidden));
        return record.Add(run, rows with { IncludesTestRows = sides is null });
    }

    /// <summary>Durably records that a run may repeat the answers of an earlier one.</summary>
    public void Inherit(string run, string earlier)
    {
        if (record.Find(earlier) is { } learnt)
        {
            record.Add(run, learnt with { LostRun = null });
        }
    }

    /// <inheritdoc cref="RowRecord.Remove"/>
    public void HoldOut(string run, IEnumerable<long> lines) => record.Remove(run, Revision, lines.Select(FindPlace));

    /// <summary>Returns what these rows are to a run's model. A doubtful row counts as seen, and so does its person.</summary>
    public RowPast Recall(string run, TestRowsOf test)
    {
        LearntRows learnt = record.Find(run) ?? new(Revision, Known: 0, Bits: []);
        bool isKnownToHoldOut = test switch
        {
            TestRowsOf.SameRun when learnt.IncludesTestRows => learnt.Revision == Revision,
            TestRowsOf.SharedSplit => learnt.Revision == 0,
            _ => false,
        };
        var isSeen = new bool[_people.All];
        for (int row = 0; row < places.Length; row++)
        {
            isSeen[_people[row]] |=
                known.DoubtedAt[places[row]] > learnt.Revision || (!isKnownToHoldOut && learnt.Contains(places[row]));
        }

        return new(line => !learnt.IsForgotten && !isSeen[_people[FindRow(line)]], line => FindPlace(line) >= learnt.Known);
    }

    private int FindRow(long line) => Array.BinarySearch(_lines, line);

    private int FindPlace(long line) => places[FindRow(line)];
}
