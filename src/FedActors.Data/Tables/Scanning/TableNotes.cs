namespace FedActors.Data.Tables.Scanning;

/// <summary>Builds notes for the user about unexpected findings in a table file.</summary>
internal static class TableNotes
{
    public static IReadOnlyList<string> Of(TableFile file, TableLayout layout, TableScan scan, IReadOnlyList<ColumnProfile> profiles, TableOptions options)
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
        Say(file.SkippedFiles.Count > 0, $"files that are not Parquet are skipped: {Cells.List(file.SkippedFiles)}");
        Say(file.Parquet is { Unread.Count: > 0 }, $"columns of lists, maps or other compound values are read as empty: {Cells.List(file.Parquet?.Unread ?? [])}");
        Say(file.Sheet is not null, $"the table is in the sheet \"{file.Sheet}\"; set data.csv.sheet to use another");
        Say(file.AssumedEncoding is not null,
            $"the text is not UTF-8 and is read as {file.AssumedEncoding}; set data.csv.encoding to use another encoding");
        Say(file.IsDamaged, "the text is UTF-8 except for a few invalid bytes, which are replaced by \uFFFD");
        Say(file.Kind == TableFileKind.Text && layout.Delimiter != ',' && options.Delimiter is null, $"fields are separated by {NameOf(layout.Delimiter)}");
        Say(layout.HeaderLine == 0, $"there is no header line: the columns are called c1 to c{layout.Names.Count}");
        Say(layout.HeaderLine > 1, $"the column names are on line {layout.HeaderLine}");
        Say(layout.HasUnits, $"line {layout.LinesBefore} contains units and is skipped");
        Say(scan.NamesAgain > 0,
            $"skipped {scan.NamesAgain} row{(scan.NamesAgain == 1 ? " that repeats" : "s that repeat")} the header");
        Say(scan.EmptyRows > 0, $"{scan.EmptyRows} empty row{(scan.EmptyRows == 1 ? " is" : "s are")} skipped");
        NumberSigns signs = scan.Columns.Aggregate(NumberSigns.None, (all, column) => all | (column?.NumberSigns ?? 0));
        Say((signs & NumberSigns.CommaIsDecimal) != 0, "numbers have decimal commas");
        ColumnScan[] columns = [.. scan.Columns.OfType<ColumnScan>()];
        void SayOf(Func<ColumnScan, string?> find, string note, string more = "")
        {
            string[] found = [.. columns.Select(column => find(column) is not { } text ? null : text.Length == 0 ? column.Name : $"{column.Name} ({text})").OfType<string>()];
            Say(found.Length > 0, $"{note}: {string.Join(", ", found.Take(5))}{(found.Length > 5 ? ", ..." : "")}{more}");
        }

        SayOf(column => column.Codes.AreCodes && column.Reading.AreCodes ? column.Codes.First.Text : null,
            "codes that begin with 0 are read as categories, not numbers",
            ". If a column is a measurement, list it in data.csv.numeric");
        SayOf(column => column.Reading.AreDates ? column.Words!.Values.First(word => word.Kind == WordKind.Date).First.Text : null,
            "8-digit numbers that are all valid dates are read as dates",
            "; list a column in data.csv.numeric to read it as numbers");
        HashSet<string> passedOver = [.. profiles.Where(column => column.PassedOver is not null || column.IsConstant).Select(column => column.Name)];
        SayOf(column => column.Words is null && !passedOver.Contains(column.Name) && Identifiers.NamesCodes(column.Name) && column.Sample.Count > 0 && column.Sample.All(value => float.IsNaN(value) || float.IsInteger(value)) ? "" : null,
            "the names of these columns suggest codes, but their values are read as numbers",
                ". List them in data.csv.categorical if they are not measurements");
        SayOf(column => column.Limit.Line > 0 && column.Reading.IsNumeric ? column.Limit.Text : null,
            "a value with < or > is read as the number without that sign");
        SayOf(column => column.Reading.Unit, "units are removed from numbers");
        SayOf(column => column.Reading.AreTicks ? "" : null, "in these columns, a check mark (such as x) or \"yes\" is read as "
            + "yes, and an empty cell as no",
            ". To treat empty cells as missing, add \"\" to data.csv.missing");
        SayOf(column => column.Dashes > 0 && column.Numbers.Least > 0 ? $"{column.Dashes}" : null, "a dash counts as missing", ". If it means 0, set data.csv.spellings = { \"-\" = 0 }");
        SayOf(column => Dashes.BesideYesNo(column, options) is { Count: > 0 } dashes ? $"{dashes.Sum(word => word.Count)}" : null,
            "a dash in a yes/no column counts as missing", ". If it means no, set data.csv.spellings = { COLUMN { \"-\" = no } }");
        notes.AddRange(columns.Where(column => options is { Label: { } label, IsRegression: false } && Wording.Key(label) == Wording.Key(column.Name))
            .Select(label => Dashes.AmongClasses(label, options)).OfType<string>());
        Say((signs & NumberSigns.Brackets) != 0, "numbers in brackets are negative: (12) is -12");
        Say((signs & NumberSigns.Percent) != 0, "percentages are read as fractions: 12 % is 0.12");
        return notes;
    }

    /// <summary>
    /// Returns the note for an unnamed first column that holds only row numbers or row names, as written by pandas and R.
    /// </summary>
    public static string OfIndex(ColumnProfile index) =>
        $"the first column has no name and is skipped as a row index ({index.PassedOver})";

    /// <summary>Returns the notes that apply to every use of the table, including prediction.</summary>
    public static IReadOnlyList<string> Surprises(TableScan scan)
    {
        return [.. new[] { scan.End is { } end ? Of(end) : null, OddNumbers.Note(scan.Columns.OfType<ColumnScan>()) }.OfType<string>()];
    }

    private static string Of(TableEnd end)
    {
        bool isOne = end.Texts.Count == 1;
        string what = end.SumUp ? isOne ? "is a total" : "are totals" : isOne ? "is a remark" :
            "are remarks or totals";
        return $"the last row{(isOne ? "" : "s")} ({Cells.List(end.Texts)}) {what} and {(isOne ? "is" : "are")} skipped";
    }

    private static string NameOf(char delimiter) => delimiter switch
    {
        ';' => "semicolons", '\t' => "tabs", '|' => "bars", ' ' => "spaces", _ => $"\"{delimiter}\"",
    };
}
