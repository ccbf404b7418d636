using System.Buffers.Binary;
using System.Numerics.Tensors;

namespace FedActors.Core.Aggregation;

/// <summary>
/// The running weighted sum of a round's updates in the integer ring: int64[d], the total weight and the count. Memory is
/// O(model), and the bits depend only on which updates are in it: not on their order, the number of threads, or the width of
/// vectors.
/// </summary>
/// <remarks>
/// One caller at a time. A fold allocates nothing; the ring lives as long as the sum, so reuse it with <see cref="Reset()"/>.
/// Bounds and errors are those of <see cref="FixedPointScale"/>.
/// </remarks>
internal sealed class ModelSum : IClosedSum
{
    private const int VectorBytes = 64, HashChunk = 1 << 16;

    private readonly Memory<long> _ring;
    private readonly LargeBuffers _large = new();
    private FoldPass _pass;
    private float[] _numbers;

    /// <summary>An empty sum.</summary>
    /// <param name="scale">How values become integers, and what is admitted.</param>
    public ModelSum(int dimension, FixedPointScale scale)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(dimension);
        if (scale == default)
        {
            throw new ArgumentException(
                $"A sum needs a scale made by {nameof(FixedPointScale)}.{nameof(FixedPointScale.For)}.", nameof(scale));
        }

