namespace FedActors.Security.Accounting;

/// <summary>What sums with Skellam noise reveal, and how much of it hides as much as Gaussian noise does.</summary>
/// <remarks>
/// N. Agarwal, P. Kairouz, Z. Liu, "The Skellam mechanism for differentially private federated learning", NeurIPS 2021, Theorem
/// 3.5: at every whole order a the Renyi divergence is at most a D2^2 / (2 v) + ((2 a - 1) D2^2 + 6 D1) / (4 v^2), for noise of
/// variance v on vectors that one unit changes by whole numbers of the norms D1 and D2. That is below a (D2^2 / v + (D2^2 + 3 D1)
/// / v^2) / 2, the divergence of Gaussian noise that is a little narrower. Between whole orders the same line is taken to hold,
/// as numerical values show.
/// </remarks>
internal static class SkellamBounds
{
    /// <summary>The multiplier of the Gaussian noise that reveals at least as much, at every order.</summary>
    /// <param name="variance">v; positive.</param>
    public static double Multiplier(double variance, double manhattan, double euclidean)
    {
        double v = Check.Positive(variance, nameof(variance)), square = euclidean * euclidean;
        return 1 / Math.Sqrt((square / v) + ((square + (3 * manhattan)) / (v * v)));
    }

    /// <summary>The least variance that reveals no more than Gaussian noise of that multiplier.</summary>
    /// <param name="multiplier">z: standard deviation over <paramref name="euclidean"/>; positive.</param>
    public static double Variance(double multiplier, double manhattan, double euclidean)
    {
        // v^2 = z^2 (D2^2 v + D2^2 + 3 D1).
        double z = Check.Positive(multiplier, nameof(multiplier)), square = euclidean * euclidean, half = z * z * square / 2;
        return half + Math.Sqrt((half * half) + (z * z * (square + (3 * manhattan))));
    }
}
