namespace FedActors.Data.Tables.Scanning;

/// <summary>Builds notes for the user about unexpected findings in a table file.</summary>
internal static class TableNotes
{
    public static IReadOnlyList<string> Of(TableFile file, TableLayout layout, TableScan scan, TableOptions options)
    {
        var notes = new List<string>();
        void Say(bool holds, string note)
        {
            if (holds)
            {
                notes.Add(note);
            }
        }

        Say(file.Entry is not null, $"the table in the archive is {file.Entry}");
        Say(file.Parquet is { Parts: [{ Name.Length: > 0 }, ..] }, $"the table has {file.Parquet?.Parts.Count} Parquet part{(file.Parquet?.Parts.Count == 1 ? "" : "s")}");
        Say(file.SkippedFiles.Count > 0, $"files that are not Parquet are skipped: {Quote.List(file.SkippedFiles)}");
        Say(file.Parquet is { Unread.Count: > 0 }, $"columns of lists, maps or other compound values are read as empty: {Quote.List(file.Parquet?.Unread ?? [])}");
        Say(file.Sheet is not null, $"the table is in the sheet \"{file.Sheet}\"; set data.csv.sheet to use another");
        Say(file.Kind == TableFileKind.Text && layout.Delimiter != ',' && options.Delimiter is null, $"fields are separated by {NameOf(layout.Delimiter)}");
        Say(layout.HeaderLine == 0, $"there is no header line: the columns are called c1 to c{layout.Names.Count}");
        Say(layout.HeaderLine > 1, $"the column names are on line {layout.HeaderLine}");
        Say(layout.HasUnits, $"line {layout.LinesBefore} contains units and is skipped");
        Say(layout.OmitsLastFields, $"rows that are one field short have no value for \"{layout.Names[^1]}\"");
        Say(scan.NamesAgain > 0,
            $"skipped {scan.NamesAgain} row{(scan.NamesAgain == 1 ? " that repeats" : "s that repeat")} the header");
        Say(scan.EmptyRows > 0, $"{scan.EmptyRows} empty row{(scan.EmptyRows == 1 ? " is" : "s are")} skipped");
        NumberSigns signs = scan.Columns.Aggregate(NumberSigns.None, (all, column) => all | (column?.NumberSigns ?? 0));
        Say((signs & NumberSigns.CommaIsDecimal) != 0, "numbers have decimal commas");
        notes.AddRange(scan.Columns.OfType<ColumnScan>().Where(column => column.Role is { IsLabel: true, IsCategory: true })
            .Select(label => Dashes.AmongClasses(label, options)).OfType<string>());
        Say((signs & NumberSigns.Brackets) != 0, "numbers in brackets are negative: (12) is -12");
        Say((signs & NumberSigns.Percent) != 0, "percentages are read as fractions: 12 % is 0.12");
        string? infinities = SuppliedColumn.DescribeInfinities(options.Supplied ?? [], layout.Names);
        Say(infinities is not null, infinities!);
        return notes;
    }

    /// <summary>
    /// Returns the note for an unnamed first column that holds only row numbers or row names, as written by pandas and R.
    /// </summary>
    public static string OfIndex(ColumnProfile index) =>
        $"the first column has no name and is skipped as a row index ({index.PassedOver})";

    public static IReadOnlyList<ReaderDecision> Decisions(
        TableScan scan, IEnumerable<ColumnProfile> profiles, TableOptions options) =>
    [
        .. ReaderDecision.Combine(scan.Columns.Zip(profiles)
            .SelectMany(each => each.First is { } column ? new ColumnDecisions(column, each.Second, options).Run() : [])),
        .. scan.FooterDecisions,
        .. new[] { OddNumbers.Find(ListUnasked(scan, profiles, options)) }.OfType<ReaderDecision>(),
    ];

    private static IEnumerable<ColumnScan> ListUnasked(
        TableScan scan, IEnumerable<ColumnProfile> profiles, TableOptions options) =>
        from each in scan.Columns.Zip(profiles)
        where each.First is not null && !each.Second.HasOpenMeaning && !options.ConfirmsValues(each.First.Name)
        select each.First;

    private static string NameOf(char delimiter) => delimiter switch
    {
        ';' => "semicolons", '\t' => "tabs", '|' => "bars", ' ' => "spaces", _ => $"\"{delimiter}\"",
    };
}
