namespace FedActors.Core.SecureAggregation;

/// <summary>The degree of the neighbour graph and the secret-sharing threshold.</summary>
/// <param name="Degree">The number of neighbours of each client. In a small cohort, all other clients are neighbours.</param>
/// <param name="Threshold">The number of shares needed to reconstruct a secret.</param>
/// <remarks>
/// J. Bell et al., CCS 2020, section 4, using union bounds over n clients. With probability 1 - 2^-sigma, every client has
/// fewer corrupt neighbours than the threshold, and the graph stays connected without corrupt and dropped clients. With
/// probability 1 - 2^-eta, every client keeps enough surviving neighbours.
/// </remarks>
internal readonly record struct GraphParameters(int Degree, int Threshold)
{
    /// <summary>The default security parameter.</summary>
    public const int SigmaDefault = 40;

    /// <summary>The default correctness parameter.</summary>
    public const int EtaDefault = 30;

    // The correctness parameter for Paillier key holders. It can be low, because a failed attempt reveals nothing and is
    // retried.
    private const int HolderEta = 10;

    /// <summary>
    /// Returns the smallest even degree that meets the security and correctness bounds, or else the complete graph.
    /// </summary>
    /// <param name="dropoutRate">The fraction of clients that may drop out, from 0 to below 1.</param>
    /// <param name="corruptionRate">The fraction of clients that may collude with the server, from 0 to below 1.</param>
    /// <param name="sigma">The security parameter: security fails with probability at most 2^-sigma.</param>
    /// <param name="eta">The correctness parameter: unmasking fails with probability at most 2^-eta.</param>
    /// <exception cref="ArgumentException">No graph for this cohort size meets the bounds.</exception>
    public static GraphParameters For(
        int cohort, double dropoutRate, double corruptionRate, int sigma = SigmaDefault, int eta = EtaDefault)
    {
        RequireRates(cohort, dropoutRate, corruptionRate);
        for (int degree = 2; degree < cohort - 1; degree += 2)
        {
            if (Math.Log2(cohort) + (degree / 2 * Math.Log2(dropoutRate + corruptionRate)) > -sigma)
            {
                continue;
            }

            int threshold = SafeThreshold(cohort, degree, corruptionRate, sigma);
            if (threshold <= degree && Living(cohort, degree, threshold, dropoutRate) <= -eta)
            {
                return new GraphParameters(degree, Math.Max(2, threshold));
            }
        }

        return Complete(cohort, dropoutRate, corruptionRate);
    }

    /// <summary>
    /// Returns the number of Paillier key holders and the number needed to decrypt a sum. The threshold exceeds the number of
    /// colluders, and there are enough holders that at most one attempt in 2^10 fails because of drop-outs.
    /// </summary>
    /// <param name="dropoutRate">The fraction of clients that may drop out, from 0 to below 1.</param>
    /// <exception cref="ArgumentException">The cohort is too small.</exception>
    public static GraphParameters ForHolders(int cohort, double dropoutRate, int colluders)
    {
        RequireRates(cohort, dropoutRate, 0);
        int living = LivingOthers(cohort, dropoutRate) + 1, threshold = Math.Max(2, colluders + 1);
        for (int holders = threshold; holders < cohort; holders++)
        {
            if (Hypergeometric.LogBelow(cohort, living, holders, threshold) <= -HolderEta)
            {
                return new GraphParameters(holders, threshold);
            }
        }

        throw new ArgumentException(
            $"A cohort of {cohort} sites with {colluders} colluders needs {threshold} surviving key holders, which cannot be "
            + $"guaranteed at a drop-out rate of {dropoutRate:P0}. Use a larger cohort, or allow for fewer drop-outs or "
            + "colluders.", nameof(cohort));
    }

    /// <summary>
    /// Whether, except with probability 2^-sigma, colluders can neither reach the threshold for a secret nor isolate a client.
    /// </summary>
    /// <param name="corruptionRate">The fraction of clients that collude, from 0 to below 1.</param>
    public bool Withstands(int cohort, double corruptionRate, int sigma = SigmaDefault)
    {
        RequireRates(Math.Max(cohort, SecAggSetting.CohortMin), 0, corruptionRate);
        return Degree >= cohort - 1
            ? Threshold > Corrupt(cohort, corruptionRate)
            : Threshold >= SafeThreshold(cohort, Degree, corruptionRate, sigma)
                && Math.Log2(cohort) + (Degree / 2 * Math.Log2(corruptionRate)) <= -sigma;
    }

    private static GraphParameters Complete(int cohort, double dropoutRate, double corruptionRate)
    {
        // The complete graph needs no probabilistic bound. Its threshold is a majority of the neighbours, reduced to the number
        // of surviving neighbours if that is smaller.
        int corrupt = Corrupt(cohort, corruptionRate), living = LivingOthers(cohort, dropoutRate);
        int least = Math.Max(2, corrupt + 1), majority = ((cohort - 1) / 2) + 1;
        if (least > living)
        {
            throw new ArgumentException(
                $"A cohort of {cohort} sites with {corrupt} colluders needs {least} surviving neighbours to unmask the sum, but "
                + $"a drop-out rate of {dropoutRate:P0} guarantees only {living}. Use a larger cohort, or allow for fewer "
                + "drop-outs or colluders.", nameof(cohort));
        }

        return new GraphParameters(cohort - 1, Math.Clamp(majority, least, living));
    }

    /// <summary>
    /// Returns the smallest threshold that exceeds the number of corrupt neighbours, except with probability 2^-sigma.
    /// </summary>
    private static int SafeThreshold(int cohort, int degree, double corruptionRate, int sigma)
    {
        int corrupt = Corrupt(cohort, corruptionRate), threshold = degree + 1;
        double bound = -sigma - Math.Log2(cohort);

        // The probability falls as the threshold rises, so bisection finds the smallest safe one.
        for (int tooLow = 0; threshold - tooLow > 1;)
        {
            int middle = (tooLow + threshold) / 2;
            bool isSafe = Hypergeometric.LogAtLeast(cohort - 1, corrupt, degree, middle) <= bound;
            (tooLow, threshold) = isSafe ? (tooLow, middle) : (middle, threshold);
        }

        return threshold;
    }

    private static double Living(int cohort, int degree, int threshold, double dropoutRate) =>
        Math.Log2(cohort) + Hypergeometric.LogBelow(cohort - 1, LivingOthers(cohort, dropoutRate), degree, threshold);

    internal static int Corrupt(int cohort, double rate) => (int)Math.Ceiling((cohort * rate) - 1e-9);

    private static int LivingOthers(int cohort, double dropoutRate) =>
        cohort - 1 - (int)Math.Ceiling((cohort * dropoutRate) - 1e-9);

    private static void RequireRates(int cohort, double dropoutRate, double corruptionRate)
    {
        if (cohort < SecAggSetting.CohortMin)
        {
            throw new ArgumentOutOfRangeException(nameof(cohort), cohort,
                $"The cohort has {cohort} sites; secure aggregation needs at least {SecAggSetting.CohortMin}, because with two "
                + "sites each could derive the other's update.");
        }

        // The negated comparisons also reject NaN.
        if (!(dropoutRate >= 0 && dropoutRate < 1) || !(corruptionRate >= 0 && corruptionRate < 1))
        {
            throw new ArgumentOutOfRangeException(nameof(dropoutRate), dropoutRate,
                $"The drop-out rate ({dropoutRate}) and the corruption rate ({corruptionRate}) must be at least 0 and below 1.");
        }
    }
}

