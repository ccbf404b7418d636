namespace FedActors.Data.Tables;

/// <summary>
/// Scales each vector as a whole, for a user's network. A scale for each position would distort a signal, and clipping would
/// make its peaks equal. A vector of quantities with different units keeps its columns' scales; see decision record 99.
/// </summary>
internal static class VectorScale
{
    // The ratio of two neighbours' deviations that shows another unit, and the share of neighbours that must show one.
    private const double UnitRatioMin = 10, UnitChangesMin = 0.2;

    /// <summary>Gives the elements of each vector the mean and the deviation of all its values, and no limit.</summary>
    /// <param name="scaled">Has the mean of each column.</param>
    /// <param name="deviationOf">A column's deviation, by index: 0 if it is constant, and null if it has no values.</param>
    public static Schema Unite(Schema scaled, Func<int, double?> deviationOf)
    {
        SchemaColumn[] columns = [.. scaled.Columns];
        IEnumerable<int> elements = Enumerable.Range(0, columns.Length).Where(at => IsElement(columns[at]));
        foreach (IGrouping<string, int> vector in elements.GroupBy(at => columns[at].Slot!.Vector))
        {
            (double Mean, double Deviation)[] known = [.. vector.Where(at => deviationOf(at) is not null)
                .Select(at => (columns[at].Mean, deviationOf(at)!.Value)).DefaultIfEmpty()];
            if (MixesUnits(known))
            {
                continue;
            }

            double mean = known.Average(each => each.Mean);
            double variance = known.Average(each => Math.Pow(each.Deviation, 2) + Math.Pow(each.Mean - mean, 2));
            foreach (int at in vector)
            {
                columns[at] = columns[at] with
                {
                    Mean = mean, Deviation = variance > 0 ? Math.Sqrt(variance) : 1, Limit = null,
                    FillNumber = deviationOf(at) is null ? mean : columns[at].FillNumber,
                };
            }
        }

        return scaled with { Columns = columns };
    }

    /// <summary>Whether the column has the scale of its whole vector.</summary>
    public static bool IsUnited(SchemaColumn column) => IsElement(column) && column is { Limit: null, FillNumber: not null };

    /// <summary>One scale would make all but the largest of such quantities look constant.</summary>
    private static bool MixesUnits((double Mean, double Deviation)[] positions)
    {
        int changes = positions.Zip(positions.Skip(1)).Count(pair => ChangesUnit(pair.First, pair.Second));
        return changes > 0 && changes >= UnitChangesMin * (positions.Length - 1);
    }

    /// <summary>A signal's rare peaks also widen single positions, but they hardly move their means.</summary>
    private static bool ChangesUnit((double Mean, double Deviation) one, (double Mean, double Deviation) next)
    {
        double narrow = Math.Min(one.Deviation, next.Deviation), wide = Math.Max(one.Deviation, next.Deviation);
        return narrow > 0 && wide > UnitRatioMin * narrow && Math.Abs(one.Mean - next.Mean) > wide / 2;
    }

    private static bool IsElement(SchemaColumn column) => column is { Kind: ColumnKind.Number, Slot: not null };
}
