using FedActors.Analyses.PrivateMethods;

namespace FedActors.Analyses.Privacy;

/// <summary>A site's selected rows by person, read by the declared columns. No person's values depend on another's.</summary>
/// <param name="People">Each person's rows, as <see cref="IAnswersByRow.Encode"/> receives them.</param>
internal sealed record PrivateTable(IReadOnlyList<double[][]> People)
{
    private const string CopiesWarning = "many rows are duplicates, as if the table had been appended twice, so their people "
        + "get less protection than epsilon states: remove the copies, or set data.csv.group";

    /// <summary>The line number of each person's first row.</summary>
    public IReadOnlyList<long> Lines { get; init; } = [];

    /// <summary>Each selected row's line number and its person's draw. A draw below the test share makes a test row.</summary>
    public IReadOnlyList<(long Line, double Draw)> Draws { get; init; } = [];

    /// <summary>The names of all columns that the site offers, declared or not; empty for images.</summary>
    public IReadOnlyList<string> Offered { get; init; } = [];

    /// <inheritdoc cref="TableOptions.ListConfirmations"/>
    public IReadOnlyList<Confirmation>? Confirmations { get; init; }

    /// <inheritdoc cref="TableOptions.MissingWords"/>
    public IReadOnlyList<string>? MissingWords { get; init; }

    /// <summary>How well the rows fit the declarations. This must not leave the site.</summary>
    public string Note { get; init; } = "";

    /// <summary>Whether <see cref="Note"/> warns of misread cells or copied rows. This must not leave the site.</summary>
    public bool HasDoubts { get; init; }

    /// <summary>Whether the table looks appended twice. This must not leave the site.</summary>
    public bool HasCopies { get; private init; }

    /// <summary>What one of <see cref="People"/> is in the site's table.</summary>
    public UnitCounts Counts { get; init; } = UnitCounts.Examples;

    /// <summary>A digest that changes if anybody can have moved between training and testing. It stays at the site.</summary>
    public string Version { get; init; } = "";

    /// <summary>Returns a digest of hashes in any order.</summary>
    public static string ComputeVersion(IEnumerable<ulong> hashes) =>
        $"{hashes.Aggregate(0UL, (sum, hash) => unchecked(sum + ContentHash.Mix(hash))):x16}";

    /// <summary>
    /// Adds what a site records when it pays. The version covers all rows, so a refusal cannot tell whether a filter selects a
    /// changed row. Without groups it also covers the draws, which depend on how the site's settings read the cells.
    /// </summary>
    public PrivateTable NoteOrigin(Table table) => this with
    {
        Confirmations = table.Options.ListConfirmations(),
        Counts = UnitCounts.Measure(table, new(table.Options.Group)),
        Version = ComputeVersion(table.Options.Group is { } group
            ? UnitCounts.HashGroups(table, group)
            : RowFingerprints.Of(table).Concat(People.Select(person => BitConverter.DoubleToUInt64Bits(person[0][^1])))),
    };

    /// <summary>Turns off the detection of footers and encodings, by which one row could change how others are read.</summary>
    public static DataOptions Source(DataOptions data)
    {
        TableOptions own = data.Csv.Table;
        own = own with { FooterRows = own.FooterRows ?? 0, Encoding = own.Encoding ?? "utf-8" };
        return data with { Csv = data.Csv with { Table = own } };
    }

