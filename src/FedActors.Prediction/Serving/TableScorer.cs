namespace FedActors.Serving;

/// <summary>Scores objects as the rows of a table. A forecast finds its history among the rows of the same call.</summary>
internal sealed class TableScorer<TRow>(TableModel model, ObjectTable<TRow> tables, IReadOnlyList<string> classes)
    : IRowScorer<TRow>
{
    public void Score(ReadOnlySpan<TRow> rows, Span<Prediction> answers)
    {
        if (rows.IsEmpty)
        {
            return;
        }

        Table table = tables.Open(rows);
        TablePredictor predictor =
            ModelErrors.Translate(() => Scoring.CreatePredictor(model, table, ObjectTable<TRow>.KeptColumns));
        foreach (Learning.Predictions.Prediction row in predictor.Run())
        {
            int index = ObjectTable<TRow>.ReadIndex(row.Kept);
            string? problem = tables.FindProblem(rows[index]) ?? row.Problem;
            answers[index] = problem is null ? new Prediction(row.Scores.ToArray(), classes) : new Prediction(problem);
        }
    }
}
