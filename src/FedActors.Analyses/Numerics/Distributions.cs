using MathNet.Numerics;
using MathNet.Numerics.Distributions;

namespace FedActors.Analyses.Numerics;

/// <summary>
/// Tail probabilities and critical values. Tails are computed directly, so that small p-values keep their precision.
/// </summary>
internal static class Distributions
{
    /// <summary>The standard normal quantile for a two-sided 95 % confidence interval.</summary>
    public const double Normal95 = 1.959963984540054;

    public static double NormalTwoSided(double z) => SpecialFunctions.Erfc(Math.Abs(z) / Math.Sqrt(2));

    public static double StudentTwoSided(double t, double degreesOfFreedom) =>
        SpecialFunctions.BetaRegularized(degreesOfFreedom / 2, 0.5, degreesOfFreedom / (degreesOfFreedom + (t * t)));

    /// <summary>Returns the quantile of Student's t distribution for a two-sided 95 % confidence interval.</summary>
    public static double Student95(double degreesOfFreedom) => StudentT.InvCDF(0, 1, degreesOfFreedom, 0.975);

    public static double FisherUpper(double f, double numeratorFreedom, double denominatorFreedom) =>
        SpecialFunctions.BetaRegularized(
            denominatorFreedom / 2, numeratorFreedom / 2, denominatorFreedom / (denominatorFreedom + (numeratorFreedom * f)));

    public static double ChiSquaredUpper(double statistic, double degreesOfFreedom) =>
        SpecialFunctions.GammaUpperRegularized(degreesOfFreedom / 2, statistic / 2);
}
