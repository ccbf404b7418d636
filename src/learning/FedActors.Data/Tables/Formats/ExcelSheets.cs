using ExcelDataReader;

namespace FedActors.Data.Tables.Formats;

/// <summary>Finds the worksheet that contains the table, and opens its rows.</summary>
internal sealed class ExcelSheets(string source, TableBytes bytes, TableOptions options)
{
    private const int RowsAboveMax = 50;

    private string? _name;
    private int? _width;

    // ExcelDataReader needs the legacy code pages to read old workbooks.
    static ExcelSheets() => Encoding.RegisterProvider(CodePagesEncodingProvider.Instance);

    /// <summary>The sheet that was selected automatically, if it is not the first; otherwise null.</summary>
    public string? Found { get; private set; }

    public ExcelRows OpenRows()
    {
        IExcelDataReader reader = ExcelReaderFactory.CreateReader(
            bytes.OpenForJumps(), new ExcelReaderConfiguration { FallbackEncoding = TextEncoding.Find("windows-1252") });
        try
        {
            _name ??= options.Sheet ?? Find(reader);
            _width ??= WidthOf(GoToSheet(reader, _name));
            return new ExcelRows(GoToSheet(reader, _name), _width.Value) { Source = source };
        }
        catch
        {
            reader.Dispose();
            throw;
        }
    }

    private static bool IsVisible(IExcelDataReader sheet) => sheet.VisibleState is null or "visible";

    /// <summary>
    /// Counts the columns up to the last one that has a value. The width that the sheet reports also includes formatted empty
    /// cells.
    /// </summary>
    private static int WidthOf(IExcelDataReader sheet)
    {
        int width = 0;
        while (width < sheet.FieldCount && sheet.Read())
        {
            for (int cell = sheet.FieldCount; cell > width; cell--)
            {
                width = sheet.GetValue(cell - 1) is { } value && TypedText.Of(value).Length > 0 ? cell : width;
            }
        }

        return width;
    }

    private IExcelDataReader GoToSheet(IExcelDataReader reader, string name)
    {
        reader.Reset();
        var names = new List<string>();
        do
        {
            if (options.Sheet is null ? reader.Name == name : Wording.Key(reader.Name) == Wording.Key(name))
            {
                return reader;
            }

            names.Add($"\"{reader.Name}\"");
        }
        while (reader.NextResult());
        throw new MalformedInputException(source, $"the sheet \"{name}\" does not exist; the workbook has "
            + $"{string.Join(", ", names)}. Correct data.csv.sheet.");
    }

    /// <summary>
    /// Selects a visible sheet. In order of preference, this is the first sheet with the label column, the sheet with the most
    /// other configured columns, or the first sheet that contains a table. Reports often start with a cover sheet, and hidden
    /// sheets usually hold lookup tables or old copies.
    /// </summary>
    private string Find(IExcelDataReader reader)
    {
        string first = reader.Name;
        var sheets = new List<(string Name, bool IsVisible, bool HasLabel, int Wanted, bool HasTable)>();
        HashSet<string> wanted = [.. options.Categorical.Concat(options.Numeric).Concat(options.Analysed).Select(Wording.Key)];
        for (bool isOpen = reader.ResultsCount > 1; isOpen; isOpen = reader.NextResult())
        {
            (HashSet<string> words, int tableRows) = Top(reader);
            bool hasLabel = options.Label is { } label && words.Contains(Wording.Key(label));
            sheets.Add((reader.Name, IsVisible(reader), hasLabel, words.Count(wanted.Contains), tableRows > 1));
        }

        var best = sheets.OrderByDescending(sheet => (sheet.IsVisible, sheet.HasLabel, sheet.HasLabel ? 0 : sheet.Wanted, sheet.HasLabel || sheet.HasTable)).FirstOrDefault();
        if (!best.HasLabel && best.Wanted == 0 && sheets.Find(sheet => sheet.HasLabel).Name is { } hidden)
        {
            throw new MalformedInputException(source,
                $"only the hidden sheet \"{hidden}\" has the column \"{options.Label}\". To read that sheet, specify it in "
                + "data.csv.sheet.");
        }

        Found = best.Name == first ? null : best.Name;
        return best.Name ?? first;
    }

    /// <summary>
    /// Returns the strings in the first rows of a sheet, and the number of those rows that have several values.
    /// </summary>
    private (HashSet<string> Words, int TableRows) Top(IExcelDataReader sheet)
    {
        (HashSet<string> words, int tableRows) = ([], 0);
        for (int row = 0; row < RowsAboveMax && sheet.Read(); row++)
        {
            object[] values = [.. Enumerable.Range(0, sheet.FieldCount).Select(sheet.GetValue).OfType<object>()];
            words.UnionWith(values.OfType<string>().Select(text => Wording.Key(options.SpelledColumn(text))));
            tableRows += values.Length > 1 ? 1 : 0;
        }

        return (words, tableRows);
    }
}
