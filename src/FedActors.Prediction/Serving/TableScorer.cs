namespace FedActors.Serving;

/// <summary>
/// Scores rows as a table in memory, for models that compute expressions over columns. A forecast finds its history among the
/// rows of the same call. Not thread-safe.
/// </summary>
internal sealed class TableScorer<TRow>(TableModel model, BoundCells<TRow> cells, IReadOnlyList<string> classes)
    : IRowScorer<TRow>
{
    // A row's index is its first cell, so that a row without values is neither skipped nor mistaken for another.
    private const string IndexColumn = "(row)";

    public Prediction Score(TRow row) => ScoreAll([row])[0];

    public IReadOnlyList<Prediction> ScoreAll(IEnumerable<TRow> rows)
    {
        List<Prediction?> answers = [];
        foreach (Learning.Predictions.Prediction row in Open(rows, answers)?.Run() ?? [])
        {
            answers[int.Parse(row.Kept[^1], CultureInfo.InvariantCulture)] = row.Problem is { } problem
                ? new Prediction(problem)
                : new Prediction(row.Scores.ToArray(), classes) { Warning = row.Warning };
        }

        return answers!;
    }

    /// <summary>Returns null if no row is usable.</summary>
    /// <param name="answers">Receives the problem of each unusable row, and null for the others.</param>
    private TablePredictor? Open(IEnumerable<TRow> rows, List<Prediction?> answers)
    {
        var text = new MemoryStream();
        var writer = new RowWriter(text) { KeepsOffsets = cells.KeepsOffsets };
        foreach (TRow row in rows)
        {
            if (cells.MoveTo(row) is { } problem)
            {
                answers.Add(new Prediction(problem));
                continue;
            }

            if (writer.Columns is [])
            {
                writer.WriteHeader([IndexColumn, .. cells.Names]);
            }

            writer.WriteRow([answers.Count, .. cells.Values]);
            answers.Add(null);
        }

        cells.Clear();
        if (writer.Finish() is not { } types)
        {
            return null;
        }

        TableOptions options = SqlSource.AsWritten(new TableOptions(), types) with
        {
            OpenFile = _ => new MemoryStream(text.GetBuffer(), 0, (int)text.Length, writable: false),
        };
        return ModelErrors.Translate(
            () => Scoring.CreatePredictor(model, TablePredictor.OpenTable(cells.Source, model.Schema, options), [IndexColumn]));
    }
}
