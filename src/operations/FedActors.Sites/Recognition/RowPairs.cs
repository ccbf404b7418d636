namespace FedActors.Sites.Recognition;

/// <summary>Which known row each row of an export is, as far as that has been found.</summary>
internal sealed class RowPairs
{
    public const int None = -1;

    private readonly bool[] _isTaken;
    private readonly int[] _byRecency;
    private readonly TableExport _export;

    public RowPairs(KnownRows known, TableExport export)
    {
        (_isTaken, _export) = (new bool[known.Ids.Length], export);
        (Places, IsDoubtful) = (new int[export.Rows], new bool[export.Rows]);
        Array.Fill(Places, None);

        // Of two equal rows, the one that was in the latest export is paired first.
        IEnumerable<int> all = Enumerable.Range(0, known.Ids.Length);
        _byRecency = [.. all.Where(known.IsPresent), .. all.Where(place => !known.IsPresent(place))];
    }

    private RowPairs(RowPairs other)
    {
        (_isTaken, _byRecency, _export) = ([.. other._isTaken], other._byRecency, other._export);
        (Places, IsDoubtful, Count) = ([.. other.Places], [.. other.IsDoubtful], other.Count);
    }

    /// <summary>For each row of the export, its position among the known rows, or <see cref="None"/>.</summary>
    public int[] Places { get; }

    /// <summary>For each row of the export, whether it may be some other known row.</summary>
    public bool[] IsDoubtful { get; }

    public int Count { get; private set; }

    /// <summary>Whether the site's key gives its rows other values than before, as a row number does after sorting.</summary>
    public bool IsKeyUnstable { get; set; }

    public RowPairs Copy() => new(this);

    public int[] ListOpenPlaces() => Array.FindAll(_byRecency, place => !_isTaken[place]);

    public int[] ListOpenRows() => [.. Enumerable.Range(0, Places.Length).Where(row => Places[row] == None)];

    public int[] ListPairedRows() => [.. Enumerable.Range(0, Places.Length).Where(row => Places[row] != None)];

    /// <summary>
    /// Pairs the open rows that agree in some columns. If several do, they are paired in order, but only if no run could tell
    /// them apart. Otherwise they stay open, and are doubtful.
    /// </summary>
    /// <param name="all">All shared columns.</param>
    public void Join(SharedColumn[] columns, SharedColumn[] all)
    {
        (int[] places, int[] rows) = (ListOpenPlaces(), ListOpenRows());
        if (places is [] || rows is [])
        {
            return;
        }

        Chains before = new(places, columns.Select(column => column.Known));
        Chains now = new(rows, columns.Select(column => column.Export.Codes));
        HashSet<string> joined = [.. columns.Select(column => column.Export.Name)];
        bool IsOther(ExportColumn column) => column.IsOffered && !joined.Contains(column.Name);
        uint[][] othersBefore = [.. all.Where(column => IsOther(column.Export)).Select(column => column.Known)];
        uint[][] othersNow = [.. _export.Columns.Where(IsOther).Select(column => column.Codes)];
        foreach ((ulong hash, int first) in now.Firsts)
        {
            if (!before.Firsts.TryGetValue(hash, out int partner))
            {
                continue;
            }

            bool isAmbiguous = now.Varies(first, othersNow) || before.Varies(partner, othersBefore);
            for (int at = first; at != None; at = now.Next[at])
            {
                IsDoubtful[rows[at]] = isAmbiguous;
                if (!isAmbiguous && partner != None)
                {
                    (Places[rows[at]], _isTaken[places[partner]]) = (places[partner], true);
                    (partner, Count) = (before.Next[partner], Count + 1);
                }
            }
        }
    }

    /// <summary>Links the rows that agree in some columns. It numbers them by their positions in the list.</summary>
    private sealed class Chains
    {
        private readonly int[] _rows;

        public Chains(int[] rows, IEnumerable<uint[]> columns)
        {
            (_rows, Next, Firsts) = (rows, new int[rows.Length], new(rows.Length));
            var hashes = new ulong[rows.Length];
            foreach (uint[] codes in columns)
            {
                for (int at = 0; at < rows.Length; at++)
                {
                    hashes[at] = ContentHash.Mix(hashes[at] + codes[rows[at]] + 1);
                }
            }

            for (int at = rows.Length - 1; at >= 0; at--)
            {
                ref int first = ref CollectionsMarshal.GetValueRefOrAddDefault(Firsts, hashes[at], out bool exists);
                (Next[at], first) = (exists ? first : None, at);
            }
        }

        public Dictionary<ulong, int> Firsts { get; }

        public int[] Next { get; }

        /// <summary>Whether the rows of a chain differ in any of these columns.</summary>
        public bool Varies(int first, uint[][] columns)
        {
            for (int at = Next[first]; at != None; at = Next[at])
            {
                foreach (uint[] codes in columns)
                {
                    if (codes[_rows[at]] != codes[_rows[first]])
                    {
                        return true;
                    }
                }
            }

            return false;
        }
    }
}
