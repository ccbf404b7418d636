namespace FedActors.Core.Randomness;

/// <summary>
/// A counter-based random stream identified by (random seed, round, slot, purpose). A stream gives the same numbers wherever
/// and whenever it is created. Not cryptographically secure.
/// </summary>
/// <remarks>
/// Philox4x32 with 10 rounds: J. Salmon, M. Moraes, R. Dror, D. Shaw, "Parallel random numbers: as easy as 1, 2, 3", SC 2011.
/// The 128-bit counter holds (block index, round, slot) and the 64-bit key holds the random seed and the purpose, so streams
/// cannot overlap.
/// </remarks>
internal sealed class SeededRandom
{
    private readonly uint _key0, _key1, _round, _slot;
    private Block _block;
    private ulong _blockIndex;
    private int _used = Block.Length;
    private double _spareGaussian = double.NaN;

    /// <summary>Creates the stream identified by the arguments, positioned at its start.</summary>
    /// <param name="round">The round, or any other number that distinguishes streams with the same purpose.</param>
    public SeededRandom(ulong seed, int round, int slot, RandomPurpose purpose)
    {
        ulong key = KeyOf(seed, purpose);
        _key0 = (uint)key;
        _key1 = (uint)(key >> 32);
        _round = (uint)round;
        _slot = (uint)slot;
    }

    /// <summary>
    /// Returns the first <see cref="NextDouble"/> value of a stream without allocating the stream. Use this method if only one
    /// number is needed from each of millions of streams.
    /// </summary>
    /// <param name="seed">The random seed. The other parameters have the same meaning as in the constructor.</param>
    public static double FirstDouble(ulong seed, int round, int slot, RandomPurpose purpose)
    {
        ulong key = KeyOf(seed, purpose);
        Block block = default;
        Philox4x32.Block(0, 0, (uint)round, (uint)slot, (uint)key, (uint)(key >> 32), block);
        return ToDouble(block[0] | ((ulong)block[1] << 32));
    }

    public uint NextUInt32()
    {
        if (_used == Block.Length)
        {
            Philox4x32.Block((uint)_blockIndex, (uint)(_blockIndex >> 32), _round, _slot, _key0, _key1, _block);
            _blockIndex++;
            _used = 0;
        }

        return _block[_used++];
    }

    public ulong NextUInt64() => NextUInt32() | ((ulong)NextUInt32() << 32);

    /// <summary>Returns a uniform sample from [0, 1) with 53 random bits.</summary>
    public double NextDouble() => ToDouble(NextUInt64());

    /// <summary>Returns an unbiased uniform sample from {0, ..., bound - 1}.</summary>
    /// <remarks>D. Lemire, "Fast random integer generation in an interval", ACM TOMACS 2019.</remarks>
    public int NextInt(int bound)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(bound);
        ulong product = (ulong)NextUInt32() * (uint)bound;
        uint low = (uint)product;
        if (low < (uint)bound)
        {
            uint threshold = (uint)(-bound) % (uint)bound;
            while (low < threshold)
            {
                product = (ulong)NextUInt32() * (uint)bound;
                low = (uint)product;
            }
        }

