using MathNet.Numerics.Distributions;

namespace FedActors.Analyses.Features;

/// <summary>
/// Prediction intervals. A forecast's error, over the one that its series suggests for that step, is taken to follow Student's t
/// distribution. The sites' validation rows give its scale.
/// </summary>
internal static class ForecastInterval
{
    /// <summary>Fewer values give a series fewer errors than the degrees of freedom assume.</summary>
    public const int ValuesMin = 7;

    private const double Freedom = 5, MeanSize = 0.949;

    // The scale without validation rows, and the number of rows for which it counts beside them.
    private const double UsualScale = 0.85, UsualRows = 30;

    // A larger error says no more about the middle of the distribution.
    private const double SizeMax = 3;

    /// <summary>Returns a validation row's part of the sum that <see cref="Calibrate"/> takes.</summary>
    public static double MeasureSize(double scaledError, SimpleForecast row) =>
        row.Unit > 0 ? Math.Min(SizeMax, Math.Abs(scaledError)) / MeanSize : UsualScale;

    public static float Calibrate(double sizes, long rows) => (float)((sizes + (UsualScale * UsualRows)) / (rows + UsualRows));

    /// <summary>Returns half the width of an interval at scale 1.</summary>
    public static double FindQuantile(double coverage) => StudentT.InvCDF(0, 1, Freedom, (1 + coverage) / 2);

    /// <summary>A row gets the shared model's narrower intervals only as far as it gets the model's correction.</summary>
    public static double FindScale(SimpleForecast row, float? calibrated)
    {
        double own = row.Unit > 0 ? calibrated ?? UsualScale : UsualScale;
        return row.Error * double.Lerp(Math.Max(own, UsualScale), own, row.Trust ?? 1);
    }
}
