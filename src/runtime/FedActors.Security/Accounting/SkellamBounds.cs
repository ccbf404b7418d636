namespace FedActors.Security.Accounting;

/// <summary>
/// Converts between the variance of Skellam noise and the Gaussian noise multiplier with the same privacy bound.
/// </summary>
/// <remarks>
/// N. Agarwal, P. Kairouz, Z. Liu, "The Skellam mechanism for differentially private federated learning", NeurIPS 2021, Theorem
/// 3.5. For noise of variance v and integer vectors with L1 and L2 sensitivities D1 and D2, the Renyi divergence at every
/// integer order a is at most a D2^2 / (2 v) + ((2 a - 1) D2^2 + 6 D1) / (4 v^2). This is below a (D2^2 / v + (D2^2 + 3 D1) /
/// v^2) / 2, the divergence of slightly narrower Gaussian noise. The same bound is assumed for non-integer orders, based on
/// numerical evidence.
/// </remarks>
internal static class SkellamBounds
{
    /// <summary>Returns the multiplier of the Gaussian noise whose divergence is at least as large at every order.</summary>
    /// <param name="variance">The variance v of the Skellam noise; positive.</param>
    public static double Multiplier(double variance, double manhattan, double euclidean)
    {
        double v = Check.Positive(variance, nameof(variance)), square = euclidean * euclidean;
        return 1 / Math.Sqrt((square / v) + ((square + (3 * manhattan)) / (v * v)));
    }

    /// <summary>
    /// Returns the smallest Skellam variance that is at least as private as Gaussian noise with the given multiplier.
    /// </summary>
    /// <param name="multiplier">z, the standard deviation divided by <paramref name="euclidean"/>; positive.</param>
    public static double Variance(double multiplier, double manhattan, double euclidean)
    {
        // v^2 = z^2 (D2^2 v + D2^2 + 3 D1).
        double z = Check.Positive(multiplier, nameof(multiplier)), square = euclidean * euclidean, half = z * z * square / 2;
        return half + Math.Sqrt((half * half) + (z * z * (square + (3 * manhattan))));
    }
}
