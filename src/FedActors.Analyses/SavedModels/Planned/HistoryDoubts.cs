using FedActors.Analyses.Smoothing;

namespace FedActors.Analyses.SavedModels.Planned;

/// <summary>Names the values in a series that could spoil its forecast. Only the user can know if they are wrong.</summary>
/// <param name="known">The labels of one series, with their lines and their times in steps.</param>
internal sealed class HistoryDoubts((long Line, double Time, double Value)[] known, Outlier[] outliers, string label)
{
    // A value is doubtful if it is this many times the size that this share of the series' values stay within, zeros aside.
    private const double FactorMax = 20, UsualShare = 0.9;

    /// <summary>Returns a warning, or null.</summary>
    public string? Describe(bool isNonNegative)
    {
        if (isNonNegative && known.MinBy(row => row.Value) is { Value: < 0 } lowest)
        {
            return $"{label} is {lowest.Value:G7} in line {lowest.Line}, but the model has learnt from no negative value and "
                + "never forecasts one. Correct the value, or train on such series";
        }

        string[] doubts = [.. new[] { DescribeLast(), DescribeHuge(), DescribeReplaced() }.OfType<string>()];
        return doubts is [] ? null : string.Join(". Also, ", doubts);
    }

    private string? DescribeLast() => outliers is [.., { IsLast: true } last]
        ? $"the last {label} is {Locate(last)}. The forecast may take it for a new level. If it is wrong, or its period is not "
            + "over, empty the cell"
        : null;

    private string? DescribeReplaced() => Array.FindAll(outliers, each => !each.IsLast) is [_, ..] replaced
        ? $"{label} is {string.Join(", and ", replaced.Select(Locate))}. Exponential smoothing reads the expected value instead. "
            + "If such events recur, mark them in a column of model.known"
        : null;

    private string? DescribeHuge()
    {
        var rows = known.Where(row => row.Value != 0 && !outliers.Any(each => each.Time == row.Time))
            .OrderBy(row => Math.Abs(row.Value)).ToArray();
        if (rows is [] || Math.Abs(rows[^1].Value) <= FactorMax * Math.Abs(rows[(int)(UsualShare * (rows.Length - 1))].Value))
        {
            return null;
        }

        return $"{label} is {rows[^1].Value:G7} in line {rows[^1].Line}, over {FactorMax} times the usual size, which distorts "
            + "the forecast of its series. If it is wrong or will not recur, empty the cell";
    }

    private string Locate(Outlier outlier)
    {
        (long line, _, double value) = known.Where(row => row.Time == outlier.Time)
            .MaxBy(row => Math.Abs(row.Value - outlier.Expected));
        return $"{value:G7} in line {line}, where about {ScoreIntervals.Text(outlier.Expected)} was expected";
    }
}
