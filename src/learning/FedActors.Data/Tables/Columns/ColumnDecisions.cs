namespace FedActors.Data.Tables.Columns;

/// <summary>Lists the choices that the reader made about the cells of one column.</summary>
internal sealed class ColumnDecisions(ColumnScan column, ColumnProfile profile, TableOptions options)
{
    private const int ShownMax = 3, QuantitiesMin = 20;
    private const string AsLevels = "To keep the values as levels, list the column in data.csv.categorical";
    private const string AsNumbers = "If a column is a measurement, list it in data.csv.numeric";

    private readonly List<ReaderDecision> _found = [];

    private IEnumerable<SpellingCount> Words => column.Words?.Values ?? [];

    public IReadOnlyList<ReaderDecision> Run()
    {
        Add(column.Codes.AreCodes && column.Reading.AreCodes, "codes that begin with 0 are read as categories, not numbers",
            column.Codes.First.Text, AsNumbers);
        if (profile is { PassedOver: null, Doubt: null, Kind: ColumnKind.Number or ColumnKind.Date })
        {
            OfKind();
            OfNumbers();
        }
        else if (profile is { PassedOver: null, Doubt: null })
        {
            OfLevels();
        }

        return _found;
    }

    private static string Some(IEnumerable<string> texts) => Quote.List(texts.Take(ShownMax));

    private string Some(WordKind kind) => Some(Words.Where(word => word.Kind == kind).Select(word => word.First.Text));

    private void OfKind()
    {
        bool isOpen = profile is { Kind: ColumnKind.Number, IsConstant: false }
            && column.Role is { IsNumber: false, IsFactor: false };
        Add(column.Reading.AreDates, "8-digit numbers that are all valid dates are read as dates",
            Some(WordKind.Date), AsNumbers);
        Add(isOpen && column.Codes.AreDates, "numbers that resemble dates are read by their type, as numbers", null,
            "If they are dates, convert them in data.sql.query");
        Add(isOpen && column.Role.Stored == StoredType.Text, "text columns that hold only numbers are read as numbers", null,
            AsLevels);
        Add(isOpen && Identifiers.NamesCodes(column.Name) && profile.Sample.All(float.IsInteger),
            "the names of these columns suggest codes, but their values are read as numbers", null,
            "List them in data.csv.categorical if they are not measurements");
    }

    private void OfNumbers()
    {
        Add(column.Limit.Line > 0, "a value with < or > is read as the number without that sign", column.Limit.Text, AsLevels);
        Add(column.NumberSigns.HasFlag(NumberSigns.ShortMinus), "a minus after a number is read as its sign", null, AsLevels);
        Add(profile.Unit is not null && column.Role.Stored != StoredType.Days, "units are removed from numbers", profile.Unit,
            AsLevels);
        Add(column.Reading.Unit == UnitText.Flags, "a number with a flag, such as H or L, is read without it", null, AsLevels);
        Add(column.Dashes > 0 && column.Numbers.Least > 0, "a dash counts as missing", $"{column.Dashes}",
            "If it means 0, set data.csv.spellings = { \"-\" = 0 }");
        AddMissingWords(profile.Present > 0 ? column.Markers : []);
    }

    private void OfLevels()
    {
        Add(column.Reading.AreTicks,
            "in these columns, a check mark (such as x) or \"yes\" is read as yes, and an empty cell as no", null,
            "To treat empty cells as missing, add \"\" to data.csv.missing");
        long dashes = Dashes.BesideYesNo(column, options).Sum(word => word.Count);
        Add(dashes > 0, "a dash in a yes/no column counts as missing", $"{dashes}",
            "If it means no, set data.csv.spellings = { COLUMN { \"-\" = no } }");
        string words = Some(WordKind.Word);
        Add(words.Length > 0 && (column.Reading.IsLiteral || (column.Role is { IsCategory: false, IsFactor: false }
                && (column.Numbers.Count + column.Dates.Count > 0 || MixedColumn.Quantities(column).Count() > QuantitiesMin))),
            "numbers or dates beside other values are read as levels", words,
            $"List markers of missing values in data.csv.missing. {AsNumbers}");
        AddMissingWords(words.Length == 0 && column.Numbers.Count > 0 ? column.Markers : []);
        Add(column.Words!.GetValueOrDefault("NA")?.Kind == WordKind.Missing && options.MissingWords?.Contains("NA") != true
            && profile.Categories.Any(level => level.Value is [>= 'A' and <= 'Z', >= 'A' and <= 'Z'] and not "NO"),
            "NA counts as missing, although other levels resemble it", null, "If it is a level, add \"\" to data.csv.missing");
        string[]? merged = column.MergedSpellings().FirstOrDefault();
        Add(merged is not null, "values that differ only in case or separators are one level", Some(merged ?? []),
            "To keep them apart, give each its own name in data.csv.spellings");
    }

    private void AddMissingWords(IEnumerable<string> markers)
    {
        string words = Some(markers.Where(Cells.IsWord));
        Add(words.Length > 0, "words among numbers or dates count as missing", words, AsLevels);
    }

    private void Add(bool holds, string action, string? cells, string setting)
    {
        if (holds)
        {
            _found.Add(new(action, cells is null ? column.Name : $"{column.Name} ({cells})",
                options.StoredTypes is null ? setting : setting.Replace("data.csv.", "data.sql.", StringComparison.Ordinal)));
        }
    }
}
