namespace FedActors.Sites.Recognition;

/// <summary>The present contents of a site's table, as <see cref="CellCodes"/>.</summary>
internal sealed record TableExport(ExportColumn[] Columns, int Rows)
{
    /// <summary>Why the site's key does not identify the rows, as a sentence; null if it does, or if there is none.</summary>
    public string? KeyProblem { get; private init; }

    public static TableExport Read(Table table, ulong secret)
    {
        string[] key = table.Options.Columns.ListStated(ColumnUse.RowKey);
        string[] names = [.. table.Profile.Columns.Select(column => column.Name)
            .Where(name => !RowIndex.IsIndexName(name) || DataRequest.Names(key, name)).DistinctBy(Wording.Key)];
        int[] places = Array.ConvertAll(names, name => table.PlaceOf(name)!.Value);
        var words = new Cells(table.Options.MissingWords);
        CellCodes[] coders = Array.ConvertAll(names, name => new CellCodes(secret, Wording.Key(name), words));
        uint[][] codes = Array.ConvertAll(names, _ => new uint[table.Lines.Length]);
        var check = new KeyCheck(table, key, words);
        (double[] numbers, NumberSigns[] signs) = (new double[places.Length], new NumberSigns[places.Length]);
        foreach ((int row, CellRows cells) in table.EachRow().Take(table.Lines.Length).Index())
        {
            check.Add(cells);
            cells.ReadPlain(places, numbers, signs);
            for (int column = 0; column < places.Length; column++)
            {
                codes[column][row] = coders[column].TryEncode(numbers[column]) ?? coders[column].Encode(cells[places[column]]);
            }
        }

        ExportColumn Describe(string name, uint[] own) => new(Wording.Key(name), own)
        {
            IsOffered = !DataRequest.Names(table.Options.Ignored, name),
            IsKey = check.Problem is null && DataRequest.Names(key, name),
        };

        return new([.. names.Zip(codes, Describe)], table.Lines.Length) { KeyProblem = check.Problem };
    }

    /// <summary>Finds the first row whose key is empty or repeated.</summary>
    private sealed class KeyCheck(Table table, string[] key, Cells words)
    {
        private readonly int[] _places = [.. key.Select(table.PlaceOf).OfType<int>()];
        private readonly Dictionary<ulong, long> _lines = [];

        public string? Problem { get; private set; } = Array.Find(key, name => table.PlaceOf(name) is null) is { } absent
            ? $"the row key \"{absent}\" is not a column of the table."
            : null;

        public void Add(CellRows row)
        {
            if (_places is [] || Problem is not null)
            {
                return;
            }

            ulong value = 0;
            foreach (int place in _places)
            {
                if (words.IsMissing(row[place]))
                {
                    Problem = $"line {row.Line}: the row key {Quote.List(key)} is empty.";
                    return;
                }

                value = ContentHash.Hash(row[place], value);
            }

            ref long first = ref CollectionsMarshal.GetValueRefOrAddDefault(_lines, value, out bool isRepeated);
            Problem = isRepeated ? $"line {row.Line}: the row key {Quote.List(key)} repeats that of line {first}." : null;
            first = row.Line;
        }
    }
}

/// <param name="Name">The <see cref="Wording.Key"/> of the column's name.</param>
internal sealed record ExportColumn(string Name, uint[] Codes)
{
    /// <summary>Whether a run can read the column.</summary>
    public bool IsOffered { get; init; }

    /// <summary>Whether the site has declared the column as its row key, or as a part of it.</summary>
    public bool IsKey { get; init; }
}
