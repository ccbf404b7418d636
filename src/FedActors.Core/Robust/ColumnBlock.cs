namespace FedActors.Core.Robust;

/// <summary>
/// A range of columns of several updates. Updates in memory are accessed in place; others are read into a buffer.
/// </summary>
internal sealed class ColumnBlock : IDisposable
{
    private readonly IUpdateSource[] _rows;
    private readonly int _lengthMax;
    private readonly float[]? _read;

    public ColumnBlock(IUpdateSource[] rows, int lengthMax)
    {
        (_rows, _lengthMax) = (rows, lengthMax);
        _read = Array.TrueForAll(rows, row => row is UpdateVector) ? null : ArrayPool<float>.Shared.Rent(rows.Length * lengthMax);
    }

    public int Offset { get; private set; }

    public int Length { get; private set; }

    public ReadOnlySpan<float> this[int row] =>
        _rows[row] is UpdateVector held ? held.Values.Slice(Offset, Length) : _read.AsSpan(row * _lengthMax, Length);

    public void MoveTo(int offset, int length)
    {
        (Offset, Length) = (offset, length);
        for (int row = 0; row < _rows.Length; row++)
        {
            if (_rows[row] is not UpdateVector)
            {
                _rows[row].Read(offset, _read.AsSpan(row * _lengthMax, length));
            }
        }
    }

    public void Dispose()
    {
        if (_read is not null)
        {
            ArrayPool<float>.Shared.Return(_read);
        }
    }
}
