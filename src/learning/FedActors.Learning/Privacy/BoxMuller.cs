using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace FedActors.Learning.Privacy;

/// <summary>
/// Generates pairs of Gaussians from given random bits, adds them to values in float64, and rounds the sums to a grid. A group
/// of sixteen values uses eight radii and eight angles. The 512-bit and 256-bit paths perform the same operations, so results
/// are bit-identical on every machine.
/// </summary>
/// <remarks>
/// G. Box, M. Muller, "A note on the generation of random normal deviates", 1958. See <see cref="LatticeNoise"/> for the
/// accuracy of the samples.
/// </remarks>
internal sealed unsafe partial class BoxMuller
{
    /// <summary>
    /// The number of random bytes per group: 64 for the radii and 32 for the angles. With several groups, the bytes of all
    /// radii come first.
    /// </summary>
    public const int GroupBytes = (Half * sizeof(long)) + (Half * sizeof(int));

    public const int GroupsMax = 64;

    private const int Half = 8, TableLength = 16;

    // Each uniform variate is an integer made of 59 random bits followed by the fixed bits 1000. The low four bits of the
    // random word select the sector of the angle instead, and its sign bit is unused.
    private const long UniformMask = long.MaxValue & ~15L, UniformEnd = 8;

    // The coefficients of the polynomial approximation of log(1 + x) / x, valid for |x| up to 1/32.
    private const double Log0 = 1, Log1 = -0.4999999502839524, Log2 = 0.3333332907181328, Log3 = -0.2502035996416661, Log4 = 0.20017451871477326;

    // The polynomial coefficients for the sine and cosine of angles up to pi/16. The argument is in units of (pi/16) / 2^31.
    private const double Turn = Math.PI / 16 / (1L << 31), Turn2 = Turn * Turn;
    private const double Sine1 = 0.9999999996449823 * Turn, Sine3 = -0.16666650090822718 * Turn2 * Turn, Sine5 = 0.008321866093350273 * Turn2 * Turn2 * Turn;
    private const double Cosine0 = 0.9999999999995723, Cosine2 = -0.4999999996449966 * Turn2, Cosine4 = 0.04166662062254633 * Turn2 * Turn2;
    private const double Cosine6 = -0.0013869776566476687 * Turn2 * Turn2 * Turn2;

    private readonly double _scale, _rounder;

    // Lookup tables of interleaved pairs. Each pair in _factors is a factor that brings a mantissa close to 1, and that
    // factor's contribution to the logarithm. Each pair in _directions is a cosine and a sine.
    private readonly double[] _factors = GC.AllocateArray<double>(2 * TableLength, pinned: true);
    private readonly double[] _directions = GC.AllocateArray<double>(2 * TableLength, pinned: true);

    // The lookup tables with their pairs de-interleaved, so that they can be kept in 512-bit registers.
    private readonly Vector512<double> _factors0, _factors1, _logs0, _logs1, _cosines0, _cosines1, _sines0, _sines1;
    private readonly double[] _radii = GC.AllocateArray<double>(GroupsMax * Half, pinned: true);

    /// <param name="deviation">The standard deviation of each Gaussian.</param>
    /// <param name="rounder">
    /// A constant equal to 2^52 times the step of the rounding grid. Adding it to a value rounds the value to the grid and
    /// leaves the number of grid steps in the mantissa, whose lowest 32 bits are used.
    /// </param>
    public BoxMuller(double deviation, double rounder)
    {
        (_scale, _rounder) = (-2 * deviation * deviation, rounder);
        for (int i = 0; i < TableLength; i++)
        {
            // The uniform variate is scaled by 2^63, so subtract 63 log 2 from its logarithm.
            double factor = 1 / (1 + ((i + 0.5) / TableLength));
            (_factors[2 * i], _factors[(2 * i) + 1]) = (factor, -_scale * (Math.Log(factor) + (63 * Math.Log(2))));
            (_directions[(2 * i) + 1], _directions[2 * i]) = Math.SinCos(i * 2 * Math.PI / TableLength);
        }

        (_factors0, _factors1) = Column(_factors, 0);
        (_logs0, _logs1) = Column(_factors, 1);
        (_cosines0, _cosines1) = Column(_directions, 0);
        (_sines0, _sines1) = Column(_directions, 1);
    }

