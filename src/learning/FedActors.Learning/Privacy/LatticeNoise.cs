namespace FedActors.Learning.Privacy;

/// <summary>
/// Adds Gaussian noise to a sum of clipped gradients. The noise is added once per coordinate in float64, and the result is
/// rounded to a grid with a step of 2^-14 to 2^-15 standard deviations before conversion to float32. This rounding increases
/// the noise variance by a fraction of 3e-10.
/// </summary>
/// <remarks>
/// <para>The sampler is that of G. Box, M. Muller, "A note on the generation of random normal deviates", 1958, in float64. It
/// uses no rejection, so its timing reveals nothing. The radius comes from 59 uniform bits and the angle from 36. The tail ends
/// at 9.1 standard deviations, which omits 1e-18 of the probability.</para> <para>The low bits of a floating-point sum plus
/// noise can reveal the sum (I. Mironov, "On significance of the least significant bits for differential privacy", CCS 2012).
/// Rounding to the grid after the addition removes them. One grid step covers more than 2^34 float64 values and, for each of
/// 2^59 radii, 2^19 angles at one standard deviation. With exact logarithm, sine and cosine, a step's probability would match
/// the Gaussian mechanism to far better than 2^-30. The approximations of those functions have errors of up to 4e-10, which are
/// smooth except for jumps of that size between table intervals. The sampler is therefore not exact. Its error accumulates over
/// coordinates and steps, but stays far below the rounding of the accountants' bounds.</para> <para>The float32 sum has a
/// rounding error of up to n^2 C / 2^24 for a batch of n examples. The clipping norm is reduced by <see cref="ClipMargin"/> to
/// allow for this, which covers batches of about 90 in the worst case and far larger ones in practice.</para>
/// </remarks>
internal sealed unsafe class LatticeNoise
{
    /// <summary>
    /// The fraction by which the clipping norm is reduced, so that rounding errors never make an example's gradient exceed the
    /// configured norm.
    /// </summary>
    public const double ClipMargin = 1.0 / 1024;

    /// <summary>The number of values whose noise is generated from one vector of radii and one vector of angles.</summary>
    private const int Group = 16;

    /// <summary>
    /// The maximum number of 16-value groups for which random bits are generated at once. The resulting 6 KiB of bits fit in
    /// the L1 cache together with the values.
    /// </summary>
    private const int GroupsMax = BoxMuller.GroupsMax;

    private const int GroupBytes = BoxMuller.GroupBytes, Half = Group / 2, GridBits = 14;

    private static readonly int[] InOrder = [.. Enumerable.Range(0, 2 * GroupsMax).Select(half => half * Half)];

    private readonly SecretBits _secrets;
    private readonly BoxMuller _pairs;
    private readonly float _grid;

    /// <param name="sumMax">
    /// An upper bound on the magnitude of any coordinate before noise is added. The grid is made coarser if this bound,
    /// measured in grid steps, would not fit in 30 bits.
    /// </param>
    public LatticeNoise(SecretBits secrets, double deviation, double sumMax)
    {
        Invariant.Require(GroupsMax * GroupBytes <= SecretBits.TakeMax);
        _secrets = secrets;

        // Choose the grid step so that a noisy value, measured in grid steps, fits in a 32-bit integer. The noise never exceeds
        // 16 standard deviations.
        int exponent = Math.Max(Math.ILogB(deviation) - GridBits, Math.ILogB(sumMax + (16 * deviation)) + 1 - 30);
        _grid = (float)Math.ScaleB(1, exponent);
        _pairs = new BoxMuller(deviation, Math.ScaleB(1.5, exponent + 52));
    }

    /// <summary>Adds noise to the values and rounds them to the grid.</summary>
    public void AddTo(float* values, int length)
    {
        Invariant.Require(length % Group == 0);
        fixed (int* places = InOrder)
        {
            for (; length > 0; length -= GroupsMax * Group, values += GroupsMax * Group)
            {
                AddTo(values, places, Math.Min(length, GroupsMax * Group) / Half);
            }
        }
    }

    /// <summary>Adds noise to the blocks of eight values at the given offsets.</summary>
    /// <param name="places">The offset of each block of eight values.</param>
    public void AddTo(float* values, int* places, int halves) => Run<Sum>(values, values, places, halves, 1);

