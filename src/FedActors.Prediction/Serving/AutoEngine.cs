using FedActors.Analyses.AutoModels;

namespace FedActors.Serving;

/// <summary>The winner of a contest. A model that reads the past finds it among the rows of the same call.</summary>
internal sealed class AutoEngine(string name, AutoModelFile file) : ModelEngine(name, file.Schema)
{
    private readonly PlannedScorer _scorer = new(file.Plan, file.Model);

    public override IReadOnlyList<string> Columns => [.. base.Columns.Concat(FurtherColumns).Distinct()];

    private bool Forecasts => file.Plan.Series is { Horizon: > 0 };

    private string[] FurtherColumns => Forecasts ? [.. file.WrittenColumns, file.Plan.Label.Column.Name] : file.WrittenColumns;

    public override IRowScorer<TRow> Bind<TRow>()
    {
        Schema schema = RequireTable();
        if (schema.Derived is { Count: > 0 } || Forecasts)
        {
            return new TableScorer<TRow>(
                Name, schema, (table, kept) => new AutoPredictor(file, table, kept) { ContinuesSeries = false }, FurtherColumns);
        }

        _ = RowBinding<TRow>.ForColumns(Name, [.. Columns]);
        var features = RowBinding<TRow>.ForFeatures(Name, schema);
        var written = RowBinding<TRow>.ForColumns(Name, file.WrittenColumns);
        return new ScorerPool<TRow>(() => new Worker<TRow>(
            file, _scorer, new(features, schema, keepsMissing: true) { MayLackAll = file.Plan.Words.Count > 0 }, written));
    }

    /// <summary>Has the buffers of one thread.</summary>
    private sealed class Worker<TRow>(
        AutoModelFile file, PlannedScorer scorer, ObjectEncoder<TRow> encoder, RowBinding<TRow> written)
        : IRowScorer<TRow>
    {
        private const int BlockRows = 1024;

        private readonly InputRows _inputs = new(file);
        private readonly double[] _values = new double[file.Schema.Columns.Count];
        private readonly Cells _missing = new(new TableOptions().By(file.Schema).MissingWords);

        public void Score(ReadOnlySpan<TRow> rows, Span<Prediction> answers)
        {
            int size = file.Plan.ReadsPast ? rows.Length : BlockRows;
            for (int next = 0; next < rows.Length;)
            {
                foreach (TRow row in rows.Slice(next, Math.Min(size, rows.Length - next)))
                {
                    string? problem = encoder.ReadValues(row, _values);
                    _inputs.Add(_values, Array.ConvertAll(written.Values, read => Format(read(row))), label: null, problem);
                }

                foreach ((double[] scores, string? problem) in _inputs.Predict(scorer))
                {
                    answers[next++] =
                        problem is null ? new Prediction(scores, file.Plan.Label.Column.Levels ?? []) : new Prediction(problem);
                }

                _inputs.Clear();
            }
        }

        private string Format(object? value)
        {
            string cell = (value as string ?? $"{RowWriter.FormatCell(value)}").Trim();
            return _missing.IsMissing(cell) ? "" : cell;
        }
    }
}
