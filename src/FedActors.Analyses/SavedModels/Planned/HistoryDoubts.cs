using FedActors.Analyses.Features;
using FedActors.Analyses.Smoothing;

namespace FedActors.Analyses.SavedModels.Planned;

/// <summary>Names the values in a series that could spoil its forecast. Only the user can know if they are wrong.</summary>
/// <param name="known">The series' rows with a label, in time order.</param>
internal sealed class HistoryDoubts(KnownValue[] known, Outlier[] outliers, FeaturePlan plan)
{
    // The usual size is the one that this share of the series' values stay within, zeros aside.
    private const double UsualShare = 0.9;

    // A huge value is a multiple of it. The factor grows with the number of values, which dilute it.
    private const int FactorMin = 4, FactorMax = 20, ValuesPerFactor = 12;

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

    private string? DescribeNegative()
    {
        if (plan.IsNonNegative && known.MinBy(row => row.Value) is { Value: < 0 } lowest)
        {
            return $"{_label} is {lowest.Value:G7} in line {lowest.Line}, but the model has learnt from no negative value and "
                + "never forecasts one. Correct the value, or train on such series";
        }

        return known[^1] is { Value: < 0 } last && plan.Smoothing!.AdaptTo(known.Select(row => row.Value)).IsAmount
            ? $"{_label} is {last.Value:G7} in line {last.Line}, which counts as zero. The forecast can go below zero only if "
                + "the next value is negative too"
            : null;
    }

    private string? DescribeLast() => outliers is [.., { IsLast: true } last]
        ? $"the last {_label} is {Locate(last)}. The forecast may take it for a new level. If it is wrong, a holiday's, or of "
            + "a period that is not over, empty the cell"
        : null;

    private string? DescribeReplaced() => Array.FindAll(outliers, each => !each.IsLast) is [_, ..] replaced
        ? $"{_label} is {string.Join(", and ", replaced.Select(Locate))}. Exponential smoothing reads the expected value "
            + "instead. If such events recur, mark them in a column of model.known"
        : null;

    private string? DescribeHuge()
    {
        KnownValue[] rows = [.. known.Where(row => row.Value != 0 && !outliers.Any(each => each.Time == row.Time))
            .OrderBy(row => Math.Abs(row.Value))];
        if (rows is not [.., var largest])
        {
            return null;
        }

        bool mayBeUsual = rows.Length < ValuesPerFactor || Recurs(largest);
        int factor = mayBeUsual ? FactorMax : Math.Clamp(rows.Length / ValuesPerFactor, FactorMin, FactorMax);
        if (Math.Abs(largest.Value) <= factor * Math.Abs(rows[(int)(UsualShare * (rows.Length - 1))].Value))
        {
            return null;
        }

        return $"{_label} is {largest.Value:G7} in line {largest.Line}, over {factor} times the usual size, which can distort "
            + "the forecast of its series. If it is wrong or will not recur, empty the cell";
    }

    /// <summary>Whether at least half of a peak is found about a season away.</summary>
    private bool Recurs(KnownValue peak) => plan.Smoothing!.Period is > 2 and var period
        && known.Any(row => Math.Abs(Math.Abs(row.Time - peak.Time) - period) < 1.5 && row.Value / peak.Value >= 0.5);

    private string Locate(Outlier outlier)
    {
        (long line, _, _, double value) = known.Where(row => row.Time == outlier.Time)
            .MaxBy(row => Math.Abs(row.Value - outlier.Expected));
        return $"{value:G7} in line {line}, where about {ScoreIntervals.Text(outlier.Expected)} was expected";
    }
}