    /// <exception cref="DataRequestException">The site does not offer a column.</exception>
    public static PrivateTable Read(Table table, PrivateStudy study)
    {
        IReadOnlyList<StudyColumn> columns = study.Columns;
        CellReader[] cells = [.. columns.Select(column => new CellReader(table, column.Name))];
        Func<CellRows, double>[] read =
            [.. columns.Zip(cells, (column, cell) => column.Levels is { } levels ? cell.Level(levels) : cell.Number)];
        Func<CellRows, bool?> selects = study.Filter is null ? _ => true : CellReader.Test(table, study.Filter);
        Func<CellRows, double[], (string Key, int Copy)?> personOf = Identify(table);
        var people = new OrderedDictionary<(string Key, int Copy), (long Line, List<double[]> Rows)>();
        (int[] unread, int[] outside, int complete) = (new int[columns.Count], new int[columns.Count], 0);
        List<(long Line, double Draw)> draws = [];
        bool[] hasBounds = [.. columns.Select(column => DataRequest.Names(study.Privacy.Bounds.Keys, column.Name))];
        foreach (CellRows row in table.EachRow().Where(row => selects(row) == true))
        {
            var values = new double[columns.Count + 1];
            for (int i = 0; i < columns.Count; i++)
            {
                double value = values[i] = read[i](row);
                unread[i] += double.IsNaN(value) && !cells[i].IsMissing(row) ? 1 : 0;
                outside[i] += hasBounds[i] && !double.IsNaN(value) && columns[i].Clamp(value) != value ? 1 : 0;
            }

            bool isComplete = study.Required.All(column => !double.IsNaN(values[column]));
            complete += isComplete ? 1 : 0;
            if (isComplete && personOf(row, values) is { } person)
            {
                values[^1] = SeededRandom.FirstDouble(
                    ContentHash.Hash(person.Key) ^ study.Privacy.Seed, person.Copy, 0, RandomPurpose.Partition);
                draws.Add((row.Line, values[^1]));
                people.TryAdd(person, (row.Line, []), out int at);
                List<double[]> own = people.GetAt(at).Value.Rows;
                own.AddRange(own.Count == study.Privacy.RowsPerPerson ? [] : [values]);
            }
        }

        int surplus = complete - people.Values.Sum(person => person.Rows.Count);
        bool hasCopies = table.Options is { Group: null, ConfirmedCopies: false }
            && RepeatedRows.AreCopies([.. people.Keys.Select(each => ContentHash.Hash(each.Key))]);
        string?[] notes =
        [
            $"people selected: {people.Count}",
            table.Options.Group is null ? "each row counts as a person, because data.csv.group is not set" : null,
            hasCopies ? CopiesWarning : null,
            surplus > 0 ? $"rows without a group or beyond rows-per-person: {surplus}" : null,
            .. columns.Zip(outside, (column, count) =>
                count == 0 ? null : $"values of \"{column.Name}\" outside its bounds: {count}"),
            .. columns.Zip(unread, (column, count) => count == 0 ? null : $"values of \"{column.Name}\" that count as missing "
                + $"because they are not {(column.Levels is null ? "numbers" : "declared levels")}: {count}"),
            cells.Any(cell => cell.HasOtherDecimal) ? "1,234 is read as 1234 unless data.csv.decimal is set" : null,
        ];
        return new([.. people.Values.Select(person => person.Rows.ToArray())])
        {
            Lines = [.. people.Values.Select(person => person.Line)], Note = string.Join("; ", notes.OfType<string>()),
            HasDoubts = hasCopies || unread.Any(count => count > 0) || cells.Any(cell => cell.HasOtherDecimal), Draws = draws,
            Offered = [.. table.Profile.Columns.Select(column => column.Name).Except(table.Options.Ignored)],
            UnknownIgnored = IgnoredColumns.ListUnknown(table), MissingWords = table.Options.MissingWords, HasCopies = hasCopies,
        };
    }

    /// <inheritdoc cref="RowWarnings.UnknownIgnored"/>
    public IReadOnlyList<string> UnknownIgnored { get; private init; } = [];

    /// <summary>Returns the people whose first row is on one of these lines.</summary>
    public PrivateTable Only(IReadOnlySet<long> lines) => new([.. People.Where((_, i) => lines.Contains(Lines[i]))])
    {
        Draws = [.. Draws.Where(row => lines.Contains(row.Line))], Offered = Offered, MissingWords = MissingWords,
    };

    /// <summary>
    /// A row whose group is missing could be anybody's, so it is left out. In a table without groups, a row is identified by its
    /// values, because its position would change if another row were added.
    /// </summary>
    private static Func<CellRows, double[], (string, int)?> Identify(Table table)
    {
        GroupColumn? groups = table.Options.Group is not { } group ? null
            : new(table.PlaceOf(SchemaFit.Require(table.Profile, group).Name)!.Value, new Cells(table.Options.MissingWords));
        var copies = new Dictionary<string, int>(StringComparer.Ordinal);
        (string, int) Alone(string text) => (text, copies[text] = copies.GetValueOrDefault(text) + 1);
        return (row, values) => groups is not null ? (groups.KeyOf(row) is { } key ? (key, 0) : null)
            : Alone(Convert.ToBase64String(MemoryMarshal.AsBytes(values.AsSpan())));
    }
}