        return (int)(product >> 32);
    }

    public bool NextBool(double probability) => probability > 0 && NextDouble() < probability;

    /// <summary>Returns a standard normal sample (polar method of Marsaglia and Bray, 1964).</summary>
    public double NextGaussian()
    {
        if (!double.IsNaN(_spareGaussian))
        {
            double spare = _spareGaussian;
            _spareGaussian = double.NaN;
            return spare;
        }

        double u, v, square;
        do
        {
            u = (2 * NextDouble()) - 1;
            v = (2 * NextDouble()) - 1;
            square = (u * u) + (v * v);
        }
        while (square is >= 1 or 0);

        double factor = Math.Sqrt(-2 * Math.Log(square) / square);
        _spareGaussian = v * factor;
        return u * factor;
    }

    public double NextExponential(double mean) => -mean * Math.Log(1 - NextDouble());

    /// <summary>Returns a log-normal sample, given the mean and standard deviation of its logarithm.</summary>
    public double NextLogNormal(double logMean, double logDeviation) => Math.Exp(logMean + (logDeviation * NextGaussian()));

    /// <summary>
    /// Returns a Pareto-distributed sample, scale / U^(1/shape) for a uniform U. The result is at least
    /// <paramref name="scale"/>.
    /// </summary>
    /// <param name="scale">The minimum value of the distribution; positive.</param>
    /// <param name="shape">The tail exponent; positive. Smaller values give a heavier tail.</param>
    public double NextPareto(double scale, double shape) => ParetoOf(NextDouble(), scale, shape);

    /// <summary>Converts a uniform sample to a Pareto-distributed one.</summary>
    /// <param name="scale">The minimum value of the distribution; positive.</param>
    /// <param name="shape">The tail exponent; positive. Smaller values give a heavier tail.</param>
    public static double ParetoOf(double uniform, double scale, double shape) => scale / Math.Pow(1 - uniform, 1 / shape);

    /// <summary>Returns a gamma-distributed sample with scale 1.</summary>
    /// <remarks>G. Marsaglia, W. Tsang, "A simple method for generating gamma variables", ACM TOMS 2000.</remarks>
    public double NextGamma(double shape)
    {
        if (shape < 1)
        {
            return NextGamma(shape + 1) * Math.Pow(1 - NextDouble(), 1 / shape);
        }

        double d = shape - (1.0 / 3), c = 1 / Math.Sqrt(9 * d);
        while (true)
        {
            double x = NextGaussian(), v = 1 + (c * x);
            if (v <= 0)
            {
                continue;
            }

            v = v * v * v;
            if (Math.Log(1 - NextDouble()) < (0.5 * x * x) + d - (d * v) + (d * Math.Log(v)))
            {
                return d * v;
            }
        }
    }

    /// <summary>Shuffles the elements uniformly (Fisher-Yates).</summary>
    public void Shuffle<T>(Span<T> items)
    {
        for (int i = items.Length - 1; i > 0; i--)
        {
            int j = NextInt(i + 1);
            (items[i], items[j]) = (items[j], items[i]);
        }
    }

    /// <summary>Draws distinct indices uniformly from {0, ..., population - 1}, in random order, in O(count) memory.</summary>
    /// <remarks>
    /// Uses Robert Floyd's algorithm (J. Bentley, "Programming pearls: a sample of brilliance", CACM 1987), then shuffles the
    /// result.
    /// </remarks>
    public int[] Sample(int population, int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(count, population);
        var taken = new HashSet<int>(count);
        var drawn = new int[count];
        for (int j = population - count, i = 0; j < population; j++, i++)
        {
            int candidate = NextInt(j + 1);
            drawn[i] = taken.Add(candidate) ? candidate : j;
            taken.Add(drawn[i]);
        }

        Shuffle<int>(drawn);
        return drawn;
    }

    /// <summary>The SplitMix64 finaliser, which maps adjacent random seeds, purposes and blocks to unrelated keys.</summary>
    internal static ulong Mix(ulong value)
    {
        value = (value ^ (value >> 30)) * 0xBF58476D1CE4E5B9UL;
        value = (value ^ (value >> 27)) * 0x94D049BB133111EBUL;
        return value ^ (value >> 31);
    }

    private static ulong KeyOf(ulong seed, RandomPurpose purpose) => Mix(seed + (0x9E3779B97F4A7C15UL * (ulong)purpose));

    private static double ToDouble(ulong bits) => (bits >> 11) * (1.0 / (1UL << 53));

    /// <summary>The block is stored inline to save an allocation, because a simulation creates millions of streams.</summary>
    [InlineArray(Length)]
    private struct Block
    {
        public const int Length = 4;

        private uint _first;
    }
}
