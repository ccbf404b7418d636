namespace FedActors.Learning.Tabular;

/// <summary>
/// Finds a number that shows by itself that it is a code or in another unit. A single row has no distribution that
/// <see cref="TrainedRange.FindShift"/> could test.
/// </summary>
internal sealed class StrayNumbers(Schema schema, TrainedRanges ranges)
{
    private readonly (int Column, TrainedRange Range)[] _checks =
    [
        .. from each in schema.Columns.Index()
           where each.Item.Kind == ColumnKind.Number
           from range in ranges[each.Item.Name]
           where range.JudgesRows
           select (each.Index, range),
    ];

    /// <summary>Returns why a row gets no prediction, or null.</summary>
    /// <param name="values">The row's value in each of the schema's columns.</param>
    public string? Find(ReadOnlySpan<double> values)
    {
        foreach ((int column, TrainedRange range) in _checks)
        {
            double value = values[column];
            if (range.IsCode(value))
            {
                return Describe(range, value, "a code for a missing value");
            }

            // One high element of a vector is a signal's peak. Each position has so few that its moments leave them out.
            if (schema.Columns[column].Slot is null && range.IsInOtherUnit(value))
            {
                return Describe(range, value, "another unit");
            }
        }

        return null;
    }

    private static string Describe(TrainedRange range, double value, string doubt) =>
        $"{range.Column}: {TrainedRange.Format(value)} looks like {doubt}; if it is real, list the column in "
        + "data.csv.confirmed-values (in .NET, WithConfirmedValues)";
}
