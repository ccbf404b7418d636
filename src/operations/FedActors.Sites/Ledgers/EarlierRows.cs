namespace FedActors.Sites.Ledgers;

/// <summary>
/// What a node remembers from before its <see cref="RowRecord"/>. Those ledgers know a row by the fingerprint of its cells, which
/// becomes its id, so they go on protecting every row that has not changed meanwhile.
/// </summary>
internal sealed class EarlierRows(string state)
{
    /// <summary>Returns null if the data set has answered no run.</summary>
    public static EarlierRows? Find(string state)
    {
        var folder = DataSetFolder.At(state);
        bool hasAnswered = Directory.Exists(Path.Combine(state, HoldOutHistory.Folder)) || ListAnswered(state).Any()
            || DisclosureLedger.ReadRecorded(folder.Node).Any(each => each.DataSet == folder.Name && each.IsOfRun);
        return hasAnswered ? new(state) : null;
    }

    /// <summary>If a row of the largest answer is missing, any row that the answer lacks may be that row.</summary>
    public void MarkDoubts(SourceRows source, bool[] isDoubtful)
    {
        if (ListAnswered(state).MaxBy(set => set.Count) is not { } largest)
        {
            return;
        }

        bool[] isAnswered = Array.ConvertAll(source.Fingerprints, largest.Contains);
        bool isAnyMissing = isAnswered.AsSpan().Count(true) < largest.Count;
        for (int row = 0; isAnyMissing && row < isDoubtful.Length; row++)
        {
            isDoubtful[row] = !isAnswered[row];
        }
    }

    /// <summary>The hold-out knew a row by the columns that the table had at first. Its ids now cover all columns.</summary>
    public void AdoptSides(SourceRows source)
    {
        string path = Path.Combine(state, HoldOutHistory.Folder, "columns");
        string[] first = File.Exists(path) ? File.ReadAllLines(path) : [];
        Table table = source.Table;
        (int Index, string Item)[] names = [.. table.Layout.Names.Index().Where(name => first.Contains(Wording.Key(name.Item)))];
        if (names.Length == first.Length && first.Length > 0 && first.Length < table.Profile.Columns.Count)
        {
            ulong[] earlier = RowFingerprints.Number(RowFingerprints.HashContents(names, table.Options, table.EachRow()));
            HoldOutHistory.Rename(state, earlier.Zip(source.Fingerprints).ToDictionary());
        }
    }

    private static IEnumerable<RowSet> ListAnswered(string state) => RowHistory.In(state, cellMin: 1).Sets().Values;
}