    /// <summary>Selects how each noisy value is written to the output buffer.</summary>
    internal interface IResult
    {
        /// <summary>
        /// Whether the value is added to the output as a gradient-descent step, instead of overwriting the output.
        /// </summary>
        static abstract bool IsStep { get; }

        /// <summary>Whether the result is the noise alone, in float64 and not rounded to the grid.</summary>
        static abstract bool IsPlain { get; }
    }

    /// <summary>
    /// Rounds values + noise to a whole number of grid steps and multiplies that number by the scale. Depending on the type
    /// argument, the product overwrites the results or is added to them, or only the unrounded noise is stored.
    /// </summary>
    /// <param name="places">The offset of each block of eight values. A group of sixteen values has two such offsets.</param>
    /// <param name="scale">The value of one grid step in the result.</param>
    public void Run<TResult>(byte* bits, float* values, float* results, int* places, int groups, float scale)
        where TResult : struct, IResult
    {
        if (Avx512DQ.IsSupported)
        {
            Wide<TResult>(bits, values, results, places, groups, scale);
            return;
        }

        double* radii = (double*)Unsafe.AsPointer(ref _radii[0]);
        Radii((long*)bits, radii, groups * Half);
        Narrow<TResult>(bits, radii, values, results, places, groups, scale);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Wide<TResult>(byte* bits, float* values, float* results, int* places, int groups, float scale)
        where TResult : struct, IResult
    {
        long* radii = (long*)bits;
        int* angles = (int*)(radii + (groups * Half));
        Vector512<double> rounder = Vector512.Create(_rounder);
        Vector256<float> scales = Vector256.Create(scale);
        (Vector512<double> cosines0, Vector512<double> cosines1, Vector512<double> sines0, Vector512<double> sines1) = (_cosines0, _cosines1, _sines0, _sines1);
        (Vector512<double> factors0, Vector512<double> factors1, Vector512<double> logs0, Vector512<double> logs1) = (_factors0, _factors1, _logs0, _logs1);
        Vector512<double> log2 = Vector512.Create(_scale * Math.Log(2)), logX0 = Vector512.Create(_scale * Log0), logX1 = Vector512.Create(_scale * Log1);
        Vector512<double> logX2 = Vector512.Create(_scale * Log2), logX3 = Vector512.Create(_scale * Log3), logX4 = Vector512.Create(_scale * Log4);
        Vector512<double> sineX5 = Vector512.Create(Sine5), sineX3 = Vector512.Create(Sine3), sineX1 = Vector512.Create(Sine1);
        Vector512<double> cosineX6 = Vector512.Create(Cosine6), cosineX4 = Vector512.Create(Cosine4), cosineX2 = Vector512.Create(Cosine2);
        Vector512<double> cosineX0 = Vector512.Create(Cosine0);

        // Each iteration starts computing the radii for the next one, because the square root and logarithm have the longest
        // latency. The last iteration reads past the radius bits into the angle bits, which is harmless.
        Vector512<long> word = Vector512.Load(radii);
        Vector512<double> radius = WideRadii(word, factors0, factors1, logs0, logs1, log2, logX0, logX1, logX2, logX3, logX4);
        for (; groups > 0; groups--, angles += Half, places += 2)
        {
            radii += Half;
            Vector512<long> nextWord = Vector512.Load(radii);
            Vector512<double> nextRadius = WideRadii(nextWord, factors0, factors1, logs0, logs1, log2, logX0, logX1, logX2, logX3, logX4);
            Vector512<double> angle = Avx512F.ConvertToVector512Double(Vector256.Load(angles)), square = angle * angle;
            Vector512<double> sine = Vector512.FusedMultiplyAdd(sineX5, square, sineX3), cosine = Vector512.FusedMultiplyAdd(cosineX6, square, cosineX4);
            cosine = Vector512.FusedMultiplyAdd(cosine, square, cosineX2);
            sine = Vector512.FusedMultiplyAdd(sine, square, sineX1) * angle;
            cosine = Vector512.FusedMultiplyAdd(cosine, square, cosineX0);
            Vector512<double> east = Avx512F.PermuteVar8x64x2(cosines0, word, cosines1) * radius;
            Vector512<double> north = Avx512F.PermuteVar8x64x2(sines0, word, sines1) * radius;
            int first = places[0], second = places[1];
            (word, radius) = (nextWord, nextRadius);
            if (TResult.IsPlain)
            {
                Vector512.FusedMultiplyAdd(-north, sine, east * cosine).Store((double*)results + first);
                Vector512.FusedMultiplyAdd(north, cosine, east * sine).Store((double*)results + second);
                continue;
            }

            Vector512<double> low = Vector512.FusedMultiplyAdd(east, cosine, Avx512F.ConvertToVector512Double(Vector256.Load(values + first)));
            Vector512<double> high = Vector512.FusedMultiplyAdd(east, sine, Avx512F.ConvertToVector512Double(Vector256.Load(values + second)));
            low = Vector512.FusedMultiplyAdd(-north, sine, low) + rounder;
            high = Vector512.FusedMultiplyAdd(north, cosine, high) + rounder;
            Vector512<float> steps = Vector512.ConvertToSingle(Avx512F.PermuteVar16x32x2(low.AsInt32(), Vector512<int>.Indices << 1, high.AsInt32()));
            Put<TResult>(steps.GetLower(), scales, results + first);
            Put<TResult>(steps.GetUpper(), scales, results + second);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Put<TResult>(Vector256<float> steps, Vector256<float> scales, float* result)
        where TResult : struct, IResult =>
        (TResult.IsStep ? Vector256.FusedMultiplyAdd(steps, scales, Vector256.Load(result)) : steps * scales).Store(result);

    /// <summary>
    /// Computes the Box-Muller radius sqrt(-2 * variance * log u), where u is a uniform variate in (0, 1) taken from each
    /// random word. The constants are passed in, so that they are created outside the loop.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector512<double> WideRadii(
        Vector512<long> word, Vector512<double> factors0, Vector512<double> factors1, Vector512<double> logs0, Vector512<double> logs1,
        Vector512<double> log2, Vector512<double> logX0, Vector512<double> logX1, Vector512<double> logX2, Vector512<double> logX3, Vector512<double> logX4)
    {
        Vector512<double> uniform = Vector512.ConvertToDouble((word & Vector512.Create(UniformMask)) | Vector512.Create(UniformEnd));
        Vector512<long> index = uniform.AsInt64() >>> 48;
        Vector512<double> factor = Avx512F.PermuteVar8x64x2(factors0, index, factors1);
        Vector512<double> x = Vector512.FusedMultiplyAdd(Avx512F.GetMantissa(uniform, 0), factor, Vector512.Create(-1.0));
        Vector512<double> series = Vector512.FusedMultiplyAdd(logX4, x, logX3);
        series = Vector512.FusedMultiplyAdd(series, x, logX2);
        series = Vector512.FusedMultiplyAdd(series, x, logX1);
        series = Vector512.FusedMultiplyAdd(series, x, logX0);
        Vector512<double> rest = Vector512.FusedMultiplyAdd(Avx512F.GetExponent(uniform), log2, Avx512F.PermuteVar8x64x2(logs0, index, logs1));

        // If u is almost 1, rounding can make the argument negative, so clamp it at zero.
        return Vector512.Sqrt(Vector512.MaxNative(Vector512.FusedMultiplyAdd(series, x, rest), Vector512<double>.Zero));
    }

    private static (Vector512<double> First, Vector512<double> Second) Column(double[] pairs, int column)
    {
        double[] values = [.. Enumerable.Range(0, TableLength).Select(i => pairs[(2 * i) + column])];
        return (Vector512.Create(values, 0), Vector512.Create(values, Half));
    }
}
