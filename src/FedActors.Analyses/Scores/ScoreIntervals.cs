using FedActors.Analyses.Numerics;

namespace FedActors.Analyses.Scores;

/// <summary>95 % confidence intervals of scores.</summary>
internal static class ScoreIntervals
{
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
        provider: null);
}