    /// <summary>
    /// Computes weights -= rate * (values + noise, rounded to the grid) in one pass, leaving the values unchanged.
    /// </summary>
    /// <param name="places">The offset of each block of eight values.</param>
    public void Step(float* values, float* weights, int* places, int halves, float rate) => Run<Descent>(values, weights, places, halves, -rate);

    /// <summary>
    /// Overwrites the values with float64 noise that is not rounded to a grid. After adding this noise to a sum, the caller
    /// must round the result.
    /// </summary>
    /// <param name="values">The destination, whose length must be a multiple of 16.</param>
    public void Fill(Span<double> values)
    {
        Invariant.Require(values.Length % Group == 0);
        fixed (double* first = values)
        fixed (int* places = InOrder)
        {
            for (int done = 0; done < values.Length; done += GroupsMax * Group)
            {
                int taken = Math.Min(GroupsMax, (values.Length - done) / Group);
                _pairs.Run<Plain>(_secrets.Take(taken * GroupBytes), null, (float*)(first + done), places, taken, 0);
            }
        }
    }

    /// <summary>
    /// Adds noise using pre-generated random bits, so that a benchmark can exclude the time spent generating them.
    /// </summary>
    internal void AddGiven(byte* bits, float* values, int groups)
    {
        fixed (int* places = InOrder)
        {
            _pairs.Run<Sum>(bits, values, values, places, Math.Min(groups, GroupsMax), _grid);
        }
    }

    private void Run<TResult>(float* values, float* results, int* places, int halves, float scale)
        where TResult : struct, BoxMuller.IResult
    {
        int last = halves > 0 ? places[halves - 1] : 0;
        for (int groups = halves / 2; groups > 0; groups -= GroupsMax, places += 2 * GroupsMax)
        {
            int taken = Math.Min(groups, GroupsMax);
            _pairs.Run<TResult>(_secrets.Take(taken * GroupBytes), values, results, places, taken, scale * _grid);
        }

        if (halves % 2 != 0)
        {
            // Noise is generated for two blocks of eight values at a time. If the number of blocks is odd, pad the last one to
            // a full pair and discard the extra noise.
            float* pair = stackalloc float[2 * Group];
            int* inOrder = stackalloc int[] { 0, Half };
            new Span<float>(pair, 2 * Group).Clear();
            new Span<float>(values + last, Half).CopyTo(new Span<float>(pair, Half));
            new Span<float>(results + last, Half).CopyTo(new Span<float>(pair + Group, Half));
            _pairs.Run<TResult>(_secrets.Take(GroupBytes), pair, pair + Group, inOrder, 1, scale * _grid);
            new Span<float>(pair + Group, Half).CopyTo(new Span<float>(results + last, Half));
        }
    }

    private readonly struct Sum : BoxMuller.IResult
    {
        public static bool IsStep => false;

        public static bool IsPlain => false;
    }

    private readonly struct Plain : BoxMuller.IResult
    {
        public static bool IsStep => false;

        public static bool IsPlain => true;
    }

    private readonly struct Descent : BoxMuller.IResult
    {
        public static bool IsStep => true;

        public static bool IsPlain => false;
    }
}

/// <summary>
/// Computes the offsets of the eight-value blocks that need noise. The blocks cover the used columns of a panel of weights, and
/// exclude its padding.
/// </summary>
internal sealed class NoisePlaces
{
    /// <summary>
    /// The number of gradient values in a tile, the unit in which gradients are computed, noised and applied. A tile fits in
    /// the L1 cache together with its random bits and inputs.
    /// </summary>
    public const int TileLength = 2048;

    private const int Half = 8;

    /// <summary>A tile's row count is a multiple of the number of rows that the kernel processes at once.</summary>
    private const int RowsStep = 6;

    private readonly Dictionary<(int Width, int Used), int[]> _known = [];

    public static int RowsOf(int width) => TileLength / width / RowsStep * RowsStep;

    public static int CountOf(int used, int rows) => rows * ((used + Half - 1) / Half);

    /// <summary>Returns the offsets of the eight-value blocks in a whole tile, row by row.</summary>
    /// <param name="width">The number of columns in the panel, including padding.</param>
    public int[] Of(int width, int used)
    {
        if (!_known.TryGetValue((width, used), out int[]? places))
        {
            int each = CountOf(used, 1);
            places = [.. Enumerable.Range(0, CountOf(used, RowsOf(width))).Select(half => (half / each * width) + (half % each * Half))];
            _known.Add((width, used), places);
        }

        return places;
    }
}
