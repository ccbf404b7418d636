namespace FedActors.Data.Tables.Scanning;

/// <summary>Says what was found out about a file that its owner may not expect.</summary>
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
        Say(file.Sheet is not null, $"the table is in the sheet \"{file.Sheet}\"; data.csv.sheet names another");
        Say(file.AssumedEncoding is not null, $"the text is no UTF-8 and is read as {file.AssumedEncoding}; data.csv.encoding names another");
        Say(file.IsDamaged, "some letters are damaged, and \uFFFD stands for them: the text is UTF-8 but for a few bytes");
        Say(file.Kind == TableFileKind.Text && layout.Delimiter != ',' && options.Delimiter is null, $"fields are separated by {NameOf(layout.Delimiter)}");
        Say(layout.HeaderLine == 0, $"there is no line with names: columns are called c1 to c{layout.Names.Count}");
        Say(layout.HeaderLine > 1, $"the names of the columns are in line {layout.HeaderLine}");
        Say(layout.HasUnits, $"line {layout.LinesBefore} has units and is passed over");
        Say(scan.NamesAgain > 0, $"the names of the columns stand again among the rows, {scan.NamesAgain} time{(scan.NamesAgain == 1 ? "" : "s")}, and are passed over");
        Say(scan.EmptyRows > 0, $"{scan.EmptyRows} empty row{(scan.EmptyRows == 1 ? " is" : "s are")} passed over");
        NumberSigns signs = scan.Columns.Aggregate(NumberSigns.None, (all, column) => all | (column?.NumberSigns ?? 0));
        Say((signs & NumberSigns.CommaIsDecimal) != 0, "numbers have decimal commas");
        ColumnScan[] columns = [.. scan.Columns.OfType<ColumnScan>()];
        void SayOf(Func<ColumnScan, string?> find, string note, string more = "")
        {
            string[] found = [.. columns.Select(column => find(column) is not { } text ? null : text.Length == 0 ? column.Name : $"{column.Name} ({text})").OfType<string>()];
            Say(found.Length > 0, $"{note}: {string.Join(", ", found.Take(5))}{(found.Length > 5 ? ", ..." : "")}{more}");
        }

        SayOf(column => column.Codes.AreCodes && column.Reading.AreCodes ? column.Codes.First.Text : null, "codes that begin with 0 are words and no numbers", ". Name columns that measure something in data.csv.numeric");
        SayOf(column => column.Reading.AreDates ? column.Words!.Values.First(word => word.Kind == WordKind.Date).First.Text : null, "numbers of 8 digits that are all days are dates", "; data.csv.numeric makes them numbers");
        HashSet<string> passedOver = [.. profiles.Where(column => column.PassedOver is not null || column.IsConstant).Select(column => column.Name)];
        SayOf(column => column.Words is null && !passedOver.Contains(column.Name) && Identifiers.NamesCodes(column.Name) && column.Sample.Count > 0 && column.Sample.All(value => float.IsNaN(value) || float.IsInteger(value)) ? "" : null,
            "codes without a 0 before them count as numbers", ". Name them in data.csv.categorical if they measure nothing");
        SayOf(column => column.Limit.Line > 0 && column.Reading.IsNumeric ? column.Limit.Text : null, "a limit counts as its number");
        SayOf(column => column.Reading.Unit, "units of numbers are left out");
        SayOf(column => column.Reading.AreTicks ? "" : null, "a cross, a tick or yes means yes, and an empty cell no", ". With \"\" in data.csv.missing it is missing");
        SayOf(column => column.Dashes > 0 && column.Numbers.Least > 0 ? $"{column.Dashes}" : null, "a dash counts as missing", ". If it means 0, set data.csv.spellings = { \"-\" = 0 }");
        SayOf(column => Dashes.BesideYesNo(column, options) is { Count: > 0 } dashes ? $"{dashes.Sum(word => word.Count)}" : null,
            "a dash beside yes and no counts as missing", ". If it means no, set data.csv.spellings = { COLUMN { \"-\" = no } }");
        notes.AddRange(columns.Where(column => options is { Label: { } label, IsRegression: false } && Wording.Key(label) == Wording.Key(column.Name))
            .Select(label => Dashes.AmongClasses(label, options)).OfType<string>());
        Say((signs & NumberSigns.Brackets) != 0, "numbers in brackets are negative: (12) is -12");
        Say((signs & NumberSigns.Percent) != 0, "percentages are read as shares: 12 % is 0.12");
        return notes;
    }

    /// <summary>The first column only numbers or names the rows, as pandas and R write it.</summary>
    public static string OfIndex(ColumnProfile index) => $"the first column has no name and is passed over as an index of the rows: {index.PassedOver}";

    /// <summary>What changes the meaning of the rows, whatever they are read for.</summary>
    public static IReadOnlyList<string> Surprises(TableScan scan)
    {
        return [.. new[] { scan.End is { } end ? Of(end) : null, OddNumbers.Note(scan.Columns.OfType<ColumnScan>()) }.OfType<string>()];
    }

    private static string Of(TableEnd end)
    {
        bool isOne = end.Texts.Count == 1;
        string what = end.SumUp ? isOne ? "sums up the others" : "sum up the others" : isOne ? "is a remark" : "are remarks or sums";
        return $"the last row{(isOne ? "" : "s")} ({Cells.List(end.Texts)}) {what} and {(isOne ? "is" : "are")} left out";
    }

    private static string NameOf(char delimiter) => delimiter switch
    {
        ';' => "semicolons", '\t' => "tabs", '|' => "bars", ' ' => "spaces", _ => $"\"{delimiter}\"",
    };
}
