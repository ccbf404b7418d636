namespace FedActors.Data.Sources;

/// <summary>
/// A column of float64 values, in which NaN is a missing value. It is a plain array, or is packed in <see cref="NumberBlock"/>s
/// without any loss. The values never change. Thread-safe.
/// </summary>
internal sealed class NumberColumn
{
    /// <summary>The rows of a block, and a good length for a reader's buffer.</summary>
    public const int BlockRows = 1 << 12;

    // A double[] or a NumberBlock[].
    private volatile Array _store;

    private NumberColumn(Array store, int length) => (_store, Length) = (store, length);

    public int Length { get; }

    public long Bytes => _store is NumberBlock[] blocks ? blocks.Sum(block => block.Bytes) : (long)sizeof(double) * Length;

    public double this[int row]
    {
        get
        {
            double value = 0;
            CopyTo(row, new Span<double>(ref value));
            return value;
        }
    }

    /// <summary>Takes over an array, which the caller must not change any more.</summary>
    public static NumberColumn Wrap(double[] values) => new(values, values.Length);

    public static NumberColumn Pack(ReadOnlySpan<double> values)
    {
        var blocks = new NumberBlock[CountBlocks(values.Length)];
        for (int block = 0; block < blocks.Length; block++)
        {
            ReadOnlySpan<double> rest = values[(block * BlockRows)..];
            blocks[block] = NumberBlock.Pack(rest[..Math.Min(BlockRows, rest.Length)]);
        }

        return new(blocks, values.Length);
    }

    /// <summary>Returns all values, and keeps them unpacked from now on. The caller must not change the array.</summary>
    public double[] Unpack() => (double[])(_store = ToArray());

    /// <summary>Returns all values for one use. The caller must not change the array.</summary>
    public double[] ToArray()
    {
        if (_store is double[] plain)
        {
            return plain;
        }

        double[] values = GC.AllocateUninitializedArray<double>(Length);
        CopyTo(0, values);
        return values;
    }

    /// <summary>Fills the target with the values from a row on.</summary>
    public void CopyTo(int first, Span<double> target)
    {
        Array store = _store;
        if (store is double[] plain)
        {
            plain.AsSpan(first, target.Length).CopyTo(target);
            return;
        }

        for (var blocks = (NumberBlock[])store; !target.IsEmpty;)
        {
            (int block, int start) = Math.DivRem(first, BlockRows);
            int count = Math.Min(target.Length, BlockRows - start);
            blocks[block].CopyTo(start, target[..count]);
            first += count;
            target = target[count..];
        }
    }

    /// <summary>Writes the values of some rows to the target. Ascending rows are read fastest.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Gather(ReadOnlySpan<int> rows, Span<double> target)
    {
        Array store = _store;
        if (store is double[] plain)
        {
            for (int at = 0; at < rows.Length; at++)
            {
                target[at] = plain[rows[at]];
            }

            return;
        }

        var blocks = (NumberBlock[])store;
        for (int at = 0; at < rows.Length;)
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual((uint)rows[at], (uint)Length, nameof(rows));
            int block = rows[at] / BlockRows;
            at += blocks[block].Gather(rows[at..], block * BlockRows, target[at..]);
        }
    }

    /// <summary>Returns the values of some rows, which are packed if this column is.</summary>
    public NumberColumn Subset(ReadOnlySpan<int> rows)
    {
        double[] values = GC.AllocateUninitializedArray<double>(rows.Length);
        Gather(rows, values);
        return _store is double[] ? Wrap(values) : Pack(values);
    }

    public NumberColumn Convert(Converter<double, double> convert) => Pack(Array.ConvertAll(ToArray(), convert));

    private static int CountBlocks(int rows) => (int)(((long)rows + BlockRows - 1) / BlockRows);

    /// <summary>Packs a column as its values arrive.</summary>
    /// <param name="rows">The number of values that will be added.</param>
    internal sealed class Builder(int rows)
    {
        private readonly double[] _open = new double[Math.Min(rows, BlockRows)];
        private readonly NumberBlock[] _blocks = new NumberBlock[CountBlocks(rows)];
        private int _count;

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public void Add(double value)
        {
            _open[(uint)_count % BlockRows] = value;
            if ((uint)++_count % BlockRows == 0 || _count == rows)
            {
                Close();
            }
        }

        public NumberColumn Build() =>
            _count == rows ? new(_blocks, rows) : throw new InvalidOperationException("The column is incomplete.");

        private void Close()
        {
            (int block, int last) = Math.DivRem(_count - 1, BlockRows);
            _blocks[block] = NumberBlock.Pack(_open.AsSpan(..(last + 1)));
        }
    }
}
