namespace FedActors.Learning.Tabular;

/// <summary>
/// Decides whether a row with missing, unknown or stray values can be scored. Rows of files and objects share these rules.
/// </summary>
/// <param name="mayFill">False if the user has asked that no missing value be filled.</param>
internal sealed class RowGaps(ColumnEncoder[] columns, ModelFeatures features, StrayNumbers strays, bool mayFill)
{
    private readonly List<(string Column, string? Unknown)> _filled = [];
    private readonly bool _areAllTicked = columns.All(encoder => encoder.IsTicked);

    /// <summary>Why the row cannot be scored; null if it can.</summary>
    public string? Problem { get; private set; }

    /// <summary>The row's cells that count as missing, with the text of those that the model does not know.</summary>
    public IReadOnlyList<(string Column, string? Unknown)> Filled => _filled;

    /// <summary>Names the row's values that count as missing because the model does not know them; null if none do.</summary>
    public string? DescribeUnknown()
    {
        if (!_filled.Exists(gap => gap.Unknown is not null))
        {
            return null;
        }

        return string.Join("; ", _filled.Where(gap => gap.Unknown is not null)
            .Select(gap => $"{gap.Column}: \"{gap.Unknown}\" is unknown to the model, and counts as missing"));
    }

    public void BeginRow()
    {
        Problem = null;
        _filled.Clear();
    }

    /// <inheritdoc cref="FeatureEncoder.GapRule"/>
    public bool MayFill(CellRows row, int column, CellGap gap)
    {
        ColumnEncoder encoder = columns[column];
        (string name, string text) = (encoder.Column.Name, Quote.Shorten(row[encoder.Place].ToString()));
        string expected = encoder.Column.Kind == ColumnKind.Date ? "date" : "number";
        string? problem = gap switch
        {
            CellGap.OutOfRange => $"{name}: \"{text}\" is too large",
            CellGap.Unknown when !encoder.Column.HasCategories => $"{name}: \"{text}\" is not a {expected}",
            _ when mayFill && (features.Gaps == GapPolicy.Keep || encoder.CanFill) => null,
            CellGap.Unknown => $"{name}: \"{text}\" is unknown to the model",
            _ when DataRequest.Names(features.OptionalColumns, name) => null,
            _ => $"{name} is missing",
        };
        if (features.Gaps == GapPolicy.Refuse)
        {
            // The row needs all of its values, so reading continues and names each one that it lacks.
            Problem = Problem is null || problem is null ? Problem ?? problem : $"{Problem}; {problem}";
            return true;
        }

        Problem = problem;
        if (Problem is null)
        {
            string? infinite =
                row.TryGetNumber(encoder.Place, out double number) && double.IsInfinity(number) ? "infinity" : null;
            _filled.Add((name, gap == CellGap.Unknown ? text : infinite));
        }

        return Problem is null;
    }

    /// <summary>Rejects an encoded row that has a stray number, or no value at all.</summary>
    public void EndRow(CellRows row, ReadOnlySpan<double> values)
    {
        Problem ??= strays.Find(values);
        bool hasValue = _filled.Count == 0 || _filled.Count + CountEmptyTicks(row) < columns.Length;
        if (Problem is not null || hasValue || features.MayLackAll)
        {
            return;
        }

        Problem = _filled.TrueForAll(gap => gap.Unknown is null)
            ? "the row has no value in any column that the model uses"
            : "the row has no value that is known to the model";
    }

    /// <summary>An empty cell in a column of tick marks means "no", but is no value if the other columns are empty too.</summary>
    private int CountEmptyTicks(CellRows row) =>
        _areAllTicked ? 0 : columns.Count(encoder => encoder.IsTicked && row[encoder.Place].IsEmpty);
}
