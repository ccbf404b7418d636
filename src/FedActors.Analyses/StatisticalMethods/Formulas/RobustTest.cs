using FedActors.Analyses.Numerics;

namespace FedActors.Analyses.StatisticalMethods.Formulas;

/// <summary>
/// Tests with robust errors. Fitting p coefficients shrinks the scores of G clusters, so the tests multiply the sandwich by
/// G / (G - p), as HC1 does for rows, and use Student's t with G - p degrees of freedom. The standard errors stay those of R.
/// </summary>
/// <param name="Coefficients">The number of fitted coefficients, including the intercept or the baseline hazard.</param>
/// <param name="FactorInErrors">The factor on the sandwich that the standard errors already have.</param>
internal sealed record RobustTest(long Clusters, double Coefficients, double FactorInErrors = 1)
{
    private const int EnoughClusters = 30;

    private double Freedom => Clusters - Coefficients;

    private bool IsPossible => Freedom >= 1;

    public TermEstimate Apply(DesignColumn column, double estimate, double error, bool hasRatio) => IsPossible
        ? TermEstimates.Wald(column, estimate, error, hasRatio, Freedom, Math.Sqrt(Clusters / Freedom / FactorInErrors))
        : TermEstimates.Wald(column, estimate, double.NaN, hasRatio);

    /// <summary>Returns the p-value of a joint test from the F distribution, or null if the clusters are too few.</summary>
    public double? ComputePValue(double chiSquared, int degrees) =>
        IsPossible ? Distributions.FisherUpper(chiSquared * Freedom / Clusters / degrees, degrees, Freedom) : null;

    /// <summary>Returns a sentence for the description of the method, with a leading space.</summary>
    public string Describe() => IsPossible
        ? $" Intervals (95 %) and p-values have a small-sample correction, and use Student's t with {Freedom:0.#} degrees of "
            + "freedom."
        : "";

    public IEnumerable<string> ListWarnings()
    {
        if (!IsPossible)
        {
            yield return $"There are no standard errors, intervals or p-values, because {Clusters} clusters are too few for "
                + "this many coefficients. Remove terms, or check that data.csv.group names a person.";
        }
        else if (Clusters < EnoughClusters)
        {
            yield return $"With only {Clusters} clusters, the intervals and p-values are approximate.";
        }
    }
}
