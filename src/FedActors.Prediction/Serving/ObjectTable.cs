namespace FedActors.Serving;

/// <summary>Writes objects as a table in memory, for models that compute expressions over columns. Thread-safe.</summary>
internal sealed class ObjectTable<TRow>
{
    // A row's index is its first cell, so that a row without values is neither skipped nor mistaken for another.
    private const string IndexColumn = "(row)";

    private readonly Schema _schema;
    private readonly RowBinding<TRow> _binding;

    /// <param name="model">The model's name in messages.</param>
    /// <param name="further">Columns that the model reads beside the schema's features.</param>
    /// <exception cref="InvalidModelException">The type lacks a column.</exception>
    public ObjectTable(string model, Schema schema, params IEnumerable<string> further)
    {
        DerivedColumn[] derived = DerivedColumn.Parse(schema.Derived);
        IEnumerable<string> ListInputs(string column)
        {
            string[] inputs =
            [
                .. derived.Where(each => each.Name == column).SelectMany(each => each.Expression.Columns)
                .Select(each => each.Text),
            ];
            bool bringsResult = RowBinding<TRow>.Has(column) && !inputs.All(RowBinding<TRow>.Has);
            return inputs is [] || bringsResult ? [column] : inputs;
        }

        _schema = schema;
        _binding = RowBinding<TRow>.ForColumns(
            model, [.. schema.Columns.Select(column => column.Name).Concat(further).SelectMany(ListInputs)
                .DistinctBy(Wording.Key)]);
    }

    public static IReadOnlyList<string> KeptColumns { get; } = [IndexColumn];

    public static int ReadIndex(IReadOnlyList<string> kept) => int.Parse(kept[^1], CultureInfo.InvariantCulture);

    /// <inheritdoc cref="RowBinding{TRow}.FindProblem"/>
    public string? FindProblem(TRow row) => _binding.FindProblem(row);

    /// <param name="rows">At least one row.</param>
    public Table Open(ReadOnlySpan<TRow> rows)
    {
        var text = new MemoryStream();
        var writer = new RowWriter(text);
        writer.WriteHeader([IndexColumn, .. _binding.Names]);
        for (int index = 0; index < rows.Length; index++)
        {
            TRow row = rows[index] ?? throw new ArgumentNullException(nameof(rows));
            writer.WriteRow([index, .. _binding.Values.Select(read => read(row))]);
        }

        TableOptions options = SqlSource.AsWritten(new TableOptions(), writer.Finish()!) with
        {
            OpenFile = _ => new MemoryStream(text.GetBuffer(), 0, (int)text.Length, writable: false),
        };
        return ModelErrors.Translate(() => TablePredictor.OpenTable("the rows", _schema, options));
    }
}
