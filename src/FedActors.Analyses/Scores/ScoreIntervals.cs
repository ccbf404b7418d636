using FedActors.Analyses.Numerics;

namespace FedActors.Analyses.Scores;

/// <summary>95 % confidence intervals of scores.</summary>
internal static class ScoreIntervals
{
    // With more degrees of freedom, Student's quantile no longer changes noticeably.
    private const int DegreesMax = 1000;

    /// <summary>
    /// Returns a normal-approximation interval clamped to the score's range, or only the estimate if the variance is unknown.
    /// </summary>
    public static Interval Normal(
        double estimate, double variance, double min = double.NegativeInfinity, double max = double.PositiveInfinity)
    {
        double half = Distributions.Normal95 * Math.Sqrt(Math.Max(0, variance));
        return double.IsFinite(half) ? new(estimate, Math.Max(min, estimate - half), Math.Min(max, estimate + half))
            : new(estimate);
    }

    /// <summary>Returns the mean of a per-row value, with its confidence interval.</summary>
    public static Interval Mean(double sum, double squares, long rows, double min = double.NegativeInfinity) =>
        Normal(sum / rows, rows < 2 ? double.NaN : (squares - (sum * sum / rows)) / (rows - 1) / rows, min);

    /// <summary>
    /// Returns a mean loss with an interval on the logarithmic scale. Losses are skewed, so a sample that misses the large ones
    /// has both a low mean and a low spread. The spread is therefore shrunk towards that of squared normal errors.
    /// </summary>
    /// <param name="meanSquare">The mean of the squared losses, or null if unknown.</param>
    public static Interval Loss(double mean, double? meanSquare, long rows)
    {
        const double NormalSpread = 2, PriorRows = 10;
        if (meanSquare is not { } square || rows < 2 || mean * mean <= 0)
        {
            return new(mean);
        }

        double spread = Math.Clamp((square / mean / mean) - 1, 0, rows - 1);
        spread = Math.Max(spread, ((rows * spread) + (PriorRows * NormalSpread)) / (rows + PriorRows));
        double factor = Math.Exp(Distributions.Student95(Math.Min(rows - 1, DegreesMax)) * Math.Sqrt(spread / (rows - 1)));
        return new(mean, mean / factor, mean * factor);
    }

    /// <summary>
    /// Returns the Wilson interval of a proportion that has the AUC's variance. Unlike a normal interval, it holds near 1.
    /// </summary>
    /// <param name="cases">The number of rows of the smaller class, which determines how well the variance is known.</param>
    public static Interval Auc(double auc, double variance, long cases)
    {
        double rows = !(variance > 1e-15) ? cases : auc * (1 - auc) / variance
            * Math.Pow(Distributions.Normal95 / Distributions.Student95(Math.Min(cases - 1, DegreesMax)), 2);
        return Share(auc * rows, rows) with { Estimate = auc };
    }

    /// <summary>Returns the Wilson score interval of a proportion.</summary>
    public static Interval Share(double count, double rows)
    {
        const double Z = Distributions.Normal95;
        double centre = (count + (Z * Z / 2)) / (rows + (Z * Z));
        double half = Z * Math.Sqrt((count * (rows - count) / rows) + (Z * Z / 4)) / (rows + (Z * Z));
        return new(count / rows, count == 0 ? 0 : centre - half, count == rows ? 1 : centre + half);
    }

    /// <summary>
    /// Rounds to four decimals. A ratio at full precision would reveal its numerator and denominator, which are counts.
    /// </summary>
    public static Interval? Rounded(Interval? score) => score is null ? null : new(
        Math.Round(score.Estimate, 4), score.Lower is { } lower ? Math.Round(lower, 4) : null,
        score.Upper is { } upper ? Math.Round(upper, 4) : null);

    /// <summary>Formats a score and its confidence interval for a table cell.</summary>
    public static string Text(Interval? score) => score is null ? "-"
        : score is { Lower: { } lower, Upper: { } upper } ? $"{Text(score.Estimate)} ({Text(lower)} to {Text(upper)})"
        : Text(score.Estimate);

    public static string Text(double value) => value.ToString(
        Math.Abs(value) switch { >= 1e9 => "0.00e+0", >= 1000 => "0", >= 10 => "0.0", 0 or >= 0.01 => "0.000", _ => "G2" },
        CultureInfo.InvariantCulture);
}
