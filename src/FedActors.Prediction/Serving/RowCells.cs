namespace FedActors.Serving;

/// <summary>Shows one of a program's rows at a time as the cells of a model's columns.</summary>
internal abstract class RowCells<TRow>(Schema schema) : CellRows
{
    public override long Line => 1;

    /// <inheritdoc cref="RowWriter.KeepsOffsets"/>
    public bool KeepsOffsets { get; } = schema.Columns.Any(column => column.IsLocalTime);

    protected Schema Schema { get; } = schema;

    public override ReadOnlySpan<char> this[int cell] => GetValue(cell) switch
    {
        string text => text.AsSpan().Trim(),
        var value => RowWriter.FormatCell(value, KeepsOffsets),
    };

    /// <summary>Moves to a row. Returns why it cannot be scored, or null.</summary>
    public abstract string? MoveTo(TRow row);

    /// <summary>Forgets the row, which a scorer in a pool must not keep alive.</summary>
    public abstract void Clear();

    public override bool Read() => throw new NotSupportedException();

    protected abstract object? GetValue(int cell);
}
