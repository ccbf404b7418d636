namespace FedActors.Jobs;

/// <summary>Writes objects as the rows of a table.</summary>
internal sealed class ObjectWriter<TRow>
{
    private readonly ObjectColumn[] _columns = ObjectColumn.ListAll(typeof(TRow));

    /// <exception cref="InvalidJobException">The type has members that cannot be columns.</exception>
    public ObjectWriter()
    {
        if (ObjectColumn.Validate(typeof(TRow), _columns).ToArray() is [_, ..] causes)
        {
            throw new InvalidJobException(causes);
        }
    }

    public void Write(RowWriter table, IEnumerable<TRow> rows)
    {
        Func<TRow, object?>[] getters = [.. _columns.Select(column => column.CompileGetter<TRow, object?>())];
        var values = new object?[getters.Length];
        table.WriteHeader([.. _columns.Select(column => column.Name)]);
        foreach (TRow row in rows)
        {
            ArgumentNullException.ThrowIfNull(row);
            for (int column = 0; column < values.Length; column++)
            {
                values[column] = getters[column](row);
            }

            table.WriteRow(values);
        }
    }
}
