namespace FedActors.Sites.Recognition;

/// <summary>
/// Finds the known rows in an export, by the site's key or by the columns that have stayed the same. A sample of rows is compared
/// with all others to learn which columns those are, and exact joins then pair the rest. See decision 87.
/// </summary>
internal sealed class RowMatcher
{
    // The comparisons of cells that one search for similar rows may cost, and the limits of its sample.
    private const long ComparisonsMax = 1 << 28, SampleMin = 32, SampleMax = 256;

    // A change must occur in this many sampled rows to count as a change of the table, and not of a row.
    private const int EvidenceMin = 10;

    // How many rows may agree with a row by chance: in the columns that all rows have kept, and in those that one row has.
    private const double ChanceInTable = 0.5, ChanceInRow = 0.01;

    private const double StableShare = 0.8, RecognisedShareMin = 0.1;
    private const int SearchesMax = 8, JoinsPerSearch = 16, WeightUnit = 1000;

    private readonly KnownRows _known;
    private readonly TableExport _export;
    private readonly ColumnEvidence _evidence;
    private SharedColumn[] _columns;
    private RowPairs _pairs;

    private RowMatcher(KnownRows known, TableExport export)
    {
        (_known, _export, _pairs, _evidence) = (known, export, new(known, export), new(export.Rows));

        // A column with one value, such as the day of the export, tells no rows apart.
        _columns =
        [
            .. from column in export.Columns
               join earlier in known.Columns on column.Name equals earlier.Name
               where column.Codes.AsSpan().ContainsAnyExcept(column.Codes[0]) || export.Rows == 1
               select new SharedColumn(column, earlier.Codes),
        ];
    }

    private SharedColumn[] Key => Array.FindAll(_columns, column => column.Export.IsKey);

    /// <summary>The most rows that can be paired, apart from those that return after an absence.</summary>
    private int PairsMax => Math.Min(_export.Rows, _known.CountPresent());

    public static RowPairs Match(KnownRows known, TableExport export) => new RowMatcher(known, export).Run();

    private static double LogChoose(int all, int some) =>
        Enumerable.Range(1, some).Sum(at => Math.Log((all - some + at) / (double)at));

    private RowPairs Run()
    {
        if (!_known.Columns.IntersectBy(_export.Columns.Select(column => column.Name), column => column.Name).Any())
        {
            Array.Fill(_pairs.IsDoubtful, _known.Ids.Length > 0);
            return _pairs;
        }

        _pairs.Join(_columns, _columns);
        if (2 * _pairs.Count < PairsMax)
        {
            FollowShifts();
        }

        JoinByKey();
        for (int search = 0, paired = -1; search < SearchesMax && paired < _pairs.Count; search++)
        {
            paired = _pairs.Count;
            JoinSimilar();
        }

        _pairs.Join(Array.FindAll(_columns, column => column.Export.IsOffered), _columns);
        MarkDoubts();
        return _pairs;
    }

    /// <summary>Tries again after adding to each known number the step by which its column has risen, as ages do.</summary>
    private void FollowShifts()
    {
        var again = new RowPairs(_known, _export);
        Neighbours[] near = FindNeighbours(again);
        uint FindStep(SharedColumn column) => near
            .Select(pair => (Before: column.Known[pair.Place], Now: column.Export.Codes[pair.Row]))
            .Where(cell => CellCodes.IsNumber(cell.Before & cell.Now)).CountBy(cell => cell.Now - cell.Before)
            .Where(step => step.Value >= Math.Min(EvidenceMin, near.Length)).DefaultIfEmpty().MaxBy(step => step.Value).Key;

        SharedColumn[] shifted =
            Array.ConvertAll(_columns, column => column with { Known = CellCodes.Shift(column.Known, FindStep(column)) });
        again.Join(shifted, shifted);
        if (again.Count >= _pairs.Count)
        {
            (_columns, _pairs) = (shifted, again);
        }
    }

    private void JoinByKey()
    {
        if (Key is not [_, ..] key)
        {
            return;
        }

        SharedColumn[] others = [.. _columns.Except(key)];
        Neighbours[] sure = [.. FindNeighbours(_pairs).Where(pair => IsSure(pair, Array.FindAll(others, pair.AgreeIn)))];
        int renumbered = sure.Count(pair => !Array.TrueForAll(key, pair.AgreeIn));
        _pairs.IsKeyUnstable = (renumbered >= EvidenceMin && 2 * renumbered > sure.Length)
            || (_pairs.Count < PairsMax && PairsStrangers(key, others));
        if (!_pairs.IsKeyUnstable)
        {
            _pairs.Join(key, _columns);
        }
    }

