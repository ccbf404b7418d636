using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace FedActors.Learning.Privacy;

/// <content>
/// The 256-bit path. It has no 64-bit integer conversion and cannot keep tables in registers, so it reads them from memory,
/// where their 512 bytes stay in the L1 cache. Which cache lines are read depends on the noise. All radii are computed first,
/// so that the constants of each phase fit in the registers.
/// </content>
internal sealed unsafe partial class BoxMuller
{
    // The bit patterns of the doubles 2^52 and 2^84, for converting integers to doubles. ORing a 32-bit integer n into the low
    // mantissa bits increases the value by n units in the last place.
    private const long Bits52 = 0x4330000000000000, Bits84 = 0x4530000000000000, MantissaMask = (1L << 52) - 1, One = 1023L << 52;
    private const double TwoTo52 = 1L << 52, TwoTo84 = TwoTo52 * (1L << 32);

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Radii(long* words, double* radii, int count)
    {
        double* factors = (double*)Unsafe.AsPointer(ref _factors[0]);
        Vector256<double> log2 = Vector256.Create(_scale * Math.Log(2)), logX0 = Vector256.Create(_scale * Log0), logX1 = Vector256.Create(_scale * Log1);
        Vector256<double> logX2 = Vector256.Create(_scale * Log2), logX3 = Vector256.Create(_scale * Log3), logX4 = Vector256.Create(_scale * Log4);
        for (double* end = radii + count; radii < end; radii += 4, words += 4)
        {
            Vector256<long> word = (Vector256.Load(words) & Vector256.Create(UniformMask)) | Vector256.Create(UniformEnd);
            Vector256<double> low = ((word & Vector256.Create((long)uint.MaxValue)) | Vector256.Create(Bits52)).AsDouble();
            Vector256<double> uniform = ((word >>> 32) | Vector256.Create(Bits84)).AsDouble() - Vector256.Create(TwoTo84 + TwoTo52) + low;
            uniform.Store(radii);

            // Index the table by the leading four mantissa bits of each double, which are the low four bits of its upper 16-bit
            // word.
            ushort* upper = (ushort*)radii + 3;
            (Vector256<double> factor, Vector256<double> log) = Pairs(factors, upper[0], upper[4], upper[8], upper[12]);
            Vector256<long> bits = uniform.AsInt64();
            Vector256<double> mantissa = ((bits & Vector256.Create(MantissaMask)) | Vector256.Create(One)).AsDouble();
            Vector256<double> exponent = ((bits >>> 52) | Vector256.Create(Bits52)).AsDouble() - Vector256.Create(TwoTo52 + 1023);
            Vector256<double> x = Vector256.FusedMultiplyAdd(mantissa, factor, Vector256.Create(-1.0));
            Vector256<double> series = Vector256.FusedMultiplyAdd(logX4, x, logX3);
            series = Vector256.FusedMultiplyAdd(series, x, logX2);
            series = Vector256.FusedMultiplyAdd(series, x, logX1);
            series = Vector256.FusedMultiplyAdd(series, x, logX0);
            Vector256<double> rest = Vector256.FusedMultiplyAdd(exponent, log2, log);
            Vector256.Sqrt(Vector256.MaxNative(Vector256.FusedMultiplyAdd(series, x, rest), Vector256<double>.Zero)).Store(radii);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Narrow<TResult>(byte* words, double* radii, float* values, float* results, int* places, int groups, float scale)
        where TResult : struct, IResult
    {
        double* directions = (double*)Unsafe.AsPointer(ref _directions[0]);
        int* angles = (int*)(words + (groups * Half * sizeof(long)));
        Vector256<double> rounder = Vector256.Create(_rounder);
        Vector256<float> scales = Vector256.Create(scale);
        for (; groups > 0; groups--, words += Half * sizeof(long), radii += Half, angles += Half, places += 2)
        {
            int first = places[0], second = places[1];
            Vector256<double> x0, y0, x1, y1;
            if (TResult.IsPlain)
            {
                double* noise = (double*)results;
                (x0, y0) = Pair<TResult>(directions, words, radii, angles, null, null);
                (x1, y1) = Pair<TResult>(directions, words + 32, radii + 4, angles + 4, null, null);
                x0.Store(noise + first);
                x1.Store(noise + first + 4);
                y0.Store(noise + second);
                y1.Store(noise + second + 4);
                continue;
            }

            (x0, y0) = Pair<TResult>(directions, words, radii, angles, values + first, values + second);
            (x1, y1) = Pair<TResult>(directions, words + 32, radii + 4, angles + 4, values + first + 4, values + second + 4);
            Put<TResult>(Vector256.ConvertToSingle(Vector256.Narrow((x0 + rounder).AsInt64(), (x1 + rounder).AsInt64())), scales, results + first);
            Put<TResult>(Vector256.ConvertToSingle(Vector256.Narrow((y0 + rounder).AsInt64(), (y1 + rounder).AsInt64())), scales, results + second);
        }
    }

    /// <summary>Adds Gaussian noise to four pairs of values.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static (Vector256<double> X, Vector256<double> Y) Pair<TResult>(
        double* directions, byte* words, double* radii, int* angles, float* first, float* second)
        where TResult : struct, IResult
    {
        (Vector256<double> east, Vector256<double> north) = Pairs(directions, words[0], words[8], words[16], words[24]);
        Vector256<double> radius = Vector256.Load(radii), angle = Widened(Vector128.Load(angles)), square = angle * angle;
        Vector256<double> sine = Vector256.FusedMultiplyAdd(Vector256.Create(Sine5), square, Vector256.Create(Sine3));
        Vector256<double> cosine = Vector256.FusedMultiplyAdd(Vector256.Create(Cosine6), square, Vector256.Create(Cosine4));
        cosine = Vector256.FusedMultiplyAdd(cosine, square, Vector256.Create(Cosine2));
        sine = Vector256.FusedMultiplyAdd(sine, square, Vector256.Create(Sine1)) * angle;
        cosine = Vector256.FusedMultiplyAdd(cosine, square, Vector256.Create(Cosine0));
        (east, north) = (east * radius, north * radius);
        return TResult.IsPlain
            ? (Vector256.FusedMultiplyAdd(-north, sine, east * cosine), Vector256.FusedMultiplyAdd(north, cosine, east * sine))
            : (Vector256.FusedMultiplyAdd(-north, sine, Vector256.FusedMultiplyAdd(east, cosine, Widened(Vector128.Load(first)))),
                Vector256.FusedMultiplyAdd(north, cosine, Vector256.FusedMultiplyAdd(east, sine, Widened(Vector128.Load(second)))));
    }

    /// <summary>
    /// Looks up four pairs in the table, using the low four bits of each index. Returns the first and second elements as
    /// separate vectors.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static (Vector256<double> First, Vector256<double> Second) Pairs(double* table, uint a, uint b, uint c, uint d)
    {
        Vector128<double> pairA = At(table, a), pairB = At(table, b), pairC = At(table, c), pairD = At(table, d);
        if (Avx.IsSupported)
        {
            Vector256<double> even = Vector256.Create(pairA, pairC), odd = Vector256.Create(pairB, pairD);
            return (Avx.UnpackLow(even, odd), Avx.UnpackHigh(even, odd));
        }

        return (Vector256.Create(pairA[0], pairB[0], pairC[0], pairD[0]), Vector256.Create(pairA[1], pairB[1], pairC[1], pairD[1]));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector128<double> At(double* table, uint index) => Vector128.Load((double*)((byte*)table + ((nuint)(index & (TableLength - 1)) * 16)));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<double> Widened(Vector128<int> x) =>
        Avx.IsSupported ? Avx.ConvertToVector256Double(x) : Vector256.Create(x[0], x[1], x[2], (double)x[3]);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<double> Widened(Vector128<float> x) =>
        Avx.IsSupported ? Avx.ConvertToVector256Double(x) : Vector256.Create(x[0], x[1], x[2], (double)x[3]);
}