        Scale = scale;
        _ring = AlignedRing(dimension);
        (_pass, _numbers) = (new FoldPass(_ring[..^scale.Numbers], scale.ValueMax), new float[scale.Numbers]);
    }

    /// <summary>How values become integers, and what is admitted.</summary>
    public FixedPointScale Scale { get; private set; }

    /// <summary>
    /// Tensors whose values may exceed <see cref="FixedPointScale.ValueMax"/>. <see cref="Ring"/> then lacks the excess.
    /// </summary>
    public IReadOnlyList<TensorShape> Buffers { get; init; } = [];

    public int Dimension => _ring.Length;

    public int Count { get; private set; }

    public long TotalWeight { get; private set; }

    /// <summary>int64[d]: the sums in units of 2^-s.</summary>
    public ReadOnlySpan<long> Ring
    {
        get
        {
            ThrowIfNotIntact();
            return _ring.Span;
        }
    }

    /// <summary>Adds weight * update, or refuses and leaves every bit as it was.</summary>
    /// <param name="update">float32[d], finite and at most <see cref="FixedPointScale.ValueMax"/> in size.</param>
    /// <param name="runner">Lends threads; null for the caller's alone.</param>
    public FoldOutcome Fold(ReadOnlySpan<float> update, long weight, IRangeRunner? runner = null) =>
        Change(update, weight, 1, runner);

    /// <summary>
    /// Adds weight * update reading it chunk by chunk, or refuses. A refusal, or an exception of the source, reads again what was
    /// added and takes it out; if that fails too, the sum is unusable until <see cref="Reset()"/>.
    /// </summary>
    public FoldOutcome Fold(IUpdateSource update, long weight, IRangeRunner? runner = null) =>
        update is UpdateVector held ? Fold(held.Values, weight, runner)
        : (Check(update.Length, weight, weight) ?? CheckNumbers(update)) is { } refusal
            ? refusal
            : FoldInParts(Account(_pass.Run(update, Scale.Factor(weight), runner ?? InlineRangeRunner.Instance), 1, weight),
                update, weight, 1, runner);

    /// <summary>Tries a refused update again with its large buffer values split.</summary>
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

    /// <summary>
    /// Adds the sum of a region, which has been made in the same scale, or refuses it and leaves every bit as it was.
    /// </summary>
    /// <param name="body">As <see cref="RegionBody.Write"/> has made it.</param>
    /// <param name="weight">The total weight that was admitted: the body says the same.</param>
    public FoldOutcome Add(IUpdateSource body, long weight, IRangeRunner? runner = null)
    {
        ThrowIfNotIntact();
        if (body.Length != RegionBody.LengthFor(Dimension))
        {
            return new FoldOutcome(
                FoldResult.WrongLength,
                $"The region's sum takes {body.Length} float32 places; "
                    + $"one of {Dimension} elements takes {RegionBody.LengthFor(Dimension)}.");
        }

        RegionShare share = RegionBody.ShareOf(body);
        if ((share.Weight != weight ? $"the region's sum says that its weight is {share.Weight}; {weight} was offered"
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
    /// Takes out exactly what <see cref="Fold(ReadOnlySpan{float}, long, IRangeRunner?)"/> of the same arguments added.
    /// </summary>
    /// <param name="update">float32[d] as it was folded; that it was is the caller's word.</param>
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
    /// Writes a stretch of the sum divided by a given number, for example the fixed denominator of private averaging.
    /// </summary>
    public void MeanInto(Span<double> destination, int offset, double divisor)
    {
        if (!(divisor > 0 && double.IsFinite(divisor)))
        {
            throw new ArgumentOutOfRangeException(nameof(divisor), divisor, "The divisor of a mean must be positive and finite.");
        }

        // The scaling by 2^s is exact, so that the mean of equal updates is that update.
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
    /// Names the content: SHA-256 over scale exponent, count, total weight and ring, all as little-endian int64.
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

    /// <summary>Changes the ring in place: for noise, which is no update and is not counted.</summary>
    internal void AddNoise(RingNoise noise)
    {
        ThrowIfNotIntact();
        noise(_ring.Span);
    }

    /// <summary>
    /// False where an update's source failed and the part of it that was added could not be taken out: until it is reset, the sum
    /// is of no use.
    /// </summary>
    public bool IsIntact => _pass.IsIntact;

    public void Reset()
    {
        _ring.Span.Clear();
        _pass.Forget();
        _large.Clear();
        (Count, TotalWeight) = (0, 0);
    }

    /// <summary>Empties the sum and gives it another scale: one ring serves every round.</summary>
    public void Reset(FixedPointScale scale)
    {
        if (scale == default)
        {
            throw new ArgumentException(
                $"A sum needs a scale made by {nameof(FixedPointScale)}.{nameof(FixedPointScale.For)}.", nameof(scale));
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
                FoldResult.WeightAboveMax, $"The weight is {weight}; one update may have at most {Scale.WeightMax}.")
            : CheckTotal(totalChange);
    }

    private FoldOutcome? CheckTotal(long change) =>
        change >= -TotalWeight && change <= Scale.WeightTotalMax - TotalWeight
            ? null
            : new FoldOutcome(FoldResult.TotalWeightOutOfRange,
                $"The total weight is {TotalWeight} and would change by {change}; it must stay from 0 to {Scale.WeightTotalMax}.");

    private FoldOutcome? CheckNumbers(IUpdateSource update)
    {
        if (_numbers.Length > 0)
        {
            update.Read(Dimension - _numbers.Length, _numbers);
        }

        return CheckNumbers(_numbers);
    }

    /// <summary>Keeps the numbers beside the model until the rest is folded, or refuses them.</summary>
    private FoldOutcome? CheckNumbers(ReadOnlySpan<float> numbers)
    {
        if (FixedPointRing.CountOutside(numbers, Scale.NumberMax, out int first) > 0)
        {
            return new FoldOutcome(FoldResult.NumberOutOfRange,
                $"Number {first + 1} of {numbers.Length} beside the model is {numbers[first]:R}; it must be finite and at most {Scale.NumberMax:R} in size.",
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
            $"The region's sum of number {first + 1} of {numbers.Length} beside the model is {numbers[first]}; "
                + $"{sizeMax} is the most that its centres can reach.");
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
                "An update's source failed, and failed again while it was taken out: the sum holds part of it. "
                + "Reset the sum and fold the round again.");
        }
    }

    internal static unsafe Memory<long> AlignedRing(int dimension)
    {
        // Aligned vectors do not straddle cache lines; pinned memory keeps the alignment, and the collector still frees it.
        const int Slack = (VectorBytes / sizeof(long)) - 1;
        bool aligns = dimension <= Array.MaxLength - Slack;
        LargeVectors.MakeRoom((long)dimension * sizeof(long));
        long[] cells = GC.AllocateArray<long>(aligns ? dimension + Slack : dimension, pinned: true);
        nuint address = (nuint)Marshal.UnsafeAddrOfPinnedArrayElement(cells, 0);
        int start = aligns ? (int)((VectorBytes - (address % VectorBytes)) % VectorBytes / sizeof(long)) : 0;
        return cells.AsMemory(start, dimension);
    }
}
