namespace FedActors.Serving;

/// <summary>Scores objects with a predictor of tables.</summary>
/// <param name="open">Creates the predictor for a table and the columns to keep.</param>
/// <param name="further">Columns that the model reads beside the schema's features.</param>
internal sealed class TableScorer<TRow>(
    string model, Schema schema, Func<Table, IReadOnlyList<string>, IPredictor> open, params string[] further)
    : IRowScorer<TRow>
{
    private readonly ObjectTable<TRow> _tables = new(model, schema, further);

    public void Score(ReadOnlySpan<TRow> rows, Span<Prediction> answers)
    {
        if (rows.IsEmpty)
        {
            return;
        }

        Table table = _tables.Open(rows);
        IPredictor predictor = ModelErrors.Translate(() => open(table, ObjectTable<TRow>.KeptColumns));
        foreach (Learning.Predictions.Prediction row in predictor.Run())
        {
            answers[ObjectTable<TRow>.ReadIndex(row.Kept)] =
                row.Problem is { } problem ? new Prediction(problem) : new Prediction(row.Scores.ToArray(), schema.Label.Classes);
        }
    }
}
