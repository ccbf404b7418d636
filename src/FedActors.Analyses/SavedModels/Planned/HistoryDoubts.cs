using FedActors.Analyses.Features;
using FedActors.Analyses.Smoothing;

namespace FedActors.Analyses.SavedModels.Planned;

/// <summary>Names the values in a series that could spoil its forecast. Only the user can know if they are wrong.</summary>
/// <param name="known">The series' rows with a label, in time order.</param>
internal sealed class HistoryDoubts(KnownValue[] known, Outlier[] outliers, FeaturePlan plan)
{
    // A value is doubtful if it is this many times the size that this share of the series' values stay within, zeros aside.
    private const double FactorMax = 20, UsualShare = 0.9;

    private readonly string _label = plan.Label.Column.Name;

    /// <summary>Returns a warning, or null.</summary>
    public string? Describe()
    {
        var times = new TimeDoubts(known, plan.Series!);
        string?[] doubts =
        [
            times.DescribeLastGap(), times.DescribeRepeat(), DescribeNegative(), DescribeLast(), DescribeHuge(),
            DescribeReplaced(), plan.Smoothing!.IsAmount ? times.DescribeAbsentRows() : null,
        ];
        return doubts.All(doubt => doubt is null) ? null : string.Join(". Also, ", doubts.OfType<string>());
    }

    private string? DescribeNegative() => plan.IsNonNegative && known.MinBy(row => row.Value) is { Value: < 0 } lowest
        ? $"{_label} is {lowest.Value:G7} in line {lowest.Line}, but the model has learnt from no negative value and never "
            + "forecasts one. Correct the value, or train on such series"
        : null;

    private string? DescribeLast() => outliers is [.., { IsLast: true } last]
        ? $"the last {_label} is {Locate(last)}. The forecast may take it for a new level. If it is wrong, or its period is not "
            + "over, empty the cell"
        : null;

    private string? DescribeReplaced() => Array.FindAll(outliers, each => !each.IsLast) is [_, ..] replaced
        ? $"{_label} is {string.Join(", and ", replaced.Select(Locate))}. Exponential smoothing reads the expected value "
            + "instead. If such events recur, mark them in a column of model.known"
        : null;

    private string? DescribeHuge()
    {
        var rows = known.Where(row => row.Value != 0 && !outliers.Any(each => each.Time == row.Time))
            .OrderBy(row => Math.Abs(row.Value)).ToArray();
        if (rows is [] || Math.Abs(rows[^1].Value) <= FactorMax * Math.Abs(rows[(int)(UsualShare * (rows.Length - 1))].Value))
        {
            return null;
        }

        return $"{_label} is {rows[^1].Value:G7} in line {rows[^1].Line}, over {FactorMax} times the usual size, which distorts "
            + "the forecast of its series. If it is wrong or will not recur, empty the cell";
    }

    private string Locate(Outlier outlier)
    {
        (long line, _, _, double value) = known.Where(row => row.Time == outlier.Time)
            .MaxBy(row => Math.Abs(row.Value - outlier.Expected));
        return $"{value:G7} in line {line}, where about {ScoreIntervals.Text(outlier.Expected)} was expected";
    }
}
