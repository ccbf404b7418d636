using FedActors.Analyses.Numerics;

namespace FedActors.Analyses.StatisticalMethods.Glm;

/// <summary>Decides whether counts vary more than a Poisson model assumes.</summary>
internal static class Overdispersion
{
    // Up to this dispersion, a test at 5 % rejects at most 7.4 % of the terms without an effect.
    private const double DispersionMax = 1.2;

    private const double Significance = 0.01;

    public static bool IsIn(Family family, GlmFit fit, GlmState state)
    {
        double freedom = state.Census!.Rows - state.Dropped!.Count(isDropped => !isDropped);
        return family == Family.Poisson && freedom > 0 && fit.Pearson > DispersionMax * freedom
            && Distributions.ChiSquaredUpper(fit.Pearson, freedom) < Significance;
    }
}
