using System.Buffers.Binary;

namespace FedActors.Core.SecureAggregation;

/// <summary>
/// Encodes an update in the ring of integers modulo 2^32 or 2^64: each value is clamped to [-C, C], multiplied by the weight
/// and 2^s, and rounded. The last element is the weight. The scale is chosen so that a sum over the cohort cannot overflow.
/// </summary>
/// <param name="ValueMax">The clamping bound C: the maximum magnitude of a value; positive and finite.</param>
/// <param name="NoiseMax">
/// The headroom for one client's noise, in fixed-point units. Larger noise is not clipped and may wrap around, which affects
/// accuracy but never privacy.
/// </param>
internal readonly record struct RingEncoding(int RingBits, float ValueMax, long WeightMax, int Exponent, long NoiseMax = 0)
{
    /// <summary>
    /// The minimum number of quantisation levels across the range of allowed values. With fewer levels, rounding error would
    /// dominate the update.
    /// </summary>
    public const int LevelsMin = 16;

    private const int ChunkLength = 1024;

    /// <summary>
    /// The maximum scale exponent, which gives the finest resolution. The minimum exponent is the negative of this value.
    /// </summary>
    public const int ExponentMax = 60;

    // The maximum magnitude of a scaled element, which must be exactly representable in float64 before it is rounded.
    private const double TermMax = 1L << 52;

    public int ElementLength => RingBits / 8;

    /// <summary>
    /// The maximum magnitude of an element in one client's encoded update, in fixed-point units, before noise is added.
    /// </summary>
    public double TermSizeMax => Math.Ceiling((double)ValueMax * WeightMax * Math.ScaleB(1, Exponent));

    /// <summary>Returns the encoding with the highest resolution for which a sum over the cohort cannot overflow.</summary>
    /// <param name="noiseMax">The headroom for one client's noise, in fixed-point units.</param>
    /// <exception cref="ArgumentException">
    /// Every scale either could overflow or leaves too little resolution for the values.
    /// </exception>
    public static RingEncoding For(int ringBits, float valueMax, long weightMax, int cohort, long noiseMax = 0)
    {
        for (int exponent = ExponentMax; exponent >= -ExponentMax; exponent--)
        {
            var encoding = new RingEncoding(ringBits, valueMax, weightMax, exponent, noiseMax);
            if (encoding.Validate(cohort) is null)
            {
                return encoding;
            }
        }

        if (2 * valueMax * Math.ScaleB(1, ExponentMax) < LevelsMin)
        {
            throw new ArgumentException(
                $"Update values up to {valueMax:R} are too small to encode: even the finest scale, 2^-{ExponentMax}, gives "
                + $"fewer than {LevelsMin} quantisation levels. Use a larger clip bound.", nameof(valueMax));
        }

        throw new ArgumentException(
            $"A ring of {ringBits} bits is too small for {cohort} sites with elements up to {valueMax:R}, weights up to "
            + $"{weightMax} and noise up to {noiseMax}: use 64 bits, a smaller maximum weight, or a smaller clip "
            + "bound.", nameof(ringBits));
    }

    /// <summary>
    /// Returns an error if a sum over the cohort could overflow the ring, or if there are too few quantisation levels;
    /// otherwise null.
    /// </summary>
    public SecAggException? Validate(int cohort)
    {
        double end = Math.ScaleB(1, RingBits - 1), levels = 2 * ValueMax * Math.ScaleB(1, Exponent);
        return RingBits is not (32 or 64) || !(ValueMax > 0 && float.IsFinite(ValueMax)) || WeightMax < 1 || NoiseMax < 0 || Exponent is < -ExponentMax or > ExponentMax || cohort < 1
                ? new(SecAggRule.Setting, "The ring encoding has an invalid value (allowed values are in parentheses): "
                    + $"{RingBits} bits (32 or 64), elements up to {ValueMax:R} (positive), weights up to {WeightMax} (1 or "
                    + $"more), scale 2^{Exponent} (2^-{ExponentMax} to 2^{ExponentMax}), noise up to {NoiseMax} (0 or more), "
                    + $"{cohort} sites (1 or more).")
            : TermSizeMax > TermMax || cohort * (TermSizeMax + NoiseMax + 1) >= end || cohort * (double)WeightMax >= end
                ? new(SecAggRule.RingTooSmall, $"{cohort} sites with elements up to {TermSizeMax + NoiseMax:R} units and "
                    + $"weights up to {WeightMax} could overflow a ring of {RingBits} bits; use more bits, a smaller weight, or "
                    + "a coarser scale.")
            : levels < LevelsMin
                ? new(SecAggRule.RingTooSmall, $"Update values from -{ValueMax:R} to {ValueMax:R} would be encoded with only "
                    + $"{levels:R} quantisation levels; at least {LevelsMin} are required. Use a ring of 64 bits.")
            : null;
    }

    /// <summary>
    /// Like <see cref="Validate"/>, but also checks for overflow of the slightly smaller prime field in which encrypted sums
    /// are secret-shared.
    /// </summary>
    public SecAggException? ValidateField(int cohort) =>
        cohort * (TermSizeMax + NoiseMax + 1) < PaillierPacking.SizeEnd && cohort * (double)WeightMax < PaillierPacking.SizeEnd ? Validate(cohort) : new(
            SecAggRule.RingTooSmall,
            $"{cohort} sites with elements up to {TermSizeMax + NoiseMax:R} units and weights up to {WeightMax} could "
            + $"overflow the field of {PaillierPacking.NumberBits} bits in which encrypted sums are shared; use a smaller "
            + "weight, or a coarser scale.");

    /// <summary>Writes a client's vector: the update's elements, then its weight.</summary>
    /// <param name="update">The update as float32[d]. Each element must be finite, and is clamped to ValueMax.</param>
    /// <param name="ring">The destination buffer for d + 1 little-endian elements.</param>
    /// <param name="rounding">The randomness for unbiased stochastic rounding; null rounds to nearest, ties to even.</param>
    /// <exception cref="ArgumentException">
    /// A buffer has the wrong length, the weight is out of range, or an element is not finite.
    /// </exception>
    [SkipLocalsInit]
    public void Encode(ReadOnlySpan<float> update, long weight, Span<byte> ring, ISecretRandomness? rounding = null, RingNoise? noise = null)
    {
        RequireFits(update.Length, weight, ring.Length);
        double factor = Math.ScaleB(weight, Exponent);
        Span<long> values = stackalloc long[ChunkLength];
        Span<uint> dice = stackalloc uint[ChunkLength];
        for (int at = 0; at < update.Length; at += ChunkLength)
        {
            ReadOnlySpan<float> chunk = update.Slice(at, Math.Min(ChunkLength, update.Length - at));
            Span<long> rounded = values[..chunk.Length];
            if (rounding is null)
            {
                RoundToNearest(chunk, factor, rounded);
            }
            else
            {
                rounding.Fill(MemoryMarshal.AsBytes(dice[..chunk.Length]));
                RoundStochastically(chunk, factor, dice, rounded);
            }

            noise?.Invoke(rounded);
            Write(rounded, ring[(at * ElementLength)..]);
        }

        Write([weight], ring[^ElementLength..]);
    }

    /// <summary>Reads ring elements as signed integers from -2^(b-1) to 2^(b-1) - 1, where b is the ring width in bits.</summary>
    /// <param name="ring">The little-endian ring elements, one for each element of <paramref name="values"/>.</param>
    public void Read(ReadOnlySpan<byte> ring, Span<long> values)
    {
        Invariant.Require(ring.Length == values.Length * ElementLength);
        for (int i = 0; i < values.Length; i++)
        {
            values[i] = RingBits == 32
                ? BinaryPrimitives.ReadInt32LittleEndian(ring[(i * sizeof(int))..])
                : BinaryPrimitives.ReadInt64LittleEndian(ring[(i * sizeof(long))..]);
        }
    }

    /// <summary>
    /// Converts fixed-point integers to floating-point values, and divides them by a divisor such as the total weight.
    /// </summary>
    /// <param name="ring">The little-endian ring elements, one for each element of <paramref name="values"/>.</param>
    [SkipLocalsInit]
    public void Decode(ReadOnlySpan<byte> ring, double divisor, Span<double> values)
    {
        Invariant.Require(ring.Length == values.Length * ElementLength && divisor > 0 && double.IsFinite(divisor));
        double units = Math.ScaleB(divisor, Exponent);
        Span<long> integers = stackalloc long[ChunkLength];
        for (int at = 0; at < values.Length; at += ChunkLength)
        {
            int count = Math.Min(ChunkLength, values.Length - at);
            Read(ring.Slice(at * ElementLength, count * ElementLength), integers[..count]);
            for (int i = 0; i < count; i++)
            {
                values[at + i] = integers[i] / units;
            }
        }
    }

    private void RoundToNearest(ReadOnlySpan<float> update, double factor, Span<long> rounded)
    {
        for (int i = 0; i < update.Length; i++)
        {
            rounded[i] = (long)Math.Round(Clamped(update[i]) * factor, MidpointRounding.ToEven);
        }
    }

    private void RoundStochastically(ReadOnlySpan<float> update, double factor, ReadOnlySpan<uint> dice, Span<long> rounded)
    {
        for (int i = 0; i < update.Length; i++)
        {
            double term = Clamped(update[i]) * factor, floor = Math.Floor(term);
            rounded[i] = (long)floor + (dice[i] < (term - floor) * (1L << 32) ? 1 : 0);
        }
    }

    private double Clamped(float value) => float.IsFinite(value)
        ? Math.Clamp(value, -ValueMax, ValueMax)
        : throw new ArgumentException($"An element of the update is {value}; only finite values can be summed. Nothing was "
            + "sent.");

    /// <summary>Returns the bytes of a range of ring elements that are stored in a float32 array.</summary>
    internal Span<byte> BytesOf(float[] ring, int first, int count) =>
        MemoryMarshal.AsBytes(ring.AsSpan(first * (ElementLength / sizeof(float)), count * (ElementLength / sizeof(float))));

    /// <summary>Writes elements modulo the ring size.</summary>
    internal void Write(ReadOnlySpan<long> values, Span<byte> ring)
    {
        for (int i = 0; i < values.Length; i++)
        {
            if (RingBits == 32)
            {
                BinaryPrimitives.WriteInt32LittleEndian(ring[(i * sizeof(int))..], unchecked((int)values[i]));
            }
            else
            {
                BinaryPrimitives.WriteInt64LittleEndian(ring[(i * sizeof(long))..], values[i]);
            }
        }
    }

    private void RequireFits(int elements, long weight, int ringLength)
    {
        if (weight < 1 || weight > WeightMax)
        {
            throw new ArgumentOutOfRangeException(nameof(weight), weight,
                $"The weight is {weight}; it must be from 1 to {WeightMax}, the maximum that the ring supports.");
        }

        if (ringLength != ((long)elements + 1) * ElementLength)
        {
            throw new ArgumentException(
                $"The ring has {ringLength} bytes; {elements} elements and the weight need "
                + $"{((long)elements + 1) * ElementLength}.", nameof(ringLength));
        }
    }
}
