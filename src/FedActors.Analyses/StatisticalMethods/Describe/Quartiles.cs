namespace FedActors.Analyses.StatisticalMethods.Describe;

/// <summary>Computes quartiles (R's quantile type 7) by a search that uses only counts.</summary>
internal static class Quartiles
{
    /// <summary>The number of cut points: enough for 100 intervals, plus a margin for rounding at the ends.</summary>
    public const int CutCount = 103;

    // Seventeen decimal digits distinguish all float64 values. For a value near zero, the search ends at the step limit
    // instead.
    private const long DigitsEnough = 10_000_000_000_000_000;
    private const int StepsMax = 12;

    /// <summary>
    /// Returns the zero-based ranks on either side of a quartile. Returns an empty array if either rank is closer to the
    /// minimum or maximum than the disclosure threshold allows.
    /// </summary>
    /// <param name="quartile">The quartile's number: 1, 2 or 3.</param>
    public static long[] Ranks(long count, int quartile, int cellMin)
    {
        long lower = (count - 1) * quartile / 4, upper = (((count - 1) * quartile) + 3) / 4;
        return count > 0 && lower + 1 >= cellMin && count - upper >= cellMin ? [lower, upper] : [];
    }

    public static double? Of(long count, int quartile, int cellMin, Func<long, double?> valueAt)
    {
        double share = (count - 1) * quartile % 4 / 4.0;
        return Ranks(count, quartile, cellMin).Select(valueAt).ToArray() is [{ } lower, { } upper]
            ? lower == upper ? lower : ((1 - share) * lower) + (share * upper) : null;
    }

    /// <summary>
    /// Returns the initial cut points. By Cantelli's inequality, the quartiles lie within two standard deviations of the mean.
    /// </summary>
    public static DecimalCuts Around(int column, int group, double mean, double deviation)
    {
        double reach = (2 * deviation) + (1e-9 * Math.Abs(mean));
        int exponent = reach > 0 ? (int)Math.Ceiling(Math.Log10(reach / 50)) : 0;
        return new DecimalCuts(column, group, (long)Math.Floor((mean - reach) / Math.Pow(10, exponent)), exponent);
    }

    /// <summary>
    /// Advances the search: either finds the target value among the cut points, or determines two more of its digits.
    /// </summary>
    /// <param name="below">The number of values below each cut point.</param>
    /// <param name="upTo">The number of values below or equal to each cut point.</param>
    public static RankSearch Refine(RankSearch search, ReadOnlySpan<long> below, ReadOnlySpan<long> upTo)
    {
        DecimalCuts cuts = search.Cuts;
        int at = upTo.IndexOfAnyInRange(search.Rank + 1, long.MaxValue);
        return at < 0 || (at == 0 && below[0] > search.Rank) ? search with { IsOpen = false }
            : below[at] <= search.Rank || search.Steps == StepsMax || Math.Abs(cuts.First) >= DigitsEnough
            ? search with { IsOpen = false, Value = cuts.At(at) }
            : search with { Cuts = cuts.Before(at), Steps = search.Steps + 1 };
    }
}

/// <summary>
/// Cut points at consecutive multiples of a power of ten. Real data usually has few decimal digits, so a cut point soon equals
/// the target value exactly.
/// </summary>
internal sealed record DecimalCuts(int Column, int Group, long First, int Exponent)
{
    // Parse the decimal text, so that the value is rounded exactly as in the table reader.
    public double At(int position) => double.Parse($"{First + position}e{Exponent}", CultureInfo.InvariantCulture);

    /// <summary>Returns new cut points that subdivide the interval just below the given cut point into 100 parts.</summary>
    public DecimalCuts Before(int position) => this with { First = (First + position - 1) * 100, Exponent = Exponent - 2 };
}

/// <summary>The state of the search for the value at one rank.</summary>
internal sealed record RankSearch(DecimalCuts Cuts, long Rank, bool IsOpen = true, int Steps = 0, double? Value = null);
