namespace FedActors.Core.SecureAggregation;

/// <summary>How many neighbours each client has and how many of their shares give a secret back.</summary>
/// <param name="Degree">Neighbours of each client; all others where the cohort is small.</param>
/// <param name="Threshold">Shares that give a secret back.</param>
/// <remarks>
/// J. Bell et al., CCS 2020, section 4, as union bounds over n clients: with probability 1 - 2^-sigma nobody has as many corrupt
/// neighbours as the threshold, and the graph without corrupt and dropped clients is connected; with probability 1 - 2^-eta
/// everybody keeps enough living neighbours.
/// </remarks>
public readonly record struct GraphParameters(int Degree, int Threshold)
{
    /// <summary>The security parameter that is used where none is given.</summary>
    public const int SigmaDefault = 40;

    /// <summary>The correctness parameter that is used where none is given.</summary>
    public const int EtaDefault = 30;

    // An attempt that fails for this is made again, and nothing was revealed.
    private const int HolderEta = 10;

    /// <summary>The smallest even degree that meets the conditions, or the complete graph.</summary>
    /// <param name="dropoutRate">The share of clients that may drop out, 0 to below 1.</param>
    /// <param name="corruptionRate">The share of clients that may collude with the server, 0 to below 1.</param>
    /// <param name="sigma">Security: failure at most 2^-sigma.</param>
    /// <param name="eta">Correctness: failure at most 2^-eta.</param>
    /// <exception cref="ArgumentException">No graph over so many clients meets the conditions.</exception>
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
    /// How many clients hold a Paillier key, and how many of them open a sum: more than collude, and so many more that an attempt
    /// fails for want of living holders at most once in 2^10.
    /// </summary>
    /// <param name="dropoutRate">The share of clients that may drop out, 0 to below 1.</param>
    /// <exception cref="ArgumentException">The cohort has not enough clients.</exception>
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
            $"A cohort of {cohort} with {colluders} colluders needs {threshold} living holders of keys; with drop-outs at {dropoutRate:P0} they are not sure to be there. "
            + "Ask more clients, or allow for fewer drop-outs or colluders.", nameof(cohort));
    }

    /// <summary>
    /// Whether colluders neither hold as many shares of a secret as the threshold nor cut a client off from all others, but for a
    /// chance of 2^-sigma.
    /// </summary>
    /// <param name="corruptionRate">The share of them that collude, 0 to below 1.</param>
    public bool Withstands(int cohort, double corruptionRate, int sigma = SigmaDefault)
    {
        RequireRates(cohort, 0, corruptionRate);
        return Degree >= cohort - 1
            ? Threshold > Corrupt(cohort, corruptionRate)
            : Threshold >= SafeThreshold(cohort, Degree, corruptionRate, sigma)
                && Math.Log2(cohort) + (Degree / 2 * Math.Log2(corruptionRate)) <= -sigma;
    }

    private static GraphParameters Complete(int cohort, double dropoutRate, double corruptionRate)
    {
        // Everybody is everybody's neighbour: nothing is left to chance. A majority where that many live, else what is possible.
        int corrupt = Corrupt(cohort, corruptionRate), living = LivingOthers(cohort, dropoutRate);
        int least = Math.Max(2, corrupt + 1), majority = ((cohort - 1) / 2) + 1;
        if (least > living)
        {
            throw new ArgumentException(
                $"A cohort of {cohort} with {corrupt} colluders needs {least} living neighbours to unmask; with drop-outs at {dropoutRate:P0} only "
                + $"{living} are sure to live. Ask more clients, or allow for fewer drop-outs or colluders.", nameof(cohort));
        }

        return new GraphParameters(cohort - 1, Math.Clamp(majority, least, living));
    }

    /// <summary>The smallest threshold that corrupt neighbours do not reach.</summary>
    private static int SafeThreshold(int cohort, int degree, double corruptionRate, int sigma)
    {
        int corrupt = Corrupt(cohort, corruptionRate), threshold = degree + 1;
        double bound = -sigma - Math.Log2(cohort);
        while (threshold > 1 && Hypergeometric.LogAtLeast(cohort - 1, corrupt, degree, threshold - 1) <= bound)
        {
            threshold--;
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
                $"A cohort has {cohort} clients; secure aggregation needs {SecAggSetting.CohortMin}, because of two each learns the other's update.");
        }

        // Written so that NaN is refused too.
        if (!(dropoutRate >= 0 && dropoutRate < 1) || !(corruptionRate >= 0 && corruptionRate < 1))
        {
            throw new ArgumentOutOfRangeException(nameof(dropoutRate), dropoutRate,
                $"The rates of drop-outs ({dropoutRate}) and corruption ({corruptionRate}) are from 0 to below 1.");
        }
    }
}

/// <summary>Drawing without replacement: tails of the hypergeometric distribution as logarithms to base 2.</summary>
internal static class Hypergeometric
{
    /// <summary>log2 P[at least <paramref name="least"/> marked among the drawn]; minus infinity where impossible.</summary>
    public static double LogAtLeast(int population, int marked, int drawn, int least) =>
        LogSum(population, marked, drawn, least, Math.Min(drawn, marked));

    /// <summary>log2 P[fewer than <paramref name="end"/> marked among the drawn]; minus infinity where impossible.</summary>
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

    /// <summary>ln n!, by Stirling's series from 16 on (error below 1e-12), by the product below.</summary>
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
