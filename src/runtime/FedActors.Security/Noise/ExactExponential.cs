using System.Numerics;

namespace FedActors.Security.Noise;

/// <summary>
/// Decides u &lt; exp(-numerator / denominator) exactly for a uniform u, using as many random bits and digits as necessary.
/// </summary>
internal static class ExactExponential
{
    private const int WordBits = 32;

    // The maximum number of random 32-bit words per comparison. Each additional word leaves the comparison undecided with a
    // probability of about 2^-31.
    private const int WordsMax = 64;

    /// <summary>Continues a comparison that the first 32 bits of u did not decide.</summary>
    public static bool IsBelow(uint first, SecretBits bits, BigInteger numerator, BigInteger denominator)
    {
        BigInteger drawn = first;
        for (int words = 1; words <= WordsMax; words++)
        {
            int known = words * WordBits, precision = known + WordBits;
            (BigInteger low, BigInteger high) = Bounds(numerator, denominator, precision);
            if ((drawn + 1) << (precision - known) <= low)
            {
                return true;
            }

            if (drawn << (precision - known) >= high)
            {
                return false;
            }

            drawn = (drawn << WordBits) | bits.NextUInt32();
        }

        throw new InvariantBrokenException(
            "Noise cannot be sampled because the random number generator is broken: a comparison of a random number with "
            + "exp(-x) was still undecided after 2048 bits.");
    }

    /// <summary>Returns integer lower and upper bounds for exp(-numerator / denominator) * 2^precision.</summary>
    public static (BigInteger Low, BigInteger High) Bounds(BigInteger numerator, BigInteger denominator, int precision)
    {
        // Guard digits absorb the rounding errors of the products below.
        BigInteger whole = BigInteger.DivRem(numerator, denominator, out BigInteger rest);
        if (whole > precision + WordBits)
        {
            return (0, 1);
        }

        int guarded = precision + WordBits;
        (BigInteger low, BigInteger high) = Series(rest, denominator, guarded);
        if (whole > 0)
        {
            (BigInteger unitLow, BigInteger unitHigh) = Series(1, 1, guarded);
            for (int i = 0; i < (int)whole; i++)
            {
                low = (low * unitLow) >> guarded;
                high = ((high * unitHigh) >> guarded) + 1;
            }
        }

        return (low >> WordBits, (high >> WordBits) + 1);
    }

    /// <summary>
    /// Bounds exp(-x) for x in [0, 1] by its alternating series, whose truncation error is smaller than the first omitted term.
    /// </summary>
    private static (BigInteger Low, BigInteger High) Series(BigInteger numerator, BigInteger denominator, int precision)
    {
        BigInteger one = BigInteger.One << precision, term = one, sum = one;
        int terms = 1;
        for (; !term.IsZero; terms++)
        {
            term = term * numerator / (denominator * terms);
            sum += (terms & 1) == 1 ? -term : term;
        }

        // Widen the bounds: each term was rounded down by less than one unit and inherits the previous term's rounding error.
        return (sum - (2 * terms), sum + (2 * terms));
    }
}
