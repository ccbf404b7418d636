namespace FedActors.Data.Tables.Scanning;

/// <summary>
/// Finds the totals and remarks at the end of a file. A row is skipped only on proof. A row that merely resembles a footer is
/// kept, unless its numbers would distort every result; then the reader asks.
/// </summary>
internal sealed class FooterFinder(ColumnAbove[] above, Cells cells)
{
    /// <summary>The most rows that a detected footer has.</summary>
    public const int RowsMax = 12;

    private const int DataRowsMin = 2, IndentMax = 2;
    private const string Setting = "data.csv.footer-rows";

    private readonly List<(FooterRow Row, string? TotalProof)> _footer = [];
    private (FooterRow Row, bool HasSizeOfTotal)? _unproven;
    private long _rows;

    /// <summary>A cheap test of a row's first text. It spares ordinary tables the pass that looks for proof.</summary>
    public static bool MayBeginFooter(CellRows row)
    {
        int place = 0;
        while (row[place].IsEmpty && place < Math.Min(IndentMax, row.Count - 1))
        {
            place++;
        }

        ReadOnlySpan<char> first = row[place];
        return TotalWords.Contains(first) || (first.Contains(' ') && row[row.Count - 1].IsEmpty);
    }

    /// <summary>A cheap test of whether a column's last cell is its sum or an unusual word.</summary>
    /// <param name="value">The value that the scan cached for the cell.</param>
    public static bool MayEndInFooter(ColumnScan column, float value, long line, long rows)
    {
        RunningMoments numbers = column.Numbers;
        double half = numbers.Moments().Mean * numbers.Count / 2;
        return column.Words is not { } words ? value != 0 && ColumnAbove.AreClose(value, half)
            : words.Values.Any(word => word.First.Line == line && (word.Kind == WordKind.Number
                ? ColumnAbove.AreClose(word.Value, half)
                : word.Kind == WordKind.Word && (2 * (words.Count - 1) <= rows || numbers.Count + column.Dates.Count > 0)));
    }

    /// <summary>Returns the first line of the footer, if there is one, and the decisions to report.</summary>
    /// <param name="firstLine">The first line that can belong to the footer.</param>
    /// <exception cref="MalformedInputException">A data row has the wrong number of fields, or may be a total.</exception>
    public (long? Line, IReadOnlyList<ReaderDecision> Decisions) Run(CellRows rows, TableLayout layout, long firstLine)
    {
        var shape = new RowShape();
        for (long empty = 0; TableScan.ReadRow(rows, layout, ref empty, shape); empty = 0)
        {
            if (rows.Line >= firstLine)
            {
                Test(new FooterRow(rows.Line, rows.Texts(), empty > 0 || _footer.Count > 0, shape.WidthError));
                continue;
            }

            _rows++;
            for (int i = 0; i < above.Length; i++)
            {
                above[i].Add(rows[i]);
            }
        }

        return _unproven is ({ } row, true)
            ? throw new MalformedInputException(rows.Source, $"line {row.Line}: \"{row.Text}\" looks like a total, but its "
                + $"numbers are not the sums of the rows above. Set {Setting} = {_footer.Count + 1} to skip it, or "
                + $"{_footer.Count} to keep it.")
            : (_footer.Count > 0 ? _footer[0].Row.Line : null, [.. Decisions()]);
    }

    private void Test(FooterRow row)
    {
        bool hasLabel = row.HasLabel(above), isSuspect = hasLabel || row.IsPhrase(above);
        string? proof = row.ProveTotal(above)
            ?? (hasLabel && _footer.Exists(each => each.TotalProof is not null) ? "it follows a total" : null);
        if (_rows >= DataRowsMin && (proof is not null || row.IsRemark(above, _rows, cells)))
        {
            _footer.Add((row, proof));
            return;
        }

        // A footer has no data below it, so the rows that seemed to begin one are data too.
        _unproven = isSuspect ? (row, hasLabel && (row.HasSizeOfTotal(above) || _unproven is (_, true))) : null;
        foreach (FooterRow data in _footer.Select(each => each.Row).Append(row))
        {
            _rows += data.WidthError is null ? 1 : throw data.WidthError;
            for (int i = 0; i < above.Length; i++)
            {
                above[i].Add(data.Texts[i]);
            }
        }

        _footer.Clear();
    }

    private IEnumerable<ReaderDecision> Decisions()
    {
        if (_unproven is ({ } row, _))
        {
            yield return new($"line {row.Line} ({Quote.List([row.Text])}) is kept as data", "nothing proves that it is a footer",
                $"To skip it, set {Setting} = {_footer.Count + 1}") { AffectsPrediction = true };
        }

        if (_footer is [var first, ..])
        {
            bool areTotals = _footer.TrueForAll(each => each.TotalProof is not null);
            string texts = Quote.List(_footer.Select(each => each.Row.Text));
            yield return new(
                _footer.Count == 1 ? $"the last row ({texts}) is a {(areTotals ? "total" : "remark")} and is skipped"
                    : $"the last rows ({texts}) are {(areTotals ? "" : "remarks or ")}totals and are skipped",
                $"line {first.Row.Line} is not data, because {first.TotalProof ?? "its text does not fit the columns"}",
                $"To keep every row, set {Setting} = 0") { AffectsPrediction = true };
        }
    }
}
