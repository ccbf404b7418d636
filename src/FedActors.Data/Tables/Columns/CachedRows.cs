namespace FedActors.Data.Tables.Columns;

/// <summary>
/// The values of a table as the scan has parsed them, so that they need not be parsed again: a number as float32, a word as its place among the column's words. They
/// lie outside the managed heap, in blocks that go while their rows get into the matrix: both together never take twice its memory.
/// </summary>
internal sealed unsafe class CachedRows(int columns) : IDisposable
{
    /// <summary>A word that the column does not count any more: whoever needs it reads the file again.</summary>
    public const float Lost = float.NegativeInfinity;

    // Above 32 MiB the C library returns memory to the system at once, and what nobody has written to takes none.
    private const int BlockBytes = 33 << 20, Steps = 8;

    private readonly int _stride = columns + 1, _rowsOfStep = Math.Max(1, BlockBytes / Steps / sizeof(float) / (columns + 1));
    private readonly List<nint> _blocks = [];

    ~CachedRows() => Free();

    private int RowsOfBlock => _rowsOfStep * Steps;

    /// <summary>The values of a row by column, and behind them its line as an int32.</summary>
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

    /// <summary>Frees what lies before a row, an eighth of a block at a time.</summary>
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
