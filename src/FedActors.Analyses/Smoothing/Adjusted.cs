namespace FedActors.Analyses.Smoothing;

/// <summary>A series without its season.</summary>
/// <param name="Precisions">How much each value says about the level: an amount's seasonal factor, and otherwise 1.</param>
/// <param name="Units">The size in which errors of forecasts from each value are measured: an amount's slow level, or 1.</param>
internal sealed record Adjusted(double[] Times, double[] Values, double[] Precisions, double[] Units)
{
    /// <summary>A lower seasonal factor, as on a closed day, is raised to this by adding some of the slow level.</summary>
    public const double FactorMin = 0.05;

    // The number of values in the slow level, and the share of the mean that keeps a unit away from zero.
    private const double Memory = 9, Padding = 0.3;

    public static Adjusted Subtract(double[] times, double[] values, double[] effects)
    {
        double[] ones = Array.ConvertAll(values, _ => 1.0);
        return new Adjusted(times, [.. values.Zip(effects, (value, effect) => value - effect)], ones, ones);
    }

    /// <param name="mean">The mean of the values before the first origin.</param>
    public static Adjusted Divide(double[] times, double[] values, double[] effects, double mean)
    {
        var adjusted = new Adjusted(times, new double[times.Length], new double[times.Length], new double[times.Length]);
        (double slow, double seen) = (mean, 0);
        for (int at = 0; at < times.Length; at++)
        {
            double factor = Math.Max(0, 1 + effects[at]), precision = Math.Max(FactorMin, factor);
            double value = (values[at] + ((precision - factor) * slow)) / precision;
            slow += (value - slow) * precision / (precision + Math.Min(seen, Memory));
            seen += precision;
            (adjusted.Values[at], adjusted.Precisions[at]) = (value, precision);
            adjusted.Units[at] = mean > 0 ? slow + (Padding * mean) : 1;
        }

        return adjusted;
    }
}
