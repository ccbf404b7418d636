namespace FedActors.Data.Requests;

/// <summary>
/// Reads the cells of one column by the site's settings alone. Unlike <see cref="FilterColumn"/>, it uses nothing that was
/// detected from other rows, and no cell makes it fail: what it cannot read is missing. Differential privacy needs both.
/// </summary>
internal sealed class CellReader
{
    private readonly TableOptions _options;
    private readonly Cells _cells;
    private readonly string _name;
    private readonly int _place;

    /// <exception cref="DataRequestException">The site does not offer the column.</exception>
    public CellReader(Table table, string name)
    {
        (_options, _cells, _name) = (table.Options, new Cells(table.Options.MissingWords), name);
        string problem = $"the run names \"{name}\", but {DataRequestException.NoSuchColumn}. Correct the name, or ask the site.";
        _place = table.PlaceOf(name) is { } place && !table.Layout.Unnamed.Contains(place)
            && !DataRequest.Names(_options.Ignored.Concat(_options.Owners()), name) ? place
            : throw new DataRequestException(table.Profile.Source, problem, problem) { Problem = DataProblem.NoColumn };
        HasOtherDecimal = _options.Decimal is null && table.Readings[_place].OpenDecimal == ',';
    }

    /// <summary>Whether the column seems to have a decimal comma that the settings lack. This must not leave the site.</summary>
    public bool HasOtherDecimal { get; }

    /// <summary>Returns a test that is true, false or, for a missing value, null.</summary>
    public static Func<CellRows, bool?> Test(Table table, RowFilter filter)
    {
        Func<CellRows, bool?>[] Tests(params IEnumerable<RowFilter> parts) => [.. parts.Select(part => Test(table, part))];
        return filter switch
        {
            RowFilter.Or any => Tests(any.Parts).Aggregate((left, right) => row => left(row) | right(row)),
            RowFilter.And all => Tests(all.Parts).Aggregate((left, right) => row => left(row) & right(row)),
            RowFilter.Not negated when Test(table, negated.Part) is var part => row => !part(row),
            RowFilter.In list =>
                Test(
                    table, new RowFilter.Or([.. list.Values.Select(value => new RowFilter.Comparison(list.Column, "=", value))])),
            RowFilter.Between(var column, var low, var high) => Test(table,
                new RowFilter.And([new RowFilter.Comparison(column, ">=", low), new RowFilter.Comparison(column, "<=", high)])),
            RowFilter.Comparison test => new CellReader(table, test.Column).Compare(test.Operator, test.Value),
            RowFilter.Missing missing when new CellReader(table, missing.Column) is var cell => row => cell.IsMissing(row),
            _ => throw new ArgumentException("An expression needs the types of its columns.", nameof(filter)),
        };
    }

    public bool IsMissing(CellRows row) =>
        _cells.IsMissing(row[_place]) || (_cells.HaveNumbers && _cells.IsMissing(Parse(row[_place]), Decimal));

    /// <summary>Returns the cell's number, or NaN.</summary>
    public double Number(CellRows row) => _options.SpelledNumber(row[_place], _name) is { } spelled ? Parse(spelled, '.')
        : IsMissing(row) ? double.NaN : Parse(row[_place]);

    /// <summary>Returns a function that gives the position of the cell's level, or NaN.</summary>
    public Func<CellRows, double> Level(IReadOnlyList<string> levels)
    {
        var index = new CategoryIndex(levels);
        var known = new Dictionary<string, double>(StringComparer.Ordinal).GetAlternateLookup<ReadOnlySpan<char>>();
        double Find(string word) => index.Of(word) is >= 0 and var level ? level : double.NaN;
        return row => known.TryGetValue(row[_place], out double level) ? level : known[row[_place].ToString()] = Find(Word(row));
    }

    private char Decimal => _options.Decimal ?? '.';

    private string Word(CellRows row) => _options.SpelledValue(row[_place].ToString(), _name);

    private double Parse(ReadOnlySpan<char> cell, char? mark = null)
    {
        NumberSigns signs = NumberSigns.None;
        return NumberText.TryRead(cell, mark ?? Decimal, out double number, ref signs) && double.IsFinite(number)
            ? number : double.NaN;
    }

    /// <summary>Without <c>data.csv.dates</c>, a date such as 01/02/2024 is missing.</summary>
    private double Instant(CellRows row)
    {
        DateSigns signs = DateSigns.None;
        return DateText.TryRead(row[_place], _options.Dates ?? DateOrder.DayFirst, out double days, ref signs)
            && DateText.TryRead(row[_place], _options.Dates ?? DateOrder.MonthFirst, out double other, ref signs) && days == other
            ? FilterValue.Instant(days) : double.NaN;
    }

    private Func<CellRows, bool?> Compare(string sign, string value)
    {
        (string key, bool? yes) = (CategoryKey.Of(value), FilterValue.YesOrNo(value));
        (ColumnKind kind, double bound) = FilterValue.Ordered(value) ?? (ColumnKind.Category, double.NaN);
        double Read(CellRows row) => kind == ColumnKind.Date ? Instant(row) : Number(row);
        bool IsEqual(CellRows row) =>
            Read(row) == bound || CategoryKey.Of(Word(row)) == key || (yes is not null && yes == Wording.YesOrNo(Word(row)));
        return row => IsMissing(row) ? null
            : sign is "=" or "!=" ? IsEqual(row) == (sign == "=")
            : Read(row) is var number && !double.IsNaN(number) ? Evaluator.Holds(sign, number.CompareTo(bound)) : null;
    }
}
