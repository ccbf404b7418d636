namespace FedActors.Core.Aggregation;

/// <summary>
/// Adds one update to an array of wrapping int64 sums (the ring) in a single pass. Each partition validates and adds its own
/// index range in chunks. If any partition finds an invalid value, all partitions subtract what they added. This rollback is
/// exact, because the arithmetic is modular.
/// </summary>
internal sealed unsafe class FoldPass
{
    // The number of values read from a source at once. It is large enough for a system call, and small enough that the chunk
    // is still in the cache when it is added.
    private const int ChunkLength = 8192;

    // Several partitions per thread keep one delayed thread from stalling the others. With only 4, the throughput varies by
    // about a tenth from run to run.
    private const int PartsPerThread = 16;

    private readonly Memory<long> _ring;
    private readonly Action<int> _add, _undo;
    private int[] _added = [];
    private PartFlaws[] _flaws = [];
    private int _parts;
    private float* _values;
    private IUpdateSource? _source;
    private double _factor;
    private long? _sizeMax;
    private volatile bool _refused;

    public FoldPass(Memory<long> ring, float valueMax)
    {
        _ring = ring;
        ValueMax = valueMax;
        (_add, _undo) = (AddPart, UndoPart);
    }

    public float ValueMax { get; set; }

    /// <summary>False if a failed pass could not be rolled back. The ring then contains part of an update.</summary>
    public bool IsIntact { get; private set; } = true;

    /// <summary>Clears the flag that records a failed rollback. Call this method after clearing the sum.</summary>
    public void Forget() => IsIntact = true;

    public FoldOutcome Run(ReadOnlySpan<float> values, double factor, IRangeRunner runner)
    {
        fixed (float* first = values)
        {
            _values = first;
            return Run(factor, runner);
        }
    }

    /// <summary>
    /// Adds an update by reading its values in chunks. If a rollback is needed, the values are read a second time.
    /// </summary>
    public FoldOutcome Run(IUpdateSource source, double factor, IRangeRunner runner)
    {
        _source = source;
        return Run(factor, runner);
    }

    /// <summary>Adds a region's integer sum to the running sum, element by element.</summary>
    public FoldOutcome Run(IUpdateSource body, long sizeMax, IRangeRunner runner)
    {
        (_source, _sizeMax) = (body, sizeMax);
        return Run(1, runner);
    }

    private FoldOutcome Run(double factor, IRangeRunner runner)
    {
        Prepare(factor, runner.Width);
        IsIntact = false;
        try
        {
            try
            {
                runner.Run(_parts, _add);
            }
            catch
            {
                runner.Run(_parts, _undo);
                IsIntact = true;
                throw;
            }

            if (_refused)
            {
                runner.Run(_parts, _undo);
            }

            IsIntact = true;
            return _refused ? Refusal() : FoldOutcome.Folded;
        }
        finally
        {
            _values = null;
            (_source, _sizeMax) = (null, null);
        }
    }

    private void Prepare(double factor, int width)
    {
        int chunks = (int)(((long)_ring.Length + ChunkLength - 1) / ChunkLength);
        _parts = width == 1 ? 1 : Math.Min(chunks, width * PartsPerThread);
        if (_added.Length < _parts)
        {
            _added = new int[_parts];
            _flaws = new PartFlaws[_parts];
        }

        Array.Clear(_added);
        Array.Clear(_flaws);
        _factor = factor;
        _refused = false;
    }

    [SkipLocalsInit]
    private void AddPart(int part)
    {
        float* buffer = stackalloc float[ChunkLength * RegionBody.PerElement];
        (int begin, int end) = RangeOf(part);
        int at = begin;
        try
        {
            while (at < end && !_refused)
            {
                int length = Math.Min(ChunkLength, end - at);
                ReadOnlySpan<float> chunk = Chunk(at, length, buffer);
                // Values are added and validated in a single pass over memory. An invalid chunk is rolled back together with
                // the preceding chunks.
                if (!Add(chunk, _ring.Span.Slice(at, length), _factor))
                {
                    _refused = true;
                }

                at += length;
            }
        }
        finally
        {
            _added[part] = at - begin;
        }
    }

    [SkipLocalsInit]
    private void UndoPart(int part)
    {
        float* buffer = stackalloc float[ChunkLength * RegionBody.PerElement];
        (int begin, int end) = RangeOf(part);
        int addedEnd = begin + _added[part];
        PartFlaws flaws = default;
        for (int at = begin; at < (_refused ? end : addedEnd); at += ChunkLength)
        {
            int length = Math.Min(ChunkLength, end - at);
            ReadOnlySpan<float> chunk = Chunk(at, length, buffer);
            if (at < addedEnd)
            {
                // Rounding is symmetric, so the negated factor yields exactly the negated integers.
                Add(chunk, _ring.Span.Slice(at, length), -_factor);
            }

            int count = CountOutside(chunk, out int first);
            flaws = flaws.Count > 0 || count == 0
                ? flaws with { Count = flaws.Count + count }
                : new PartFlaws(at + first, _sizeMax is null ? chunk[first] : RegionBody.Elements(chunk)[first], count);
        }

        _flaws[part] = flaws;
    }

    private FoldOutcome Refusal()
    {
        PartFlaws first = default;
        int count = 0;
        for (int part = _parts - 1; part >= 0; part--)
        {
            first = _flaws[part].Count > 0 ? _flaws[part] : first;
            count += _flaws[part].Count;
        }

        if (count == 0)
        {
            IsIntact = false;
            throw new InvalidOperationException(
                "An update source returned different values on a second read; it must return the same values every time.");
        }

        return FoldOutcome.BadValues(first.Index, first.Value, count, _sizeMax ?? ValueMax);
    }

    private bool Add(ReadOnlySpan<float> chunk, Span<long> ring, double factor) => _sizeMax is { } sizeMax
        ? RegionBody.Add(RegionBody.Elements(chunk), ring, factor < 0, sizeMax)
        : FixedPointRing.Add(chunk, ring, factor, ValueMax);

    private int CountOutside(ReadOnlySpan<float> chunk, out int first) => _sizeMax is { } sizeMax
        ? RegionBody.CountOutside(RegionBody.Elements(chunk), sizeMax, out first)
        : FixedPointRing.CountOutside(chunk, ValueMax, out first);

    private (int Begin, int End) RangeOf(int part)
    {
        long chunks = ((long)_ring.Length + ChunkLength - 1) / ChunkLength;
        long begin = chunks * part / _parts * ChunkLength, end = chunks * (part + 1) / _parts * ChunkLength;
        return ((int)begin, (int)Math.Min(end, _ring.Length));
    }

    private ReadOnlySpan<float> Chunk(int offset, int length, float* buffer)
    {
        if (_source is null)
        {
            return new ReadOnlySpan<float>(_values + offset, length);
        }

        bool isSum = _sizeMax is not null;
        var chunk = new Span<float>(buffer, isSum ? length * RegionBody.PerElement : length);
        _source.Read(isSum ? RegionBody.HeadLength + (offset * RegionBody.PerElement) : offset, chunk);
        return chunk;
    }

    private readonly record struct PartFlaws(int Index, float Value, int Count);
}
