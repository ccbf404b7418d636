using System.Numerics;

namespace FedActors.Security.Noise;

/// <summary>
/// Samples integers k with probability exactly proportional to exp(-k^2 / (2 sigma^2)). Floating-point rounding does not affect
/// any probability. Not thread-safe.
/// </summary>
/// <remarks>
/// C. Canonne, G. Kamath, T. Steinke, "The discrete Gaussian for differential privacy", NeurIPS 2020, Algorithms 1 to 3. Unlike
/// in the paper, a Bernoulli trial with probability exp(-p/q) first compares 32 random bits with a double approximation. If
/// that is inconclusive, it uses more bits and exact integer arithmetic, so the outcome equals that of an infinitely precise
/// comparison. Sampling time depends on the sampled value.
/// </remarks>
internal sealed class DiscreteGaussian
{
    public const double StddevMax = 1 << 24;

    // The retry limit for rejection sampling. Each attempt succeeds with a probability of more than 2/5.
    private const int TriesMax = 10_000;

    private const double TwoTo32 = 4294967296;

    // floor(exp(-1) * 2^32). The first 32 bits of a uniform sample decide its comparison with exp(-1), unless they equal this
    // value.
    private const uint InverseOfE = 1580030168;

    // The safety margin in units of 2^-32. The double approximation of each probability is accurate to 2^-44, so one unit
    // suffices.
    private const double Doubt = 1;

    private readonly SecretBits _bits;
    private readonly BigInteger _numerator, _denominator;
    private readonly uint _scale;
    private readonly double _shift, _halfPrecision, _inverseScale, _doubt;

    /// <summary>Creates a sampler for sigma^2 = numerator / denominator.</summary>
    /// <param name="randomness">The random source. Real runs use the operating system's generator.</param>
    public DiscreteGaussian(UInt128 numerator, UInt128 denominator, ISecretRandomness randomness)
        : this(numerator, denominator, randomness, Doubt)
    {
    }

    /// <summary>Creates a sampler with a custom safety margin, for tests. A large margin forces the exact integer path.</summary>
    internal DiscreteGaussian(UInt128 numerator, UInt128 denominator, ISecretRandomness randomness, double doubt)
    {
        if (numerator == 0 || denominator == 0 || numerator / denominator > (UInt128)(StddevMax * StddevMax))
        {
            throw new ArgumentOutOfRangeException(
                nameof(numerator), $"sigma^2 is {numerator}/{denominator}; it must be above 0 and at most 2^48.");
        }

        _bits = new SecretBits(randomness);
        (_numerator, _denominator, _doubt) = (numerator, denominator, doubt);
        double variance = (double)numerator / (double)denominator;
        _scale = (uint)Root((ulong)(numerator / denominator)) + 1;
        _shift = variance / _scale;
        _halfPrecision = 0.5 / variance;
        _inverseScale = 1.0 / _scale;
    }

    /// <summary>
    /// Creates a sampler whose variance is the square of <paramref name="stddev"/>, rounded up by less than one part in 2^50.
    /// </summary>
    public static DiscreteGaussian ForStddev(double stddev, ISecretRandomness randomness)
    {
        if (stddev is not (>= 1.0 / (1 << 20) and <= StddevMax))
        {
            throw new ArgumentOutOfRangeException(
                nameof(stddev), stddev,
                $"The standard deviation of discrete noise is {stddev}; it must be from 2^-20 to 2^24 grid steps.");
        }

        // Scaling a double by a power of two is exact, and rounding up to an integer never reduces the noise.
        double square = Math.BitIncrement(stddev * stddev);
        int shift = Math.Clamp(62 - Math.ILogB(square), 0, 110);
        return new DiscreteGaussian(
            (UInt128)Math.Min(Math.Ceiling(Math.ScaleB(square, shift)), Math.ScaleB(StddevMax * StddevMax, shift)),
            UInt128.One << shift, randomness);
    }

    public long Next()
    {
        for (int i = 0; i < TriesMax; i++)
        {
            // Draw |y| from a two-sided geometric distribution with scale t, and accept it with probability exp(-(|y| - sigma^2
            // / t)^2 / (2 sigma^2)).
            long size = Geometric();
            bool isNegative = _bits.NextBit();
            if ((isNegative && size == 0) || !IsKept(size))
            {
                continue;
            }

            return isNegative ? -size : size;
        }

        throw new InvariantBrokenException($"{TriesMax} consecutive sampling attempts failed; the source of randomness is "
            + "broken.");
    }

    /// <summary>Adds a sample to each element, wrapping around on overflow.</summary>
    public void AddTo(Span<long> ring)
    {
        foreach (ref long element in ring)
        {
            element = unchecked(element + Next());
        }
    }

    /// <summary>
    /// Samples k with probability proportional to exp(-k / t): the remainder by rejection sampling, the quotient by
    /// Bernoulli(exp(-1)) trials.
    /// </summary>
    private long Geometric()
    {
        uint rest = 0;
        for (int i = 0; ; i++)
        {
            Invariant.Require(i < TriesMax, "sampling a remainder must succeed within 10,000 tries; the source of randomness "
                + "is broken");
            rest = _bits.NextBelow(_scale);
            if (rest == 0 || IsBelow(rest * _inverseScale, rest, _scale))
            {
                break;
            }
        }

        long quotient = 0;
        for (uint word = _bits.NextUInt32(); word <= InverseOfE; word = _bits.NextUInt32())
        {
            if (word == InverseOfE && !ExactExponential.IsBelow(word, _bits, 1, 1))
            {
                break;
            }

            Invariant.Require(++quotient < TriesMax, "sampling a quotient must finish within 10,000 trials; the source of "
                + "randomness is broken");
        }

        return rest + (quotient * _scale);
    }

    private bool IsKept(long size)
    {
        double distance = size - _shift, exponent = distance * distance * _halfPrecision;
        uint word = _bits.NextUInt32();
        double threshold = Math.Exp(-exponent) * TwoTo32;
        if (word + 1.0 + _doubt <= threshold)
        {
            return true;
        }

        if (word >= threshold + _doubt)
        {
            return false;
        }

        // (|y| - a / (b t))^2 / (2 a / b) = (|y| b t - a)^2 / (2 a b t^2) for sigma^2 = a / b.
        BigInteger gap = (size * _denominator * _scale) - _numerator;
        return ExactExponential.IsBelow(word, _bits, gap * gap, 2 * _numerator * _denominator * _scale * _scale);
    }

    private bool IsBelow(double exponent, uint numerator, uint denominator)
    {
        uint word = _bits.NextUInt32();
        double threshold = Math.Exp(-exponent) * TwoTo32;
        return word + 1.0 + _doubt <= threshold
            || (word < threshold + _doubt && ExactExponential.IsBelow(word, _bits, numerator, denominator));
    }

    private static ulong Root(ulong square)
    {
        ulong root = (ulong)Math.Sqrt(square);
        while (root * root > square)
        {
            root--;
        }

        while ((root + 1) * (root + 1) <= square)
        {
            root++;
        }

        return root;
    }
}
