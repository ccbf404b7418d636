namespace FedActors.Data.Requests;

/// <summary>
/// Finds the rows of a table for which a filter is true. As in SQL's three-valued logic, a null result means unknown, and the
/// row is not selected.
/// </summary>
internal sealed class RowSelector
{
    private readonly Table _table;
    private readonly Func<CellRows, bool?> _test;
    private readonly List<(string Column, IReadOnlyList<string> Values, HashSet<string> Matched)> _lists = [];

    /// <param name="table">The table, which must contain every column that the filter refers to.</param>
    /// <exception cref="DataRequestException">A comparison is not valid for its column's kind.</exception>
    public RowSelector(Table table, RowFilter filter)
    {
        _table = table;
        _test = Bind(filter);
    }

    /// <summary>
    /// Notes for the site's log about filter values that match no row and may be mistyped. They are complete only after
    /// <see cref="Lines"/> has been called.
    /// </summary>
    public IEnumerable<string> Notes => _lists.Where(list => list.Matched.Count < list.Values.Distinct().Count()).Select(list =>
        $"data.where names {Cells.List(list.Values.Except(list.Matched))}, which cannot be found in any row of column "
        + $"\"{list.Column}\"");

    /// <summary>Returns the line numbers of the selected rows, in ascending order.</summary>
    public long[] Lines() => [.. _table.EachRow().Where(row => _test(row) == true).Select(row => row.Line)];

    // Do not short-circuit. If a type error occurred only when the other conditions hold, the error would reveal whether any
    // row satisfies those conditions.
    private Func<CellRows, bool?> Bind(RowFilter filter) => filter switch
    {
        RowFilter.Or any => any.Parts.Select(Bind).Aggregate((left, right) => row => left(row) | right(row)),
        RowFilter.And all => all.Parts.Select(Bind).Aggregate(Both),
        RowFilter.Not negated => Negated(Bind(negated.Part)),
        _ => Bind((RowFilter.Condition)filter),
    };

    private Func<CellRows, bool?> Bind(RowFilter.Condition condition)
    {
        var column = new FilterColumn(_table, _table.Profile.Find(condition.Column)!, condition);
        Func<CellRows, bool?> IsOneOf(IReadOnlyList<string> values)
        {
            _lists.Add((condition.Column, values, []));
            return column.IsOneOf(values, _lists[^1].Matched);
        }

        return condition switch
        {
            RowFilter.In list => IsOneOf(list.Values),
            RowFilter.Between range => Both(column.Compare(range.Low, sign => sign >= 0), column.Compare(range.High, sign => sign <= 0)),
            RowFilter.Comparison comparison => comparison.Operator switch
            {
                "=" => IsOneOf([comparison.Value]),
                "!=" => Negated(IsOneOf([comparison.Value])),
                "<" => column.Compare(comparison.Value, sign => sign < 0),
                "<=" => column.Compare(comparison.Value, sign => sign <= 0),
                ">" => column.Compare(comparison.Value, sign => sign > 0),
                _ => column.Compare(comparison.Value, sign => sign >= 0),
            },
            _ => column.IsMissing(),
        };
    }

    private static Func<CellRows, bool?> Both(Func<CellRows, bool?> left, Func<CellRows, bool?> right) => row => left(row) & right(row);

    private static Func<CellRows, bool?> Negated(Func<CellRows, bool?> test) => row => !test(row);
}
