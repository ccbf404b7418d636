namespace FedActors.Analyses.SavedModels.Planned;

/// <summary>Names the values in a series that would spoil its forecast. Only the user can know if they are wrong.</summary>
internal static class HistoryDoubts
{
    // A value is doubtful if it is this many times the size that this share of the series' values stay within, zeros aside.
    private const double FactorMax = 20, UsualShare = 0.9;

    /// <summary>Returns a warning, or null.</summary>
    /// <param name="known">The labels of one series, with their lines.</param>
    public static string? Find((long Line, double Value)[] known, string label, bool isNonNegative)
    {
        if (isNonNegative && known.MinBy(row => row.Value) is { Value: < 0 } lowest)
        {
            return $"{label} is {lowest.Value:G7} in line {lowest.Line}, but the model has learnt from no negative value and "
                + "never forecasts one. Correct the value, or train on such series";
        }

        double[] sizes = [.. known.Select(row => Math.Abs(row.Value)).Where(size => size > 0).Order()];
        if (sizes is [] || sizes[^1] <= FactorMax * sizes[(int)(UsualShare * (sizes.Length - 1))])
        {
            return null;
        }

        (long line, double value) = known.MaxBy(row => Math.Abs(row.Value));
        return $"{label} is {value:G7} in line {line}, over {FactorMax} times the usual size, which distorts the forecast of its "
            + "series. If it is wrong or will not recur, empty the cell";
    }
}
