namespace FedActors.Data.Tables;

/// <summary>
/// Converts between dates and Excel serial numbers, such as 45323 for 2024-02-01, if the file uses one form and the schema uses
/// the other. R, SAS and Stata use other epochs, so a column is converted only if Excel's epoch gives the closest match to the
/// schema's mean.
/// </summary>
/// <param name="Offset">The value added to a cell to convert it.</param>
/// <param name="Note">A note that informs the user of the conversion.</param>
internal sealed record DateSerials(double Offset, string Note)
{
    private const double SerialOfEpoch = 25_569, DaysFrom1960 = 3653, NearDays = 3653, NearDeviations = 3;

    /// <summary>
    /// Returns the conversion for a column, or null if the file already uses the schema's form or the values are not serial
    /// numbers.
    /// </summary>
    public static DateSerials? Of(SchemaColumn column, ColumnProfile? found)
    {
        double Distance(double value) => Math.Abs(value - column.Mean);
        bool IsNear(double value) => Distance(value) <= NearDays + (NearDeviations * column.Deviation);
        if (column.Kind == ColumnKind.Number && found?.DatesMean is { } days)
        {
            return IsNear(days + SerialOfEpoch) && column.Mean > NearDays && Distance(days + SerialOfEpoch) < Distance(days)
                ? new(SerialOfEpoch,
                    $"the dates in {column.Name} are converted to Excel serial numbers to match the model's training data: "
                    + "2024-02-01 is 45323")
                : null;
        }

        if (column.Kind != ColumnKind.Date || found?.NumbersMean is not { } number)
        {
            return null;
        }

        if (column is { Mean: > 0 and < 1, Deviation: < 1 })
        {
            return number is >= 0 and < 1 ? new(0, $"the numbers in {column.Name} are read as Excel times of day: 0.5 is "
                + "12:00") : null;
        }

        // If the schema has no mean to compare with, accept only serial numbers that fall between the years 1982 and 2064,
        // because those are unambiguous.
        double date = number - SerialOfEpoch;
        bool fits = column is { Mean: 0, Deviation: 1 } ? number is > 30_000 and < 60_000
            : IsNear(date) && Distance(date) < Math.Min(Distance(number), Distance(number - DaysFrom1960));
        return fits ? new(-SerialOfEpoch, $"the numbers in {column.Name} are read as Excel serial dates: 45323 is "
            + "2024-02-01") : null;
    }
}
