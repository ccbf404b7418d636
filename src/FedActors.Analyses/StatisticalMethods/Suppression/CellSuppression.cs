namespace FedActors.Analyses.StatisticalMethods.Suppression;

/// <summary>
/// Withholds a table's small counts, and enough other counts that the totals do not reveal them. This is the hypercube method:
/// each withheld cell is a corner of a withheld rectangle, and the withheld cells of a row or column sum to at least the
/// threshold.
/// </summary>
internal static class CellSuppression
{
    /// <summary>Applies suppression to a list of counts whose last element is their total.</summary>
    public static long?[] OfLine(IEnumerable<long?> counts, int cellMin, IEnumerable<long?>? people = null)
    {
        long?[][] table = [.. counts.Select(count => new[] { count })];
        Apply(table, cellMin, people?.Select(count => new[] { count }).ToArray());
        return [.. table.Select(row => row[0])];
    }

    /// <summary>
    /// Suppresses small counts by setting their cells to null. Cells that are already null are also protected against recovery
    /// by subtraction.
    /// </summary>
    /// <param name="table">
    /// The table. Its last row holds the column totals, which are withheld only as a last resort. If there are several columns,
    /// the last column holds the row totals.
    /// </param>
    /// <param name="people">The people behind each count; null if each row is a person.</param>
    public static void Apply(long?[][] table, int cellMin, long?[][]? people = null)
    {
        people ??= table;
        (int Row, int Column)[][] columns =
            [.. table[0].Select((_, column) => table.Select((_, row) => (row, column)).ToArray())];
        var lines =
            columns.Concat(columns.Length == 1 ? [] : table.Select((_, row) => columns.Select(cells => cells[row]).ToArray()));
        var primary = columns.SelectMany(cells => cells)
            .Where(at => table[at.Row][at.Column] is not { } count || Threshold.IsFew(count, people[at.Row][at.Column], cellMin))
            .ToList();
        primary.ForEach(at => table[at.Row][at.Column] = null);
        primary.ForEach(at => WithholdRectangle(table, people, at));
        while (lines.Select(line => NextToWithhold(table, people, line, cellMin))
            .FirstOrDefault(at => at is not null) is { } next)
        {
            WithholdRectangle(table, people, next);
        }
    }

    /// <summary>
    /// Returns the smallest published cell of a row or column whose withheld cells sum to less than the threshold.
    /// </summary>
    private static (int Row, int Column)? NextToWithhold(
        long?[][] table, long?[][] people, (int Row, int Column)[] line, int cellMin)
    {
        long?[] counts = [.. line.Select(at => table[at.Row][at.Column])];
        long[] behind = [.. line.Select(at => people[at.Row][at.Column] ?? 0)];
        if (counts[^1] is null || !counts.Contains(null))
        {
            return null;
        }

        // A person can be in several cells, so these are two lower bounds on the people in the withheld cells.
        long hidden = Math.Max(behind[^1] - behind[..^1].Where((_, i) => counts[i] is not null).Sum(),
            behind.Where((_, i) => counts[i] is null).Max());
        return Threshold.IsFew(counts[^1] - counts[..^1].Sum(), hidden, cellMin)
            ? line.Where((_, i) => counts[i] > 0).MinBy(at => people[at.Row][at.Column])
            : null;
    }

    private static void WithholdRectangle(long?[][] table, long?[][] people, (int Row, int Column) cell)
    {
        int height = table.Length, width = table[0].Length;

        // A withheld cell is known to be non-zero, so a zero cell cannot be a corner of a withheld rectangle.
        double Cost(int row, int column) => (table[row][column] is null ? null : people[row][column]) switch
        {
            null => 0,
            0 => double.PositiveInfinity,
            long count => (row == height - 1 ? 100 : 1) + (column == width - 1 ? 2 : 0) + (count / (count + 1000.0)),
        };

        (int Row, int Column, double Cost) best = (cell.Row, cell.Column, double.PositiveInfinity);
        for (int row = 0; row < height && best.Cost > 0; row++)
        {
            for (int column = 0; column < width && row != cell.Row; column++)
            {
                double cost = Cost(row, cell.Column) + Cost(cell.Row, column) + Cost(row, column);
                best = cost < best.Cost && (column != cell.Column || width == 1) ? (row, column, cost) : best;
            }
        }

        table[cell.Row][cell.Column] = table[cell.Row][best.Column] = null;
        table[best.Row][cell.Column] = table[best.Row][best.Column] = null;
    }
}
