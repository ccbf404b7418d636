using System.Buffers.Binary;
using System.Numerics.Tensors;

namespace FedActors.Core.Robust;

/// <summary>
/// The updates of a round, each for itself, until a robust rule makes one vector of them. What exceeds a bound of memory lies in a file, so that
/// memory is O(model) however many updates there are.
/// </summary>
/// <remarks>One caller at a time. It admits what a <see cref="ModelSum"/> of the same scale admits, and its memory serves every round.</remarks>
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

    // Kept for the next round: new ones would lie beside the old ones until the runtime collects them.
    private readonly List<float[]> _copies = [];
    private int _copiesInUse;
    private long _memoryBytes;
    private double[] _aggregate = [];
    private bool _isCombined;

    /// <summary>An empty stack.</summary>
    /// <param name="directory">Where a file may take as much room as all of them; null for the system's directory for temporary files.</param>
    public UpdateStack(int dimension, int updatesMax, string? directory = null, long memoryBytesMax = MemoryBytesDefault)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(dimension);
        (Dimension, _updatesMax, _directory, _memoryBytesMax) = (dimension, updatesMax, directory ?? Path.GetTempPath(), memoryBytesMax);
    }

    public int Dimension { get; }

    public int Count { get; private set; }

    public long TotalWeight { get; private set; }

    /// <summary>Whether a rule has made the vector that is read out; the updates themselves are gone then.</summary>
    public bool IsCombined => _isCombined;

    public void Reset()
    {
        Release();
        (Count, TotalWeight, _isCombined) = (0, 0, false);
    }

    /// <summary>Keeps an update, or refuses it and leaves everything as it was.</summary>
    /// <param name="key">Its task: it says its place among the others, whenever it comes.</param>
    /// <param name="update">float32[d]; one that lies in memory is kept as it is and not written to any more.</param>
    /// <param name="runner">Lends threads; null for the caller's alone.</param>
    /// <exception cref="IOException">There is no room for it, or it cannot be read.</exception>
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

    /// <summary>Lets a rule make one vector of all updates, and lets go of them.</summary>
    /// <param name="model">For a rule that starts from the model's last change: the model, float32[d].</param>
    /// <param name="before">And that of the round before; what an update has beyond the model's parameters has no last change.</param>
    public void Combine(
        IRobustRule rule, ulong seed, RoundNumber round, IRangeRunner? runner = null, ReadOnlySpan<float> model = default, ReadOnlySpan<float> before = default)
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

        rule.Combine(new KeptUpdates([.. _rows.Values], runner ?? InlineRangeRunner.Instance, seed, round), _aggregate);
        _isCombined = true;
        Release();
    }

    /// <remarks>The rule's vector stands for the mean of the updates.</remarks>
    public void MeanInto(Span<double> destination, int offset, double divisor)
    {
        Invariant.Require(_isCombined);
        TensorPrimitives.Multiply(_aggregate.AsSpan(offset, destination.Length), TotalWeight / divisor, destination);
    }

    /// <remarks>Over count and total weight as little-endian int64, and the rule's vector as float64.</remarks>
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

        // The file keeps its room on the disk: the next round needs as much, and to give it back takes as long as a median.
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

    /// <summary>Looks at every value, and puts it down where it does not lie already.</summary>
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

                // Written so that NaN counts as too great.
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
