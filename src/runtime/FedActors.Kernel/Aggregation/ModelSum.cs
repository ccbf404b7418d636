using System.Buffers.Binary;
using System.Numerics.Tensors;

namespace FedActors.Core.Aggregation;

/// <summary>
/// The running weighted sum of a round's updates: one int64 accumulator per value (the integer ring), the total weight and the
/// update count. Memory use is O(model size). The result depends only on the set of updates, not on their order, the thread
/// count or the SIMD width.
/// </summary>
/// <remarks>
/// Not thread-safe. Adding an update does not allocate. The accumulator array is allocated once per instance, so reuse the
/// instance by calling <see cref="Reset()"/>. See <see cref="FixedPointScale"/> for the bounds and the rounding error.
/// </remarks>
internal sealed class ModelSum : IClosedSum
{
    private const int VectorBytes = 64, HashChunk = 1 << 16;

    private readonly Memory<long> _ring;
    private readonly LargeBuffers _large = new();
    private FoldPass _pass;
    private float[] _numbers;

    /// <summary>Creates an empty sum.</summary>
    /// <param name="scale">The fixed-point conversion and the limits on values and weights.</param>
    public ModelSum(int dimension, FixedPointScale scale)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(dimension);
        if (scale == default)
        {
            throw new ArgumentException(
                $"A sum needs a scale created by {nameof(FixedPointScale)}.{nameof(FixedPointScale.For)}.", nameof(scale));
        }

