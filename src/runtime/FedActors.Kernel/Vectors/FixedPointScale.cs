namespace FedActors.Core.Vectors;

/// <summary>
/// The fixed-point conversion of update values to integers: a value x with integer weight w contributes the int64 q = round(x *
/// w * 2^s), rounded to nearest with ties to even. Sums of such integers are exact, so they do not depend on order, threads or
/// vector width.
/// </summary>
/// <remarks>
/// The value x has 24 significant bits and the weight w has fewer than 30, so x * w is exact in float64. Scaling by 2^s is also
/// exact, so q is rounded only once. Each q therefore has an error of at most half a unit, where a unit is 2^-s. The weighted
/// mean of n updates with total weight W has an error of at most (n / 2) * 2^-s / W. Every weight is at least 1, so n is at
/// most W, and <see cref="ErrorBound"/> holds for any round. Reading the mean as float64 adds a relative error of at most 2^-52
/// (one conversion and one division).
/// </remarks>
internal readonly record struct FixedPointScale
{
    /// <summary>
    /// The exclusive bound on weights, so that a float32 value times a weight is exact in float64 (24 + 29 = 53 bits).
    /// </summary>
    public const long WeightEnd = 1L << 29;

    // The maximum number of bits in one term of the sum. A value below 2^51 can be converted to int64 exactly by adding 1.5 *
    // 2^52, so processors without an int64 conversion instruction give identical results.
    private const int TermBits = 51;

    // The maximum number of bits in a sum. The unrounded sum is below 2^62, and rounding adds at most half the total weight,
    // which is also below 2^62. An int64 therefore cannot overflow.
    private const int SumBits = 62;

    private FixedPointScale(int exponent, float valueMax, long weightMax, long weightTotalMax)
    {
        Exponent = exponent;
        ValueMax = valueMax;
        WeightMax = weightMax;
        WeightTotalMax = weightTotalMax;
    }

    /// <summary>The scale exponent s. One fixed-point unit represents 2^-s.</summary>
    public int Exponent { get; }

    /// <summary>
    /// The maximum magnitude of an update value, R; finite and positive. NaN and infinities are always refused.
    /// </summary>
    public float ValueMax { get; }

    /// <summary>The maximum weight of one update: at least 1 and below <see cref="WeightEnd"/>.</summary>
    public long WeightMax { get; }

    public long WeightTotalMax { get; }

    /// <summary>
    /// The number of trailing elements that are scalars appended by the strategy, not model parameters. They use the scale
    /// returned by <see cref="OfNumbers()"/>.
    /// </summary>
    public int Numbers { get; private init; }

    public float NumberMax { get; private init; }

    /// <summary>
    /// Returns the scale for the scalars that the strategy appends to an update. It has the same weight limits as this scale,
    /// but its own value bound and unit.
    /// </summary>
    public FixedPointScale OfNumbers() => For(NumberMax, WeightMax, WeightTotalMax);

    /// <summary>The value of one fixed-point unit: 2^-s, where s is the scale exponent.</summary>
    public double Unit => Math.ScaleB(1, -Exponent);

    /// <summary>
    /// The maximum error of the weighted mean, for any number of updates: 2^-(s + 1), where s is the scale exponent.
    /// </summary>
    public double ErrorBound => Math.ScaleB(1, -Exponent - 1);

    /// <summary>Chooses the finest scale at which no term exceeds 51 bits and no sum can overflow.</summary>
    /// <param name="valueMax">
    /// The maximum magnitude of an update value, positive and finite in float32. It is rounded up to the next float32.
    /// </param>
    /// <param name="weightMax">The maximum weight of one update: at least 1 and below <see cref="WeightEnd"/>.</param>
    /// <param name="weightTotalMax">The maximum sum of all weights; at least <paramref name="weightMax"/>.</param>
    /// <exception cref="ArgumentOutOfRangeException">An argument is outside its allowed range.</exception>
    public static FixedPointScale For(double valueMax, long weightMax, long weightTotalMax)
    {
        // The comparison is negated so that NaN is refused too.
        if (!(valueMax > 0 && valueMax <= float.MaxValue))
        {
            throw new ArgumentOutOfRangeException(nameof(valueMax), valueMax,
                $"The bound on update values must be positive and at most {float.MaxValue:R}; it is {valueMax:R}.");
        }

        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(weightMax);
        if (weightMax >= WeightEnd)
        {
            throw new ArgumentOutOfRangeException(nameof(weightMax), weightMax,
                $"The maximum weight is {weightMax}; it must be below 2^29 = {WeightEnd}, so that a float32 value times a "
                + "weight is exact in float64. Divide all weights by a common factor.");
        }

        if (weightTotalMax < weightMax)
        {
            throw new ArgumentOutOfRangeException(nameof(weightTotalMax), weightTotalMax,
                $"The maximum total weight is {weightTotalMax}; it must be at least the maximum weight of one update, "
                + $"{weightMax}.");
        }

        float bound = RoundUp(valueMax);
        int exponentOfTerms = TermBits - 1 - Math.ILogB((double)bound * weightMax);
        int exponentOfSums = SumBits - 1 - Math.ILogB((double)bound * weightTotalMax);
        return new FixedPointScale(Math.Min(exponentOfTerms, exponentOfSums), bound, weightMax, weightTotalMax);
    }

    /// <summary>
    /// Returns a copy of this scale with the given smaller exponent and the same bounds. Returns this scale if its exponent is
    /// already that small or smaller.
    /// </summary>
    public FixedPointScale CoarsenedTo(int exponent) => exponent >= Exponent
        ? this
        : new FixedPointScale(exponent, ValueMax, WeightMax, WeightTotalMax) { Numbers = Numbers, NumberMax = NumberMax };

    /// <summary>
    /// Returns a copy of this scale for updates whose last <paramref name="count"/> elements are scalars appended by the
    /// strategy.
    /// </summary>
    /// <param name="max">The bound on the scalars' magnitude, positive and finite in float32.</param>
    public FixedPointScale WithNumbers(int count, double max) => count == 0
        ? this
        : this with { Numbers = count, NumberMax = For(max, WeightMax, WeightTotalMax).ValueMax };

    /// <summary>Returns the exact factor w * 2^s that is applied to an update of weight w.</summary>
    public double Factor(long weight) => Math.ScaleB((double)weight, Exponent);

    /// <summary>Returns the maximum magnitude of an element in a sum with the given number of updates and total weight.</summary>
    internal long SizeMax(int count, long weight) => (long)Math.ScaleB(Math.BitIncrement((double)ValueMax * weight), Exponent) + count;

    private static float RoundUp(double value)
    {
        float nearest = (float)value;
        return nearest < value ? MathF.BitIncrement(nearest) : nearest;
    }
}
