namespace FedActors.Data.Tables.Columns;

/// <summary>
/// Caches the values that the scan parsed, so that they need not be parsed again. Numbers are stored as float32 and levels as
/// indices. The blocks are in native memory and are freed as their rows are copied to the feature matrix, so peak memory stays
/// below twice the matrix size.
/// </summary>
internal sealed unsafe class CachedRows(int columns) : IDisposable
{
    /// <summary>The placeholder for a cell of a column that must be scanned again.</summary>
    public const float Lost = float.NegativeInfinity;

    // The block size is above 32 MiB, because the C allocator returns blocks of that size to the operating system as soon as
    // they are freed. Untouched pages use no memory.
    private const int BlockBytes = 33 << 20, Steps = 8;

    private readonly int _stride = columns + 1, _rowsOfStep = Math.Max(1, BlockBytes / Steps / sizeof(float) / (columns + 1));
    private readonly List<nint> _blocks = [];

    ~CachedRows() => Free();

    private int RowsOfBlock => _rowsOfStep * Steps;

    /// <summary>The values of a row by column, followed by its line number as an int32.</summary>
    public Span<float> this[long row]
    {
        get
        {
            int block = (int)(row / RowsOfBlock);
            while (_blocks.Count <= block)
            {
                nuint length = (nuint)RowsOfBlock * (nuint)_stride;
                void* added = NativeMemory.Alloc(length, sizeof(float));
                LargePages.Wish(added, length * sizeof(float));
                _blocks.Add((nint)added);
            }

            return new Span<float>((float*)_blocks[block] + ((row % RowsOfBlock) * _stride), _stride);
        }
    }

    /// <summary>Frees the memory of the rows before the given row, an eighth of a block at a time.</summary>
    public void FreeBefore(long row)
    {
        if (row == 0 || row % _rowsOfStep != 0)
        {
            return;
        }

        int block = (int)((row - 1) / RowsOfBlock);
        long used = row - ((long)block * RowsOfBlock);
        if (used == RowsOfBlock)
        {
            NativeMemory.Free((void*)_blocks[block]);
            _blocks[block] = 0;
        }
        else
        {
            LargePages.Forget((void*)_blocks[block], (nuint)(used * _stride * sizeof(float)));
        }
    }

    public void Dispose()
    {
        Free();
        GC.SuppressFinalize(this);
    }

    private void Free()
    {
        foreach (nint block in _blocks)
        {
            NativeMemory.Free((void*)block);
        }

        _blocks.Clear();
    }
}
