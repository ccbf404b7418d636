namespace FedActors.Data.Requests;

/// <summary>Adds derived columns to a table, so that filters, analyses, trees and training read them like any other.</summary>
internal sealed class Derivation
{
    private readonly (DerivedColumn Column, Series Values)[] _columns;

    /// <param name="table">The table, which must contain every column that the definitions name.</param>
    public Derivation(Table table, IReadOnlyList<DerivedColumn> columns)
    {
        var evaluator = new TableEvaluator(table, "data.derive", columns.Select(column => column.Expression));
        _columns = [.. columns.Select(column => (column, evaluator.Compute(column)))];
        Notes = [.. columns.Select(column => $"data.derive computes {column.Name} = {column.Expression}"), .. evaluator.Notes];
        string[] names = [.. columns.Select(column => column.Name)];
        string[] Listed(IEnumerable<string> before, SeriesType type) => [.. before.Where(name => !DataRequest.Names(names, name)),
            .. _columns.Where(each => each.Values.Type == type).Select(each => each.Column.Name)];
        TableOptions options = table.Options with
        {
            Numeric = [.. Listed(table.Options.Numeric, SeriesType.Number)
                .Where(name => !DataRequest.Names(table.Options.Categorical, name))],
            Categorical = [.. table.Options.Categorical, .. Listed([], SeriesType.Category)],
            Named = [.. table.Options.Named, .. names],
            Copies = [.. table.Options.Copies, .. columns.SelectMany(column => GuardCopy(table, column))],
        };
        Table = table.With(options, names, (column, row) => TextOf(_columns[column].Values, row));
    }

    public Table Table { get; }

    public IReadOnlyList<string> Notes { get; }

    /// <summary>Adds the column <see cref="DataRequest.NoLabel"/>, unless the table has it.</summary>
    public static Table AddNoLabel(Table table) => table.PlaceOf(DataRequest.NoLabel) is not null
        ? table
        : table.With(table.Options, [DataRequest.NoLabel], (_, _) => "0");

    /// <summary>Applies the table's <see cref="TableOptions.Conversions"/>.</summary>
    public static Table Converted(Table table) =>
        new RequestedColumns(table, new() { Derive = table.Options.Conversions }, isOfRun: false).Derive()?.Table ?? table;

    /// <summary>
    /// Computes the derived columns of a model. A table that lacks their inputs may bring the columns themselves.
    /// </summary>
    /// <exception cref="MalformedInputException">The table has neither a derived feature nor its inputs.</exception>
    public static Table ForModel(Table table, Schema schema)
    {
        List<DerivedColumn> computable = [];
        foreach (DerivedColumn derived in DerivedColumn.Parse(schema.Derived)
            .Where(column => !table.Options.Converts(column.Name)))
        {
            if (derived.Expression.Columns.FirstOrDefault(input => table.Profile.Find(input.Text) is null) is not { } absent)
            {
                computable.Add(derived);
            }
            else if (table.Profile.Find(derived.Name) is null && DataRequest.Names(schema.Columns.Select(each => each.Name), derived.Name))
            {
                throw new MalformedInputException(
                    table.Profile.Source, $"the model computes {derived.Name} = {derived.Expression}, "
                    + $"but there is no column {absent}. Add it, or map its name with data.csv.spellings.");
            }
        }

        return computable.Count == 0 ? table : new Derivation(table, computable).Table;
    }

    /// <exception cref="DataRequestException">A derived value is undefined in one of these rows.</exception>
    public void RequireDefined(long[] lines)
    {
        foreach ((DerivedColumn column, Series series) in _columns)
        {
            if (Table.Lines.Where((_, row) => double.IsInfinity(series.Values[row]))
                .Any(line => Array.BinarySearch(lines, line) >= 0))
            {
                string problem = $"data.derive: {column.Name} cannot be computed for every row: "
                    + $"{Grammar.Requirement(column.Expression)}. Exclude those rows with data.where, or use ifelse().";
                throw new DataRequestException(Table.Profile.Source, problem, problem);
            }
        }
    }

    /// <summary>A derived category can take its levels from a list, as ifelse() does. Deriving allows none of them.</summary>
    private static IEnumerable<(string Column, ListGuard Guard)> GuardCopy(Table table, DerivedColumn column)
    {
        HashSet<string> withheld =
        [
            .. from input in column.Expression.Columns
               from level in FrequentLevels.ListWithheld(table.Profile.Find(input.Text)!, cellMin: 1)
               select CategoryKey.Of(level.Value),
        ];
        withheld.ExceptWith(column.Expression.Descendants.Select(part => part.Literal).OfType<string>().Select(CategoryKey.Of));
        bool isAllowed = ColumnRole.Of([column.Name], table.Options)[0].IsAllowed;
        return withheld.Count == 0 || isAllowed ? [] : [(column.Name, new(value => !withheld.Contains(CategoryKey.Of(value))))];
    }

    private static string TextOf(Series series, int row) => series.Values[row] switch
    {
        var value when !double.IsFinite(value) => "",
        var level when series.Levels is { } levels => levels[(int)level],
        > -700_000 and < 2_900_000 and var days when series.Type == SeriesType.Date =>
            DateTime.UnixEpoch.AddDays(days).ToString(double.IsInteger(days) ? "yyyy-MM-dd" : "s", CultureInfo.InvariantCulture),
        var number => WithoutPoint($"{number + 0.0:R}"),
    };

    /// <summary>Writes 1.25 as 125e-2, which means the same whichever decimal mark the file uses.</summary>
    private static string WithoutPoint(string number) => !number.Contains('.') ? number : number.Split('.', 'E') switch
    {
        [var whole, var fraction, .. var exponent] =>
            $"{long.Parse(whole + fraction, CultureInfo.InvariantCulture)}"
                + $"e{exponent.Sum(part => int.Parse(part, CultureInfo.InvariantCulture)) - fraction.Length}",
        _ => number,
    };
}
