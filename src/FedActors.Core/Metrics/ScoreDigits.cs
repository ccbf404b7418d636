using System.Numerics;

namespace FedActors.Core.Metrics;

/// <summary>
/// Encodes <see cref="ScoreCounts"/> as a float32 vector that can be summed like an update, with or without secure aggregation.
/// Each count is split into 12-bit digits, so sums over up to <see cref="SitesMax"/> sites are integers that float32 represents
/// exactly.
/// </summary>
/// <remarks>
/// The vector starts with the constant 1, the number of classes and the number of outputs, so that incompatible vectors can be
/// detected from their sum. A histogram of the sites by <see cref="ModelMetrics.Accuracy"/> or <see cref="ModelMetrics.R2"/>
/// follows, with equal intervals from 0 to 1. It gives a lower bound on the model's quality at the worst site.
/// </remarks>
internal static class ScoreDigits
{
    /// <summary>The maximum number of sites whose vectors can be summed exactly.</summary>
    public const int SitesMax = 1 << (Float32Bits - DigitBits);

    public const int Steps = 20;

    private const int DigitBits = 12, Float32Bits = 24, DigitsOfCounts = 3, DigitsOfSums = 6, HeadLength = 3 + Steps;

    /// <summary>The maximum value of an element in a site's vector.</summary>
    public const int ElementMax = (1 << DigitBits) - 1;

    /// <summary>The number of further elements in a vector that ends with <see cref="ScoreCounts.FourthPowers"/>.</summary>
    internal const int FourthPowersLength = WideSum.Length * DigitsOfSums;

    public static int LengthFor(int classes, int outputs)
    {
        ScoreCounts counts = Empty(classes, outputs);
        return HeadLength + Enumerable.Range(0, counts.Sums.Length).Sum(at => DigitsAt(counts, at));
    }

    /// <summary>Returns the step in which an accuracy or R2 lies, which is all that a masked sum discloses of it.</summary>
    internal static int FindStep(double score) => Math.Clamp((int)(score * Steps), 0, Steps - 1);

    /// <summary>Encodes one site's counts.</summary>
    public static void Write(ScoreCounts counts, bool tellsStep, Span<float> part)
    {
        part.Clear();
        (part[0], part[1], part[2]) = (1, counts.Classes, counts.Outputs);
        if (tellsStep && ModelMetrics.Of(counts) is var metrics && (metrics.Accuracy ?? metrics.R2) is { } score)
        {
            part[3 + FindStep(score)] = 1;
        }

        int next = HeadLength;
        bool hasPowers = part.Length == LengthFor(counts.Classes, counts.Outputs) + FourthPowersLength;
        long[] sums = [.. counts.Sums, .. (hasPowers ? counts.FourthPowers : null) ?? []];
        for (int at = 0; at < sums.Length; at++)
        {
            long left = sums[at];
            for (int digits = DigitsAt(counts, at); digits > 0; digits--)
            {
                // The remainder has the sign of the dividend, so a negative count has negative digits.
                part[next++] = left % (ElementMax + 1);
                left /= ElementMax + 1;
            }

            Invariant.Require(left == 0);
        }
    }

    /// <summary>Decodes the sum of the sites' vectors.</summary>
    /// <returns>Null if no site contributed, or if the vectors are incompatible.</returns>
    public static SummedScores? Read(ReadOnlySpan<float> sums)
    {
        int sites = (int)sums[0], classes = sites < 1 ? 0 : (int)sums[1] / sites, outputs = sites < 1 ? 0 : (int)sums[2] / sites;
        if (sites < 1 || classes * sites != sums[1] || outputs * sites != sums[2] || (classes < 2 && outputs < 1)
            || (classes, sums.Length - LengthFor(classes, outputs)) is not ((_, 0) or (0, FourthPowersLength)))
        {
            return null;
        }

        ScoreCounts counts = Empty(classes, outputs);
        bool hasPowers = sums.Length > LengthFor(classes, outputs);
        var found = new long[counts.Sums.Length + (hasPowers ? WideSum.Length : 0)];
        int next = HeadLength;
        for (int at = 0; at < found.Length; at++)
        {
            int digits = DigitsAt(counts, at);
            for (int digit = digits - 1; digit >= 0; digit--)
            {
                found[at] = (found[at] << DigitBits) + (long)sums[next + digit];
            }

            next += digits;
        }

        counts.Add(found.AsSpan(0, counts.Sums.Length));
        counts.FourthPowers = hasPowers ? found[^WideSum.Length..] : null;
        int[] bySite = [.. sums.Slice(3, Steps).ToArray().Select(count => (int)count)];
        int worst = Array.FindIndex(bySite, count => count > 0);
        return counts.Examples < 1 ? null : new SummedScores(counts, sites, worst < 0 ? null : (double)worst / Steps);
    }

    private static ScoreCounts Empty(int classes, int outputs) => classes > 0 ? ScoreCounts.ForClasses(classes) : ScoreCounts.ForValues(outputs);

    private static int DigitsAt(ScoreCounts counts, int at) => counts.IsWide(at) ? DigitsOfSums : DigitsOfCounts;
}

/// <summary>
/// An exact sum of float64 values, held as integer digits of 32 bits each. The order of addition does not matter, so the sites'
/// sums, masked or not, add up to the exact total.
/// </summary>
/// <remarks>This is U. Kulisch's long accumulator, without carry propagation. Up to 2^31 values can be added.</remarks>
internal static class WideSum
{
    /// <summary>
    /// The number of digits in a sum. The digits cover magnitudes from 2^-192 to 2^288, which includes the squares of all but
    /// the smallest float32 values.
    /// </summary>
    public const int Length = 15;

    public const double ValueMax = 1e86;

    private const int PlacesBelowOne = 192, PlacesEach = 32, MantissaBits = 52, ExponentBias = 1075;

    /// <summary>Adds a value below 2^288 in magnitude. Bits below 2^-192 are dropped.</summary>
    public static void Add(Span<long> sum, double value)
    {
        long bits = BitConverter.DoubleToInt64Bits(value);
        int exponent = (int)((bits >> MantissaBits) & 0x7FF);
        int place = exponent - ExponentBias + PlacesBelowOne;
        if (exponent == 0 || place <= -MantissaBits - 1)
        {
            return;
        }

        UInt128 digits = (ulong)((bits & ((1L << MantissaBits) - 1)) | (1L << MantissaBits));
        digits = place < 0 ? digits >> -place : digits << (place % PlacesEach);
        for (int at = Math.Max(0, place) / PlacesEach; digits != 0; at++, digits >>= PlacesEach)
        {
            long part = (long)(ulong)(digits & uint.MaxValue);
            sum[at] += value < 0 ? -part : part;
        }
    }

    /// <summary>Returns the sum multiplied by 2^192.</summary>
    public static BigInteger Scaled(ReadOnlySpan<long> sum)
    {
        BigInteger total = BigInteger.Zero;
        for (int at = Length - 1; at >= 0; at--)
        {
            total = (total << PlacesEach) + sum[at];
        }

        return total;
    }

    public static double Value(ReadOnlySpan<long> sum) => Math.ScaleB((double)Scaled(sum), -PlacesBelowOne);
}
