namespace FedActors.Security.Accounting;

/// <summary>
/// Computes log E[f^order], where f is the likelihood ratio of the Poisson-sampled Gaussian mechanism and the expectation is
/// over the noise-only distribution.
/// </summary>
/// <remarks>
/// I. Mironov, K. Talwar, L. Zhang, "Renyi differential privacy of the sampled Gaussian mechanism", 2019: with x from N(0,
/// s^2), f(x) = 1 - q + q exp((2 x - 1) / (2 s^2)). Integer orders use the exact binomial sum. Other orders use the trapezoidal
/// rule, which converges exponentially on such integrands. Since E[f] = 1, the two lowest terms cancel exactly and are omitted
/// to preserve the precision of very small values.
/// </remarks>
internal static class SampledGaussianDivergence
{
    // The integrand is negligible in double precision beyond this many standard deviations from both peaks.
    private const double Reach = 13;

    // The step size of the trapezoidal rule in standard deviations: 1/8, reduced to as little as 1/64 if f bends sharply.
    private const double StepMax = 1.0 / 8, StepMin = 1.0 / 64;

    // Larger exponents could overflow exp(), so the sum is then computed in log space.
    private const double ExponentMax = 600;

    public static double Divergence(double order, double noise, double rate)
    {
        if (rate == 0)
        {
            return 0;
        }

        if (rate == 1)
        {
            return order / (2 * noise * noise);
        }

        double moment = order == Math.Floor(order) && order <= 4096
            ? LogMomentAtInteger((int)order, noise, rate)
            : LogMoment(order, noise, rate);
        return Math.Max(0, moment / (order - 1));
    }

    /// <summary>log E[f^order] for an integer order of 2 or more.</summary>
    public static double LogMomentAtInteger(int order, double noise, double rate)
    {
        double logRate = Math.Log(rate), logRest = Stable.LogOneMinus(rate), logBinomial = 0;
        double sum = double.NegativeInfinity;
        for (int k = 0; k <= order; k++)
        {
            double exponent = ((double)k * k - k) / (2 * noise * noise);
            if (k >= 2)
            {
                double grown = exponent < 1
                    ? Math.Log(Stable.ExpMinusOne(exponent))
                    : exponent + Stable.LogOneMinus(Math.Exp(-exponent));
                sum = Stable.LogAdd(sum, logBinomial + (k * logRate) + ((order - k) * logRest) + grown);
            }

            logBinomial += Math.Log((double)(order - k) / (k + 1));
        }

        return sum > 30 ? sum : Stable.LogOnePlus(Math.Exp(sum));
    }

    /// <summary>Returns log E[f^order] for any real order, including negative orders.</summary>
    /// <param name="from">The lower integration limit in standard deviations.</param>
    /// <param name="to">The upper integration limit in standard deviations.</param>
    public static double LogMoment(
        double order, double noise, double rate, double from = double.NegativeInfinity, double to = double.PositiveInfinity)
    {
        if (rate == 1)
        {
            return order * (order - 1) / (2 * noise * noise);
        }

        from = Math.Max(from, Math.Min(0, order / noise) - Reach);
        to = Math.Min(to, Math.Max(0, order / noise) + Reach);
        double step = Math.Clamp(noise / 8, StepMin, StepMax);
        int points = (int)Math.Min(10_000_000, Math.Ceiling((to - from) / step)) + 1;
        step = (to - from) / (points - 1);
        double scale = step / Math.Sqrt(2 * Math.PI), logSum = double.NegativeInfinity, sum = 0;
        for (int i = 0; i < points; i++)
        {
            // y = x / s; t = (2 x - 1) / (2 s^2); v = log f.
            double y = from + (i * step), t = (y / noise) - (0.5 / (noise * noise));
            double v = t > 30
                ? Math.Log(rate) + t + Stable.LogOnePlus((1 - rate) / rate * Math.Exp(-t))
                : Stable.LogOnePlus(rate * Stable.ExpMinusOne(t));
            double weight = -0.5 * y * y, exponent = order * v;
            logSum = Stable.LogAdd(logSum, weight + exponent);
            sum = exponent < ExponentMax && v < ExponentMax
                ? sum + (Math.Exp(weight) * (Stable.ExpMinusOne(exponent) - (order * Stable.ExpMinusOne(v))))
                : double.NaN;
        }

        return double.IsFinite(sum) && sum * scale > -0.5 ? Stable.LogOnePlus(sum * scale) : logSum + Math.Log(scale);
    }
}

/// <summary>Numerically stable exponentials and logarithms.</summary>
internal static class Stable
{
    /// <summary>Computes exp(x) - 1 accurately near 0.</summary>
    public static double ExpMinusOne(double x)
    {
        if (Math.Abs(x) > 0.5)
        {
            return Math.Exp(x) - 1;
        }

        // W. Kahan's correction: the rounding error of log cancels that of exp.
        double u = Math.Exp(x);
        return u == 1 ? x : (u - 1) * x / Math.Log(u);
    }

    /// <summary>Computes log(1 + x) accurately near 0.</summary>
    public static double LogOnePlus(double x)
    {
        double u = 1 + x;
        return u == 1 ? x : Math.Abs(x) > 0.5 ? Math.Log(u) : Math.Log(u) * x / (u - 1);
    }

    /// <summary>Computes log(1 - x) accurately near 0.</summary>
    public static double LogOneMinus(double x) => LogOnePlus(-x);

    /// <summary>Computes log(exp(a) + exp(b)). Either argument may be negative infinity.</summary>
    public static double LogAdd(double a, double b) =>
        double.IsNegativeInfinity(a)
            ? b
            : double.IsNegativeInfinity(b) ? a : Math.Max(a, b) + LogOnePlus(Math.Exp(-Math.Abs(a - b)));
}
