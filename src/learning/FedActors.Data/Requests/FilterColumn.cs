namespace FedActors.Data.Requests;

/// <summary>
/// Tests the cells of one column against a filter's values, parsing the cells as training does. The test returns null for a
/// missing cell.
/// </summary>
internal sealed class FilterColumn
{
    private readonly Table _table;
    private readonly string _use;
    private readonly ColumnProfile _profile;
    private readonly int _place;
    private readonly ColumnEncoder _encoder;

    /// <param name="use">The setting and the test, as the start of a message.</param>
    public FilterColumn(Table table, ColumnProfile profile, string use)
    {
        (_table, _profile, _use) = (table, profile, use);
        _place = table.PlaceOf(profile.Name)!.Value;
        _encoder = EncoderOf(profile.Kind);
    }

    private bool HasWords => _profile.Kind is ColumnKind.Category or ColumnKind.YesNo;

    /// <summary>Returns the column's type, and a function that reads a row's value. Numeric codes are read as numbers.</summary>
    public (Series Empty, Func<CellRows, double> Read) Values()
    {
        string[] levels = [.. _profile.Categories.Select(category => category.Value)];
        if (HasWords && !levels.All(level => FilterValue.Ordered(level) is (ColumnKind.Number, _)))
        {
            return (new(SeriesType.Category, [], levels),
                row => _encoder.Rank(row[_place]) is >= 0 and var rank ? rank : double.NaN);
        }

        bool isDate = _profile.Kind == ColumnKind.Date;
        Func<CellRows, double?> read = Numbers(isDate ? ColumnKind.Date : ColumnKind.Number);
        double unit = isDate ? FilterValue.Instant(1) : 1;
        return (new(isDate ? SeriesType.Date : SeriesType.Number, []) { IsUntyped = _profile.Present == 0 },
            row => read(row) / unit ?? double.NaN);
    }

    public Func<CellRows, bool?> IsMissing() => HasWords
        ? row => _encoder.Rank(row[_place]) == ColumnEncoder.Missing
        : row => _encoder.Read(row[_place], out _) == ColumnEncoder.Missing;

    /// <summary>Returns a test that compares a row's cell with a number or date.</summary>
    /// <param name="holds">Maps the sign of (cell - value) to the result.</param>
    public Func<CellRows, bool?> Compare(string value, Func<int, bool> holds)
    {
        if (_profile.Present == 0)
        {
            return _ => null;
        }

        (ColumnKind kind, double bound) = Ordered(value);
        Func<CellRows, double?> read = Numbers(kind);
        return row => read(row) is { } number ? holds(number.CompareTo(bound)) : null;
    }

    /// <param name="matched">Receives the filter values that matched at least one cell.</param>
    public Func<CellRows, bool?> IsOneOf(IReadOnlyList<string> values, HashSet<string> matched)
    {
        if (_profile.Present == 0)
        {
            return _ => null;
        }

        if (!HasWords)
        {
            ILookup<double, string> numbers = values.ToLookup(value => Ordered(value).Number);
            Func<CellRows, double?> read = Numbers(_profile.Kind);
            return row => read(row) is { } number ? Note(numbers[number], matched) : null;
        }

        string[][] byRank = [.. _profile.Categories.Select(category => values.Where(value => Means(value, category.Value)).ToArray())];
        ILookup<string, string> byKey = values.ToLookup(KeyOf, StringComparer.Ordinal);
        return row => _encoder.Rank(row[_place]) switch
        {
            ColumnEncoder.Missing => null,

            // A level can be unknown because the column profile omits the levels of a column with too many distinct values. In
            // that case, match the cell's text directly.
            ColumnEncoder.Unknown => Note(byKey[KeyOf(row[_place].ToString())], matched),
            var rank => Note(byRank[rank], matched),
        };
    }

    private static bool Note(IEnumerable<string> values, HashSet<string> matched)
    {
        if (!values.Any())
        {
            return false;
        }

        matched.UnionWith(values);
        return true;
    }

    private string KeyOf(string value) => CategoryKey.Of(_table.Options.SpelledValue(value, _profile.Name));

    private bool Means(string value, string category)
    {
        bool? yes = _profile.Kind == ColumnKind.YesNo ? Wording.YesOrNo(KeyOf(value)) : FilterValue.YesOrNo(value);
        return CategoryKey.Of(value) == CategoryKey.Of(category) || KeyOf(value) == CategoryKey.Of(category)
            || (yes is not null && yes == Wording.YesOrNo(category))
            || (_table.Readings[_place] is { AreCodes: false, IsLiteral: false }
                && FilterValue.Ordered(value) is var (kind, number)
                && Read(EncoderOf(kind), category, out double cell) == 0 && cell == number);
    }

    private (ColumnKind Kind, double Number) Ordered(string value)
    {
        // Accept "yes" and "no" for a column of ones and zeros, because sites write Boolean values in different ways.
        bool isFlag = _profile.Kind == ColumnKind.Number && _profile.Quantiles.All(number => number is 0 or 1);
        (ColumnKind Kind, double)? read = isFlag && FilterValue.YesOrNo(value) is { } yes ? (ColumnKind.Number, yes ? 1 : 0) : FilterValue.Ordered(value);
        return read is { } found && (HasWords || found.Kind == _profile.Kind) ? found : throw Misfit(_profile.Kind == ColumnKind.Date
            ? "contains dates. Compare it with a date such as 2024-02-01."
            : "contains numbers. Compare it with a number such as 1.5.");
    }

    /// <summary>
    /// Returns a function that reads a row's cell as a number. A categorical column may have numeric levels, so a numeric
    /// comparison on such a column fails only when it reaches a non-numeric cell.
    /// </summary>
    private Func<CellRows, double?> Numbers(ColumnKind kind)
    {
        // A filter or an expression may be the answer to an open meaning. If it is not, its result has the same doubt.
        string? ofCells = _profile.HasOpenMeaning ? null : _profile.Doubt;
        if ((ofCells ?? (kind == ColumnKind.Date ? _profile.DateDoubt : _profile.NumberDoubt)) is { } doubt)
        {
            throw Misfit($"is ambiguous: {doubt}");
        }

        ColumnEncoder encoder = EncoderOf(kind);
        return row => Read(encoder, row[_place], out double number) switch
        {
            ColumnEncoder.Missing => null,
            ColumnEncoder.Unknown => throw Misfit(
                $"contains \"{Quote.Shorten(row[_place].ToString())}\" on line {row.Line}, which is not a "
                + $"{(kind == ColumnKind.Date ? "date" : "number")}. Compare text with =, != or in."),
            _ => number,
        };
    }

    private static int Read(ColumnEncoder encoder, ReadOnlySpan<char> cell, out double number)
    {
        int found = encoder.Read(cell, out number);
        number = encoder.Column.Kind == ColumnKind.Date ? FilterValue.Instant(number) : number;
        return found;
    }

    private ColumnEncoder EncoderOf(ColumnKind kind) => new(
        _place, new SchemaColumn(_profile.Name, kind) { Categories = [.. _profile.Categories.Select(category => category.Value)] },
        _table.Readings[_place], new Cells(_table.Options.MissingWords), _table.Options);

    private DataRequestException Misfit(string problem) => new(
        _table.Profile.Source, $"{_use}, but column \"{_profile.Name}\" {problem}",
        $"{_use}, which does not match the type of that column at the site. Compare numbers with "
        + "numbers, dates with dates such as 2024-02-01, and text with =, != or in. See the site's log for details.");
}