        Scale = scale;
        _ring = AlignedRing(dimension);
        (_pass, _numbers) = (new FoldPass(_ring[..^scale.Numbers], scale.ValueMax), new float[scale.Numbers]);
    }

    /// <summary>The fixed-point conversion and the limits on values and weights.</summary>
    public FixedPointScale Scale { get; private set; }

    /// <summary>
    /// The tensors whose values may exceed <see cref="FixedPointScale.ValueMax"/>. The excess is accumulated separately and is
    /// not part of <see cref="Ring"/>.
    /// </summary>
    public IReadOnlyList<TensorShape> Buffers { get; set; } = [];

    public int Dimension => _ring.Length;

    public int Count { get; private set; }

    public long TotalWeight { get; private set; }

    /// <summary>The sum of each model value, as a fixed-point int64 in units of 2^-s, where s is the scale exponent.</summary>
    public ReadOnlySpan<long> Ring
    {
        get
        {
            ThrowIfNotIntact();
            return _ring.Span;
        }
    }

    /// <summary>Adds weight * update. A refused update leaves the sum unchanged.</summary>
    /// <param name="update">
    /// The update's values, which must be finite and at most <see cref="FixedPointScale.ValueMax"/> in magnitude.
    /// </param>
    /// <param name="runner">Provides worker threads; null to use only the calling thread.</param>
    public FoldOutcome Fold(ReadOnlySpan<float> update, long weight, IRangeRunner? runner = null) =>
        Change(update, weight, 1, runner);

    /// <summary>
    /// Adds weight * update, reading the update in chunks. If the update is refused or the source throws, the added chunks are
    /// read again and subtracted. If that also fails, the sum is unusable until <see cref="Reset()"/>.
    /// </summary>
    public FoldOutcome Fold(IUpdateSource update, long weight, IRangeRunner? runner = null) =>
        update is UpdateVector held ? Fold(held.Values, weight, runner)
        : (Check(update.Length, weight, weight) ?? CheckNumbers(update)) is { } refusal
            ? refusal
            : FoldInParts(Account(_pass.Run(update, Scale.Factor(weight), runner ?? InlineRangeRunner.Instance), 1, weight),
                update, weight, 1, runner);

    /// <summary>
    /// Retries adding a refused update, after splitting each out-of-range buffer value into whole units and a remainder.
    /// </summary>
    private FoldOutcome FoldInParts(FoldOutcome outcome, IUpdateSource update, long weight, int sign, IRangeRunner? runner)
    {
        if (outcome.Verdict != FoldResult.ValueOutOfRange || !IsIntact
            || LargeBuffers.Of(update, Buffers, Scale.ValueMax) is not { } split)
        {
            return outcome;
        }

        outcome = Account(
            _pass.Run(split, sign * Scale.Factor(weight), runner ?? InlineRangeRunner.Instance), sign, sign * weight);
        if (outcome.IsFolded)
        {
            _large.Add(split, sign * weight);
        }

        return outcome;
    }

    /// <summary>Adds a region's sum, which must use the same scale. A refused sum leaves this sum unchanged.</summary>
    /// <param name="body">The output of <see cref="RegionBody.Write"/>.</param>
    /// <param name="weight">
    /// The total weight that the region declared when its sum was admitted. It must equal the weight in the body.
    /// </param>
    public FoldOutcome Add(IUpdateSource body, long weight, IRangeRunner? runner = null)
    {
        ThrowIfNotIntact();
        if (body.Length != RegionBody.LengthFor(Dimension))
        {
            return new FoldOutcome(
                FoldResult.WrongLength,
                $"The region's sum has {body.Length} float32 values; a sum of {Dimension} elements needs "
                + $"{RegionBody.LengthFor(Dimension)}.");
        }

        RegionShare share = RegionBody.ShareOf(body);
        if ((share.Weight != weight ? $"the region's sum has weight {share.Weight}, but its update declared weight {weight}"
            : share.Validate(weight)) is { } flaw)
        {
            return new FoldOutcome(FoldResult.TotalWeightOutOfRange, flaw);
        }

        long[] numbers = RegionBody.Last(body, _numbers.Length);
        if ((CheckTotal(weight) ?? CheckNumbers(numbers, share)) is { } refusal)
        {
            return refusal;
        }

        FoldOutcome outcome = _pass.Run(body, Scale.SizeMax(share.Centres, share.Weight), runner ?? InlineRangeRunner.Instance);
        if (outcome.IsFolded)
        {
            TensorPrimitives.Add(_ring.Span[^numbers.Length..], numbers, _ring.Span[^numbers.Length..]);
            Count += share.Centres;
            TotalWeight += weight;
        }

        return outcome;
    }

    /// <summary>
    /// Subtracts exactly what <see cref="Fold(ReadOnlySpan{float}, long, IRangeRunner?)"/> added for the same arguments.
    /// </summary>
    /// <param name="update">The values that were added earlier. This method does not check that they were added.</param>
    public FoldOutcome Subtract(ReadOnlySpan<float> update, long weight, IRangeRunner? runner = null) =>
        Change(update, weight, -1, runner);

    private FoldOutcome Change(ReadOnlySpan<float> update, long weight, int sign, IRangeRunner? runner) =>
        (Check(update.Length, weight, sign * weight) ?? CheckNumbers(update[^_numbers.Length..])) is { } refusal
            ? refusal
            : Account(_pass.Run(update[..^_numbers.Length], sign * Scale.Factor(weight), runner ?? InlineRangeRunner.Instance),
                sign, sign * weight)
                is var outcome && outcome.Verdict == FoldResult.ValueOutOfRange && Buffers.Count > 0
                ? FoldInParts(outcome, new UpdateVector(update.ToArray()), weight, sign, runner) : outcome;

    /// <summary>
    /// Writes a range of the sum divided by a given number, such as the fixed denominator used with differential privacy.
    /// </summary>
    public void MeanInto(Span<double> destination, int offset, double divisor)
    {
        if (!(divisor > 0 && double.IsFinite(divisor)))
        {
            throw new ArgumentOutOfRangeException(nameof(divisor), divisor, "The divisor of a mean must be positive and finite.");
        }

        // Scaling by 2^s is exact, so the mean of identical updates equals that update.
        int values = Math.Clamp(Dimension - Scale.Numbers - offset, 0, destination.Length);
        FixedPointRing.Divide(Ring.Slice(offset, values), Math.ScaleB(divisor, Scale.Exponent), destination[..values]);
        _large.AddMeanTo(destination, offset, divisor);
        if (values < destination.Length)
        {
            FixedPointRing.Divide(Ring.Slice(offset, destination.Length)[values..],
                Math.ScaleB(divisor, Scale.OfNumbers().Exponent), destination[values..]);
        }
    }

    /// <summary>
    /// Returns the SHA-256 digest of the scale exponent, update count, total weight and accumulators, all as little-endian
    /// int64.
    /// </summary>
    public Sha256Digest Digest()
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Span<byte> head = stackalloc byte[24];
        BinaryPrimitives.WriteInt64LittleEndian(head, Scale.Exponent);
        BinaryPrimitives.WriteInt64LittleEndian(head[8..], Count);
        BinaryPrimitives.WriteInt64LittleEndian(head[16..], TotalWeight);
        hash.AppendData(head);
        for (ReadOnlySpan<long> rest = Ring; !rest.IsEmpty; rest = rest[Math.Min(HashChunk, rest.Length)..])
        {
            hash.AppendData(MemoryMarshal.AsBytes(rest[..Math.Min(HashChunk, rest.Length)]));
        }

        return new Sha256Digest(hash.GetHashAndReset());
    }

    /// <summary>Adds noise to the sum in place. The update count and the total weight do not change.</summary>
    internal void AddNoise(RingNoise noise)
    {
        ThrowIfNotIntact();
        noise(_ring.Span);
    }

    /// <summary>
    /// False if an update source failed and the partial update could not be rolled back. The sum is then unusable until it is
    /// reset.
    /// </summary>
    public bool IsIntact => _pass.IsIntact;

    public void Reset()
    {
        _ring.Span.Clear();
        _pass.Forget();
        _large.Clear();
        (Count, TotalWeight) = (0, 0);
    }

    /// <summary>Clears the sum and changes its scale, so that one accumulator array can be reused for every round.</summary>
    public void Reset(FixedPointScale scale)
    {
        if (scale == default)
        {
            throw new ArgumentException(
                $"A sum needs a scale created by {nameof(FixedPointScale)}.{nameof(FixedPointScale.For)}.", nameof(scale));
        }

        if (scale.Numbers != Scale.Numbers)
        {
            (_pass, _numbers) = (new FoldPass(_ring[..^scale.Numbers], scale.ValueMax), new float[scale.Numbers]);
        }

        Scale = scale;
        _pass.ValueMax = scale.ValueMax;
        Reset();
    }

    private FoldOutcome? Check(int length, long weight, long totalChange)
    {
        ThrowIfNotIntact();
        if (length != Dimension)
        {
            return new FoldOutcome(FoldResult.WrongLength, $"The update has {length} elements; the model has {Dimension}.");
        }

        if (weight <= 0)
        {
            return new FoldOutcome(FoldResult.WeightNotPositive, $"The weight is {weight}; it must be 1 or more.");
        }

        return weight > Scale.WeightMax
            ? new FoldOutcome(
                FoldResult.WeightAboveMax, $"The weight is {weight}; the maximum for one update is {Scale.WeightMax}.")
            : CheckTotal(totalChange);
    }

    private FoldOutcome? CheckTotal(long change) =>
        change >= -TotalWeight && change <= Scale.WeightTotalMax - TotalWeight
            ? null
            : new FoldOutcome(FoldResult.TotalWeightOutOfRange,
                $"The total weight is {TotalWeight} and would change by {change}; it must stay between 0 and "
                + $"{Scale.WeightTotalMax}.");

    private FoldOutcome? CheckNumbers(IUpdateSource update)
    {
        if (_numbers.Length > 0)
        {
            update.Read(Dimension - _numbers.Length, _numbers);
        }

        return CheckNumbers(_numbers);
    }

    /// <summary>Validates the strategy's scalars and buffers them until the model values have been added.</summary>
    private FoldOutcome? CheckNumbers(ReadOnlySpan<float> numbers)
    {
        if (FixedPointRing.CountOutside(numbers, Scale.NumberMax, out int first) > 0)
        {
            return new FoldOutcome(FoldResult.NumberOutOfRange,
                $"Strategy scalar {first + 1} of {numbers.Length} is {numbers[first]:R}; it must be finite and at most "
                + $"{Scale.NumberMax:R} in magnitude.",
                Dimension - numbers.Length + first, numbers[first], 1);
        }

        numbers.CopyTo(_numbers);
        return null;
    }

    private FoldOutcome? CheckNumbers(long[] numbers, RegionShare share)
    {
        long sizeMax = numbers.Length == 0 ? 0 : Scale.OfNumbers().SizeMax(share.Centres, share.Weight);
        return RegionBody.CountOutside(numbers, sizeMax, out int first) == 0 ? null : new FoldOutcome(
            FoldResult.NumberOutOfRange,
            $"The region's sum of strategy scalar {first + 1} of {numbers.Length} is {numbers[first]}; the maximum possible for "
            + $"this region is {sizeMax}.");
    }

    private FoldOutcome Account(FoldOutcome outcome, int count, long weight)
    {
        if (outcome.IsFolded)
        {
            if (_numbers.Length > 0)
            {
                FixedPointRing.Add(_numbers, _ring.Span[^_numbers.Length..],
                    Math.Sign(weight) * Scale.OfNumbers().Factor(Math.Abs(weight)), Scale.NumberMax);
            }

            Count += count;
            TotalWeight += weight;
        }

        return outcome;
    }

    private void ThrowIfNotIntact()
    {
        if (!_pass.IsIntact)
        {
            throw new InvalidOperationException(
                "An update source failed, and failed again during the rollback, so the sum contains part of an update. Reset "
                + "the sum and fold the round again.");
        }
    }

    internal static unsafe Memory<long> AlignedRing(int dimension)
    {
        // Aligned vectors do not straddle cache lines. A pinned array keeps its alignment and is still garbage-collected.
        const int Slack = (VectorBytes / sizeof(long)) - 1;
        bool aligns = dimension <= Array.MaxLength - Slack;
        LargeVectors.MakeRoom((long)dimension * sizeof(long));
        long[] cells = GC.AllocateArray<long>(aligns ? dimension + Slack : dimension, pinned: true);
        nuint address = (nuint)Marshal.UnsafeAddrOfPinnedArrayElement(cells, 0);
        int start = aligns ? (int)((VectorBytes - (address % VectorBytes)) % VectorBytes / sizeof(long)) : 0;
        return cells.AsMemory(start, dimension);
    }
}
