namespace FedActors.Serving;

/// <summary>Reads objects that have a property for each column, without boxing their numbers.</summary>
/// <param name="numbers">Null for a member that is no number.</param>
internal sealed class TypedCells<TRow>(Schema schema, Func<TRow, object?>[] values, Func<TRow, double?>?[] numbers)
    : RowCells<TRow>(schema)
{
    private TRow _row = default!;

    public override int Count => values.Length;

    /// <summary>Compiles the getters once for all threads. Returns null if a value needs a conversion.</summary>
    public static Func<RowCells<TRow>>? Compile(Schema schema, RowBinding binding)
    {
        RowMember[] members = [.. binding.Scalars.OfType<RowMember>().Where(each => RowValues.IsScalar(each.Type!))];
        if (members.Length < binding.Scalars.Length)
        {
            return null;
        }

        Func<TRow, object?>[] values = [.. members.Select(each => ObjectLayouts.CompileGetter<TRow, object?>(each.Declaration!))];
        Func<TRow, double?>?[] numbers = [.. members.Select(each =>
            RowValues.IsNumber(each.Type!) ? ObjectLayouts.CompileGetter<TRow, double?>(each.Declaration!) : null)];
        return () => new TypedCells<TRow>(schema, values, numbers) { Source = binding.Layout.Name };
    }

    public override string? MoveTo(TRow row)
    {
        _row = row ?? throw new ArgumentNullException(nameof(row));
        return null;
    }

    public override void Clear() => _row = default!;

    public override bool TryGetNumber(int cell, out double number)
    {
        Func<TRow, double?>? read = numbers[cell];
        number = read?.Invoke(_row) ?? double.NaN;
        return read is not null;
    }

    protected override object? GetValue(int cell) => values[cell](_row);
}
