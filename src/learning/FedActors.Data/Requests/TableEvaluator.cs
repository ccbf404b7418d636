namespace FedActors.Data.Requests;

/// <summary>
/// Computes expressions for the rows of a table, in one pass over the file. A test of a column against a value is decided from
/// the cell's text, so that the site's spellings and formats apply.
/// </summary>
internal sealed class TableEvaluator
{
    private readonly Table _table;
    private readonly string _setting;
    private readonly Dictionary<string, (Series Values, Func<CellRows, double> Read)> _cells = [];
    private readonly List<(string Column, string[] Values, HashSet<string> Matched)> _lists = [];
    private readonly Evaluator _evaluator;

    /// <param name="table">The table, which must contain every column that the expressions name.</param>
    /// <param name="setting">The setting that holds the expressions, for messages.</param>
    /// <exception cref="DataRequestException">A comparison is not valid for its column's kind.</exception>
    public TableEvaluator(Table table, string setting, params IEnumerable<Expression> expressions)
    {
        (_table, _setting) = (table, setting);
        _evaluator = new Evaluator(table.Lines.Length, node => IsOfCell(node) ? _cells[KeyOf(node)].Values : null);
        foreach (Expression expression in expressions)
        {
            Bind(expression);
        }

        TableEvaluator read = table.Options.Cache?.Get(
            (table.CacheKey, CachedFile.KeyOf(_cells.Keys)), ReadCells,
            _ => table.Bytes + (16L * table.Lines.Length * _cells.Count))
            ?? ReadCells();
        (_cells, _lists) = (read._cells, read._lists);
    }

    /// <summary>Notes for the site's log about values that match no row and may be mistyped.</summary>
    public IEnumerable<string> Notes => _lists.Where(list => list.Matched.Count < list.Values.Distinct().Count()).Select(list =>
        $"{_setting} names {Quote.List(list.Values.Except(list.Matched))}, which cannot be found in any row of column "
        + $"\"{list.Column}\"");

    /// <exception cref="DataRequestException">The expression does not fit the types of the columns.</exception>
    public Series Of(Expression expression) => Guard(_setting, () => _evaluator.Of(expression));

    /// <inheritdoc cref="Of"/>
    public Series Compute(DerivedColumn column) => Guard($"{_setting}: {column.Name}", () => _evaluator.Of(column.Expression));

    /// <summary>Returns the line numbers of the rows for which a condition is true, and neither false nor unknown.</summary>
    public long[] LinesWhere(Expression condition)
    {
        double[] holds = Guard(_setting, () => _evaluator.Condition(condition));
        return [.. _table.Lines.Where((_, row) => holds[row] == 1)];
    }

    private static bool IsOfCell(Expression node) =>
        node.Kind == NodeKind.Column || (node.Parts is [{ Kind: NodeKind.Column }, ..]
        && (node.IsCall("is.na") || node.IsMembership || (node.IsComparison && node.Parts[1].Literal is not null)));

    private static string KeyOf(Expression node) => string.Join('\0', node.Descendants.Select(part => part.Text));

    private TableEvaluator ReadCells()
    {
        foreach ((int row, CellRows cells) in _table.EachRow().Take(_table.Lines.Length).Index())
        {
            foreach ((Series values, Func<CellRows, double> read) in _cells.Values)
            {
                values.Values[row] = read(cells);
            }
        }

        return this;
    }

    private T Guard<T>(string place, Func<T> evaluate)
    {
        try
        {
            return evaluate();
        }
        catch (ExpressionException error)
        {
            throw new DataRequestException(_table.Profile.Source, $"{place}: {error.Message}", $"{place}: {error.Message}");
        }
    }

    private void Bind(Expression node)
    {
        if (!IsOfCell(node))
        {
            node.Parts.ToList().ForEach(Bind);
        }
        else if (!_cells.ContainsKey(KeyOf(node)))
        {
            var column = new FilterColumn(_table, _table.Profile.Find(node.Columns.First().Text)!, $"{_setting} contains {node}");
            (Series empty, Func<CellRows, double> read) = node.Kind == NodeKind.Column ? column.Values() : TestOf(column, node);
            _cells[KeyOf(node)] = (empty with { Values = new double[_table.Lines.Length] }, read);
        }
    }

    private (Series, Func<CellRows, double>) TestOf(FilterColumn column, Expression node)
    {
        Func<CellRows, bool?> test = node.IsCall("is.na") ? column.IsMissing()
            : node.IsOperator("<", "<=", ">", ">=")
                ? column.Compare(node.Parts[1].Literal!, sign => Evaluator.Holds(node.Text, sign))
            : IsOneOf([.. node.Parts[1].Items.Select(item => item.Literal!)]);
        (bool wanted, double missing) = (node.Text != "!=", node.Text == "%in%" ? 0 : double.NaN);
        return (Series.Logical([]), row => test(row) is not { } holds ? missing : holds == wanted ? 1 : 0);

        Func<CellRows, bool?> IsOneOf(string[] values)
        {
            _lists.Add((node.Parts[0].Text, values, []));
            return column.IsOneOf(values, _lists[^1].Matched);
        }
    }
}
