namespace FedActors.Security.Accounting;

/// <summary>Finds the smallest noise multiplier that satisfies a target (epsilon, delta).</summary>
internal static class NoiseCalibration
{
    /// <summary>The search range for the noise multiplier.</summary>
    public const double NoiseMin = 1e-3, NoiseMax = 1e6;

    /// <summary>The relative amount by which a multiplier may exceed the minimum, unless a caller states another.</summary>
    public const double Precision = 1e-6;

    // An upper bound on the iterations; the search interleaves bisection steps, so it always converges.
    private const int EvaluationsMax = 100;

    /// <summary>
    /// Returns the noise multiplier at which the releases cost at most <paramref name="epsilon"/>. The result is never too
    /// small and by default exceeds the minimum by at most one part in a million.
    /// </summary>
    /// <param name="releases">Maps a noise multiplier to the privacy events. Their cost must not increase with the noise.</param>
    /// <param name="precision">The relative amount by which the result may exceed the minimum.</param>
    /// <exception cref="ArgumentException">No noise multiplier in the search range is large enough.</exception>
    public static double NoiseMultiplier(
        IPrivacyAccountant accountant, Func<double, IReadOnlyList<PrivacyEvent>> releases, double epsilon, double delta,
        double precision = Precision)
    {
        Check.Positive(epsilon, nameof(epsilon));
        Check.Delta(delta);
        double high = 1, cost = accountant.Epsilon(releases(high), delta);
        double low = high, lowCost = cost;
        while (cost > epsilon)
        {
            (low, lowCost) = (high, cost);
            high *= 2;
            if (high > NoiseMax)
            {
                throw new ArgumentException($"epsilon {epsilon} at delta {delta} requires a noise multiplier above {NoiseMax}. "
                    + "Increase epsilon or delta, or reduce the number of releases.");
            }

            cost = accountant.Epsilon(releases(high), delta);
        }

        while (lowCost <= epsilon)
        {
            (high, cost) = (low, lowCost);
            low /= 2;
            if (low < NoiseMin)
            {
                return high;
            }

            lowCost = accountant.Epsilon(releases(low), delta);
        }

        return Narrow(noise => accountant.Epsilon(releases(noise), delta), (low, lowCost), (high, cost), epsilon, precision);
    }

    /// <summary>
    /// Narrows the bracket by regula falsi on a log-log scale, where the curve is nearly linear, interleaved with bisection.
    /// </summary>
    private static double Narrow(
        Func<double, double> cost, (double Noise, double Cost) low, (double Noise, double Cost) high, double epsilon,
        double precision)
    {
        for (int i = 0; i < EvaluationsMax && high.Noise > low.Noise * (1 + precision); i++)
        {
            double from = Math.Log(low.Noise), to = Math.Log(high.Noise), at = (from + to) / 2;
            double above = Math.Log(low.Cost / epsilon), below = high.Cost > 0 ? Math.Log(high.Cost / epsilon) : -1;
            if (i % 3 != 2 && double.IsFinite(above) && above > below)
            {
                // Overshoot the estimated root in alternating directions so that both ends of the bracket move.
                double zero = from + ((to - from) * above / (above - below)), nudge = Math.Max(precision / 3, (to - from) * 0.01);
                at = Math.Clamp(i % 3 == 0 ? zero + nudge : zero - nudge, from + (precision / 4), to - (precision / 4));
            }

            double noise = Math.Exp(at), there = cost(noise);
            if (there > epsilon)
            {
                low = (noise, there);
            }
            else
            {
                high = (noise, there);
            }
        }

        return high.Noise;
    }
}

/// <summary>The exact privacy guarantee of a single release with Gaussian noise.</summary>
/// <remarks>B. Balle, Y.-X. Wang, "Improving the Gaussian mechanism for differential privacy", ICML 2018, Theorem 8.</remarks>
internal static class GaussianMechanism
{
    private const double EpsilonMax = 1e300;

    /// <summary>The delta of one release: Phi(1 / (2 s) - epsilon s) - exp(epsilon) Phi(-1 / (2 s) - epsilon s).</summary>
    /// <param name="noiseMultiplier">s, the standard deviation divided by the sensitivity; positive and finite.</param>
    public static double Delta(double noiseMultiplier, double epsilon)
    {
        double s = Check.Positive(noiseMultiplier, nameof(noiseMultiplier)), near = (Check.Epsilon(epsilon) * s) - (0.5 / s), far = (epsilon * s) + (0.5 / s);
        double other = NormalTail.Above(far);
        return Math.Clamp(NormalTail.Above(near) - (other == 0 ? 0 : Math.Exp(epsilon + Math.Log(other))), 0, 1);
    }

    /// <summary>
    /// Returns the smallest non-negative epsilon of one release. The result is an upper bound except for rounding error.
    /// </summary>
    public static double Epsilon(double noiseMultiplier, double delta)
    {
        Check.Positive(noiseMultiplier, nameof(noiseMultiplier));
        Check.Delta(delta);
        if (Delta(noiseMultiplier, 0) <= delta)
        {
            return 0;
        }

        double low = 0, high = 1;
        while (Delta(noiseMultiplier, high) > delta && high < EpsilonMax)
        {
            (low, high) = (high, high * 2);
        }

        for (int i = 0; i < 200 && high - low > 1e-15 * high; i++)
        {
            double middle = low + ((high - low) / 2);
            (low, high) = Delta(noiseMultiplier, middle) > delta ? (middle, high) : (low, middle);
        }

        return high;
    }
}
