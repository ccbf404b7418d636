using System.Numerics;

namespace FedActors.Analyses.Features;

/// <summary>Measures the distances within series, each of which is given as its different times in ascending order.</summary>
internal static class SeriesSpacing
{
    private const double Day = SeriesPlan.SecondsPerDay, Week = 7 * Day, Month = SeriesPlan.SecondsPerMonth;

    // Rarer distances come from holidays and gaps.
    private const double ShareMin = 0.1;

    // A finer grid would be almost empty.
    private const int StepsPerRowMax = 24;

    // Months differ from their mean length by less than this share.
    private const double Tolerance = 0.1;

    private static readonly double[] Periods = [Week, Month, 3 * Month, 12 * Month];

    /// <summary>Returns the distances between neighbours, in ascending order.</summary>
    public static double[] ListGaps(double[][] series) =>
        [.. series.SelectMany(each => each.Zip(each.Skip(1), (before, after) => after - before)).Order()];

    /// <summary>
    /// Returns the median distance in seconds. Rows on a weekly schedule get the step that divides all their usual distances, so
    /// that Tuesdays and Fridays are days. Weeks, months, quarters and years remain the step even if most of them have no row.
    /// </summary>
    /// <param name="gaps">The result of <see cref="ListGaps"/>, which must not be empty.</param>
    public static double FindStep(double[][] series, double[] gaps)
    {
        double median = gaps[gaps.Length / 2];
        foreach (double period in Periods.Where(period => median > 2 * (1 - Tolerance) * period))
        {
            if (gaps.Count(gap => Math.Abs(gap - period) < Tolerance * period) >= Math.Max(2, ShareMin * gaps.Length))
            {
                return period;
            }
        }

        double divisor = (double)gaps.CountBy(gap => gap).Where(same => same.Value >= ShareMin * gaps.Length)
            .Aggregate(new BigInteger(median), (common, same) => BigInteger.GreatestCommonDivisor(common, new(same.Key)));
        bool isFiner = divisor < median && median < Week && median <= StepsPerRowMax * divisor;
        return isFiner && (divisor == Day || RepeatWeekly(series)) ? divisor : median;
    }

    private static bool RepeatWeekly(double[][] series) => series
        .SelectMany(each => each.Where(time => time + Week <= each[^1]), (each, time) => Array.BinarySearch(each, time + Week))
        .Sum(place => place >= 0 ? 1 : -1) > 0;
}