    /// <summary>
    /// Whether the key pairs rows that are no more alike than strangers, while the other columns find them exact partners. That
    /// shows a row number even in a table in which no single row stands out.
    /// </summary>
    private bool PairsStrangers(SharedColumn[] key, SharedColumn[] others)
    {
        RowPairs Continue(SharedColumn[] columns)
        {
            RowPairs copy = _pairs.Copy();
            copy.Join(columns, _columns);
            return copy;
        }

        RowPairs byKey = Continue(key);
        int[] rows = Array.FindAll(byKey.ListPairedRows(), row => _pairs.Places[row] == RowPairs.None);
        bool IsAlike(SharedColumn column) => 2.0 * rows.Count(row => column.Agrees(byKey.Places[row], row)) / rows.Length
            > 1 + Math.Exp(-_evidence.Weigh(column.Export));
        return rows.Length >= EvidenceMin && others is not [] && !others.Any(IsAlike)
            && Continue(others).Count - _pairs.Count >= StableShare * rows.Length;
    }

    /// <summary>Joins on the columns that nearly all similar rows have kept, and then on those that single ones have.</summary>
    private void JoinSimilar()
    {
        Neighbours[] near = FindNeighbours(_pairs);
        Neighbours[] likely = Array.FindAll(near, pair => Expect(pair, Array.FindAll(_columns, pair.AgreeIn)) <= ChanceInTable);
        SharedColumn[] stable = Array.FindAll(
            _columns, column => likely.Count(pair => pair.AgreeIn(column)) >= StableShare * likely.Length);
        if (likely.Length >= EvidenceMin && Expect(likely[0], stable) <= ChanceInTable)
        {
            _pairs.Join(stable, _columns);
        }

        IEnumerable<SharedColumn[]> kept = near.Where(pair => _pairs.Places[pair.Row] == RowPairs.None)
            .Select(pair => (Pair: pair, Kept: Array.FindAll(_columns, pair.AgreeIn))).Where(each => IsSure(each.Pair, each.Kept))
            .GroupBy(each => string.Join('\n', each.Kept.Select(column => column.Export.Name)), each => each.Kept)
            .OrderByDescending(same => same.Count()).Take(JoinsPerSearch).Select(same => same.First());
        foreach (SharedColumn[] columns in kept.OrderByDescending(Weigh).ToArray())
        {
            _pairs.Join(columns, _columns);
        }
    }

    private double Weigh(SharedColumn[] columns) => _evidence.Weigh(columns.Select(column => column.Export));

    /// <summary>Returns how many candidates are expected to agree with a row in these columns by chance.</summary>
    private double Expect(Neighbours pair, SharedColumn[] columns) => pair.Candidates * Math.Exp(-Weigh(columns));

    /// <summary>Any set of as many columns would have counted as agreement, which multiplies the chance.</summary>
    private bool IsSure(Neighbours pair, SharedColumn[] kept) =>
        Math.Log(pair.Candidates / ChanceInRow) + LogChoose(_columns.Length, kept.Length) <= Weigh(kept);

    /// <summary>Returns for a sample of the open rows on the smaller side the most similar open row on the other.</summary>
    private Neighbours[] FindNeighbours(RowPairs pairs)
    {
        (int[] places, int[] rows) = (pairs.ListOpenPlaces(), pairs.ListOpenRows());
        if (places is [] || rows is [] || _columns is [])
        {
            return [];
        }

        Array.Sort(places);
        bool samplesKnown = places.Length < rows.Length;
        (int[] few, int[] many) = samplesKnown ? (places, rows) : (rows, places);
        uint[] Read(SharedColumn column, bool isKnown) => isKnown ? column.Known : column.Export.Codes;
        uint[][] candidates = Array.ConvertAll(_columns, column => SharedColumn.Gather(Read(column, !samplesKnown), many));
        long count = Math.Clamp(ComparisonsMax / many.Length / _columns.Length, SampleMin, SampleMax);
        int[] sample = ColumnEvidence.Sample(few, count);
        uint[][] wanted = Array.ConvertAll(sample, own => Array.ConvertAll(_columns, column => Read(column, samplesKnown)[own]));
        Neighbours Pair(int own, int best) =>
            samplesKnown ? new(own, many[best], many.Length) : new(many[best], own, many.Length);
        return [.. sample.Zip(SharedColumn.FindBest(candidates, wanted, ListWeights()), Pair)];
    }

    /// <summary>A row with an unknown key is new. Without a key, it may be a row that has just gone missing.</summary>
    private void MarkDoubts()
    {
        if (Key is not [] && !_pairs.IsKeyUnstable)
        {
            return;
        }

        if (_pairs.Count < RecognisedShareMin * PairsMax)
        {
            // Similar rows are then similar by chance, and must not replace the known ones.
            _pairs = new(_known, _export);
            _pairs.Join(_columns, _columns);
            Array.Fill(_pairs.IsDoubtful, true);
            return;
        }

        new RowDoubts(_pairs, _columns, _evidence).Mark(Array.FindAll(_pairs.ListOpenPlaces(), _known.IsRecent));
    }

    private uint[] ListWeights() => Array.ConvertAll(_columns, column => (uint)(WeightUnit * _evidence.Weigh(column.Export)));

    /// <summary>A known row and a row of the export. One is the most similar to the other among some candidates.</summary>
    private sealed record Neighbours(int Place, int Row, int Candidates)
    {
        public bool AgreeIn(SharedColumn column) => column.Agrees(Place, Row);
    }
}
