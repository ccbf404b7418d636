namespace FedActors.Sites.Ledgers;

/// <summary>
/// What a node remembers from before its <see cref="RowRecord"/>. Those ledgers know a row by the fingerprint of its cells, which
/// becomes its id, so they go on protecting every row that has not changed meanwhile.
/// </summary>
internal sealed class EarlierRows
{
    private readonly string _state;
    private readonly SourceRows _source;
    private readonly HashSet<ulong> _sided;

    // The hold-out knew a row by the columns that the table had at first.
    private readonly ulong[] _ofHoldOut;

    private EarlierRows(string state, SourceRows source)
    {
        (_state, _source, _sided) = (state, source, HoldOutHistory.ListRows(state));
        string path = Path.Combine(state, HoldOutHistory.Folder, "columns");
        string[] first = File.Exists(path) ? File.ReadAllLines(path) : [];
        Table table = source.Table;
        (int Index, string Item)[] names = [.. table.Layout.Names.Index().Where(name => first.Contains(Wording.Key(name.Item)))];
        _ofHoldOut = names.Length == first.Length && first.Length > 0 && first.Length < table.Profile.Columns.Count
            ? ContentHash.Number(RowFingerprints.HashContents(names, table.Options, table.EachRow()))
            : source.Fingerprints;
    }

    /// <summary>
    /// Whether rows have kept their sides. If the hold-out remembers far more rows than are left, earlier exports were taken for
    /// new rows, and drawn again.
    /// </summary>
    public bool HaveKeptSides => 3 * _ofHoldOut.Count(_sided.Contains) >= 2 * _sided.Count;

    /// <summary>Returns null if the data set has answered no run.</summary>
    public static EarlierRows? Find(string state, SourceRows source)
    {
        var folder = DataSetFolder.At(state);
        bool hasAnswered = Directory.Exists(Path.Combine(state, HoldOutHistory.Folder)) || ListAnswered(state).Any()
            || ListRuns(folder).Any();
        return hasAnswered ? new(state, source) : null;
    }

    /// <summary>Returns the runs to which a data set has disclosed something.</summary>
    public static IEnumerable<string> ListRuns(DataSetFolder folder) => DisclosureLedger.ReadRecorded(folder.Node)
        .Where(each => each.DataSet == folder.Name && each.IsOfRun).Select(each => each.Run);

    /// <summary>If a row of the hold-out or of the largest answer is missing, any row that they lack may be that row.</summary>
    public void MarkDoubts(bool[] isDoubtful)
    {
        RowSet largest = ListAnswered(_state).MaxBy(set => set.Count) ?? RowSet.Of([]);
        bool[] isAnswered = Array.ConvertAll(_source.Fingerprints, largest.Contains);
        bool[] hasSide = Array.ConvertAll(_ofHoldOut, _sided.Contains);
        bool isAnyMissing = isAnswered.AsSpan().Count(true) < largest.Count || hasSide.AsSpan().Count(true) < _sided.Count;
        for (int row = 0; isAnyMissing && row < isDoubtful.Length; row++)
        {
            // Only the answers protect against differencing, so a side alone does not identify a row beside them.
            isDoubtful[row] = largest.Count > 0 ? !isAnswered[row] : !hasSide[row];
        }
    }

    /// <summary>Gives the rows their sides under their ids, which cover all columns.</summary>
    public void AdoptSides()
    {
        if (_ofHoldOut != _source.Fingerprints)
        {
            HoldOutHistory.Rename(_state, _ofHoldOut.Zip(_source.Fingerprints).ToDictionary());
        }
    }

    private static IEnumerable<RowSet> ListAnswered(string state) => RowHistory.In(state, cellMin: 1).Sets().Values;
}
