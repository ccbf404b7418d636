namespace FedActors.Analyses.Features;

/// <summary>What the simple methods forecast for a row, from its own series alone.</summary>
/// <param name="Error">The RMSE that the series' past suggests for <paramref name="Smoothed"/>; NaN if it is unknown.</param>
/// <param name="Unit">The unit of the shared model's correction: that error, or 0 if the series is too short for one.</param>
internal readonly record struct SimpleForecast(double Smoothed, double LastValue, double LastSeason, double Error, double Unit)
{
    /// <summary>Bounds a scaled error, so that one outlier neither decides the model nor shows in it.</summary>
    public const double UnitsMax = 10;

    /// <summary>Whether the series is never forecast below zero.</summary>
    public bool IsAmount { get; init; }

    /// <summary>The share of a correction that <see cref="CorrectionBound"/> leaves; null if the plan has no bound.</summary>
    public double? Trust { get; init; }

    /// <summary>The change of the forecast for a correction of 1.</summary>
    public double TrustedUnit => Unit * (Trust ?? 1);

    /// <summary>Divides a difference by a typical error. Without one, the difference counts as none.</summary>
    public static double Scale(double difference, double unit) =>
        unit > 0 ? Math.Clamp(difference / unit, -UnitsMax, UnitsMax) : 0;

    /// <summary>Returns the correction that would give a value.</summary>
    public double ToCorrection(double value) => Scale(value - Smoothed, Unit);

    /// <summary>Returns a simple method's forecast with a correction.</summary>
    public double Correct(SimpleMethod method, double correction) =>
        Bound(Select(method) + (TrustedUnit * (Trust is null ? correction : Math.Clamp(correction, -UnitsMax, UnitsMax))));

    public double Bound(double value) => IsAmount ? Math.Max(0, value) : value;

    private double Select(SimpleMethod method) => method switch
    {
        SimpleMethod.LastValue => LastValue,
        SimpleMethod.LastSeason => LastSeason,
        _ => Smoothed,
    };
}

internal enum SimpleMethod
{
    Smoothing,
    LastValue,
    LastSeason,
}
