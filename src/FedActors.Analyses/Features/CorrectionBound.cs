namespace FedActors.Analyses.Features;

/// <summary>
/// Fades a forecast's correction where the past of a series leaves the range of the training rows. No row has shown what such
/// values mean, and linear terms that cancel inside that range can add up outside it.
/// </summary>
internal static class CorrectionBound
{
    // Nothing is left of a correction this many widths of the range beyond its end.
    private const double ExcessMax = 0.25;

    // Without knots, the range reaches this many standard deviations from the mean.
    private const double Reach = 3;

    /// <summary>Returns the rows' simple forecasts with their <see cref="SimpleForecast.Trust"/>.</summary>
    public static SimpleForecast[] Apply(FeaturePlan plan, NumberColumn[] features, SimpleForecast[] simple)
    {
        var excess = new double[simple.Length];
        foreach ((PlannedFeature feature, NumberColumn values) in plan.Features.Zip(features))
        {
            if (!feature.ReadsOnlyPast || FindRange(feature) is not (var low, var high))
            {
                continue;
            }

            for (int row = 0; row < excess.Length; row++)
            {
                double beyond = Math.Max(low - values[row], values[row] - high) / (high - low);
                excess[row] = double.MaxNumber(excess[row], beyond);
            }
        }

        return [.. simple.Zip(excess, (row, own) => row with { Trust = Math.Max(0, 1 - (own / ExcessMax)) })];
    }

    /// <summary>The outer knots estimate the extremes, which stay at the sites. A wide table has only moments.</summary>
    private static (double Low, double High)? FindRange(PlannedFeature feature) => feature switch
    {
        { Knots: [var first, .., var last] } => (first, last),
        { Deviation: > 0 and var deviation } => (feature.Mean - (Reach * deviation), feature.Mean + (Reach * deviation)),
        _ => null,
    };
}
