using System.Buffers.Binary;
using System.Numerics.Tensors;

namespace FedActors.Core.Robust;

/// <summary>
/// Holds a round's individual updates until a robust rule combines them. Updates beyond a memory limit spill to a file, so
/// memory use is O(model size) for any number of updates.
/// </summary>
/// <remarks>
/// Not thread-safe. It accepts the same updates as a <see cref="ModelSum"/> with the same scale, and reuses its memory in every
/// round.
/// </remarks>
internal sealed class UpdateStack : IClosedSum, IDisposable
{
    public const long MemoryBytesDefault = 256L << 20;

    private const int BlockLength = KeptUpdates.BlockLengthMax, PartsMax = 64;

    private readonly SortedDictionary<TaskKey, IUpdateSource> _rows = [];
    private readonly int _updatesMax;
    private readonly string _directory;
    private readonly long _memoryBytesMax;
    private StackFile? _file;
    private int _rowsInFile;

    // These buffers are reused across rounds, because new ones would coexist with the old ones until the next garbage
    // collection.
    private readonly List<float[]> _copies = [];
    private int _copiesInUse;
    private long _memoryBytes;
    private double[] _aggregate = [];
    private bool _isCombined;

    /// <summary>Creates an empty stack.</summary>
    /// <param name="directory">A directory with enough space for all updates; null for the system's temporary directory.</param>
    public UpdateStack(int dimension, int updatesMax, string? directory = null, long memoryBytesMax = MemoryBytesDefault)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(dimension);
        (Dimension, _updatesMax, _directory, _memoryBytesMax) = (dimension, updatesMax, directory ?? Path.GetTempPath(), memoryBytesMax);
    }

    public int Dimension { get; }

    public int Count { get; private set; }

    public long TotalWeight { get; private set; }

    /// <summary>Whether a robust rule has computed the aggregate. If so, the individual updates have been released.</summary>
    public bool IsCombined => _isCombined;

    public void Reset()
    {
        Release();
        (Count, TotalWeight, _isCombined) = (0, 0, false);
    }

    /// <summary>Stores an update. A refused update leaves the stack unchanged.</summary>
    /// <param name="key">
    /// The key of the update's task. It determines the update's position, regardless of the order of arrival.
    /// </param>
    /// <param name="update">
    /// float32[d]. An in-memory update is kept by reference, so the caller must not modify it afterwards.
    /// </param>
    /// <param name="runner">Provides worker threads; null to use only the calling thread.</param>
    /// <exception cref="IOException">There is no space for the update, or it cannot be read.</exception>
    public FoldOutcome Fold(TaskKey key, IUpdateSource update, long weight, float valueMax, IRangeRunner? runner = null)
    {
        Invariant.Require(!_isCombined && weight > 0 && !_rows.ContainsKey(key) && _rows.Count < _updatesMax);
        if (update.Length != Dimension)
        {
            return new FoldOutcome(FoldResult.WrongLength, $"The update has {update.Length} elements; the model has {Dimension}.");
        }

        long bytes = (long)Dimension * sizeof(float);
        bool staysInMemory = _memoryBytes + bytes <= _memoryBytesMax;
        float[]? copy = staysInMemory && update is not UpdateVector ? NextCopy() : null;
        StackFile.Row? filed = staysInMemory ? null : (_file ??= new StackFile(_directory, Dimension, _updatesMax))[_rowsInFile];
        FoldOutcome outcome = Admit(update, valueMax, copy, filed, runner ?? InlineRangeRunner.Instance);
        if (outcome.IsFolded)
        {
            _rows.Add(key, filed ?? (copy is null ? update : new UpdateVector(copy)));
            _memoryBytes += staysInMemory ? bytes : 0;
            _rowsInFile += staysInMemory ? 0 : 1;
            _copiesInUse += copy is null ? 0 : 1;
            (Count, TotalWeight) = (Count + 1, TotalWeight + weight);
        }

        return outcome;
    }

    /// <summary>Combines all updates into one vector with the rule, then releases them.</summary>
    /// <param name="model">The current model, float32[d]. Needed by rules that start from the model's last change.</param>
    /// <param name="before">
    /// The previous round's model, from which the last change is computed. The change is zero for elements beyond the model's
    /// parameters.
    /// </param>
    /// <param name="origins">The order with which each update was stored, for an <see cref="IOwnRule"/>.</param>
    public void Combine(
        IRobustRule rule, ulong seed, RoundNumber round, IRangeRunner? runner = null, ReadOnlySpan<float> model = default,
        ReadOnlySpan<float> before = default, IEnumerable<FoldOrder>? origins = null)
    {
        Invariant.Require(!_isCombined && Count >= rule.UpdatesMin);
        if (_aggregate.Length == 0)
        {
            _aggregate = new double[Dimension];
        }

        Array.Clear(_aggregate);
        if (rule.StartsFromLastChange)
        {
            Widened.AddScaled(model, 1, _aggregate.AsSpan(0, model.Length));
            Widened.AddScaled(before, -1, _aggregate.AsSpan(0, before.Length));
        }

        var updates = new KeptUpdates([.. _rows.Values], runner ?? InlineRangeRunner.Instance, seed, round)
        {
            Origins = [.. (origins ?? []).OrderBy(origin => origin.Key)],
        };
        rule.Combine(updates, _aggregate);
        _isCombined = true;
        Release();
    }

    /// <remarks>The rule's aggregate is treated as the mean of the updates.</remarks>
    public void MeanInto(Span<double> destination, int offset, double divisor)
    {
        Invariant.Require(_isCombined);
        TensorPrimitives.Multiply(_aggregate.AsSpan(offset, destination.Length), TotalWeight / divisor, destination);
    }

    /// <remarks>The digest covers the count and total weight as little-endian int64, and the aggregate as float64.</remarks>
    public Sha256Digest Digest()
    {
        Invariant.Require(_isCombined);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Span<byte> head = stackalloc byte[16];
        BinaryPrimitives.WriteInt64LittleEndian(head, Count);
        BinaryPrimitives.WriteInt64LittleEndian(head[8..], TotalWeight);
        hash.AppendData(head);
        for (ReadOnlySpan<double> rest = _aggregate; !rest.IsEmpty; rest = rest[Math.Min(BlockLength, rest.Length)..])
        {
            hash.AppendData(MemoryMarshal.AsBytes(rest[..Math.Min(BlockLength, rest.Length)]));
        }

        return new Sha256Digest(hash.GetHashAndReset());
    }

    public void Dispose() => _file?.Dispose();

    private void Release()
    {
        _rows.Clear();

        // The file is not truncated, because the next round needs the same space, and truncating takes as long as computing a
        // round's median.
        (_memoryBytes, _rowsInFile, _copiesInUse) = (0, 0, 0);
    }

    private float[] NextCopy()
    {
        if (_copiesInUse == _copies.Count)
        {
            _copies.Add(GC.AllocateUninitializedArray<float>(Dimension));
        }

        return _copies[_copiesInUse];
    }

    /// <summary>Validates every value, and copies the update to memory or to the file if necessary.</summary>
    private FoldOutcome Admit(IUpdateSource update, float valueMax, float[]? copy, StackFile.Row? filed, IRangeRunner runner)
    {
        int blocks = (int)(((long)Dimension + BlockLength - 1) / BlockLength), parts = Math.Min(blocks, PartsMax);
        var bad = new (int First, float Value, int Count)[parts];
        runner.Run(parts, part =>
        {
            float[] read = update is UpdateVector || copy is not null ? [] : new float[Math.Min(BlockLength, Dimension)];
            for (long block = (long)blocks * part / parts; block < (long)blocks * (part + 1) / parts; block++)
            {
                int offset = (int)block * BlockLength, length = Math.Min(BlockLength, Dimension - offset);
                ReadOnlySpan<float> values = update is UpdateVector held ? held.Values.Slice(offset, length)
                    : Read(update, offset, copy is null ? read.AsSpan(0, length) : copy.AsSpan(offset, length));

                // The comparison is negated so that NaN counts as out of range.
                if (!(Math.Abs(TensorPrimitives.MaxMagnitude(values)) <= valueMax))
                {
                    int count = FixedPointRing.CountOutside(values, valueMax, out int first);
                    bad[part] = bad[part].Count > 0 ? bad[part] with { Count = bad[part].Count + count } : (offset + first, values[first], count);
                }

                filed?.Write(offset, values);
            }
        });
        return Array.Find(bad, flaw => flaw.Count > 0) is { Count: > 0 } worst
            ? FoldOutcome.BadValues(worst.First, worst.Value, bad.Sum(flaw => flaw.Count), valueMax)
            : FoldOutcome.Folded;
    }

    private static Span<float> Read(IUpdateSource update, int offset, Span<float> destination)
    {
        update.Read(offset, destination);
        return destination;
    }
}