/// <summary>Tail probabilities of the hypergeometric distribution, as base-2 logarithms.</summary>
internal static class Hypergeometric
{
    /// <summary>
    /// Returns log2 of the probability of drawing at least <paramref name="least"/> marked items; negative infinity if that is
    /// impossible.
    /// </summary>
    public static double LogAtLeast(int population, int marked, int drawn, int least) =>
        LogSum(population, marked, drawn, least, Math.Min(drawn, marked));

    /// <summary>
    /// Returns log2 of the probability of drawing fewer than <paramref name="end"/> marked items; negative infinity if that is
    /// impossible.
    /// </summary>
    public static double LogBelow(int population, int marked, int drawn, int end) =>
        LogSum(population, marked, drawn, Math.Max(0, drawn - (population - marked)), end - 1);

    private static double LogSum(int population, int marked, int drawn, int first, int last)
    {
        double greatest = double.NegativeInfinity, sum = 0;
        for (int i = Math.Max(first, drawn - (population - marked)); i <= Math.Min(last, Math.Min(drawn, marked)); i++)
        {
            double term = LogChoose(marked, i) + LogChoose(population - marked, drawn - i) - LogChoose(population, drawn);
            if (term > greatest)
            {
                sum = (sum * Math.Exp(greatest - term)) + 1;
                greatest = term;
            }
            else
            {
                sum += Math.Exp(term - greatest);
            }
        }

        return double.IsNegativeInfinity(greatest) ? greatest : Math.Min(0, (greatest + Math.Log(sum)) / Math.Log(2));
    }

    private static double LogChoose(int n, int k) => LogFactorial(n) - LogFactorial(k) - LogFactorial(n - k);

    /// <summary>Returns ln n!, using the direct product below 16 and Stirling's series (error below 1e-12) otherwise.</summary>
    private static double LogFactorial(int n)
    {
        const int seriesFrom = 16;
        if (n < seriesFrom)
        {
            double product = 1;
            for (int i = 2; i <= n; i++)
            {
                product *= i;
            }

            return Math.Log(product);
        }

        double x = n + 1.0, square = x * x;
        double series = ((1.0 / 12) - ((1.0 / 360) - ((1.0 / 1260) - (1.0 / 1680 / square)) / square) / square) / x;
        return ((x - 0.5) * Math.Log(x)) - x + (0.5 * Math.Log(2 * Math.PI)) + series;
    }
}
