namespace FedActors.Learning.Predictions;

/// <summary>
/// Scores the rows of a table in order, using the schema that the model was trained with. Labels are optional; if the table has
/// them, the predictions are evaluated against them.
/// </summary>
internal sealed class TablePredictor : IPredictor
{
    private const int BlockRows = 256;

    private readonly TrainedModel _model;
    private readonly Schema _schema;
    private readonly Table _table;
    private readonly RowEncoder _rows;
    private readonly ScoreCounts? _counts;

    /// <summary>Creates a predictor and locates the model's columns in the table.</summary>
    /// <param name="kept">The columns to output with the predictions.</param>
    /// <exception cref="MalformedInputException">The table lacks a required column.</exception>
    public TablePredictor(TrainedModel model, Table table, IReadOnlyList<string> kept)
    {
        (_model, _table) = (model, table);
        _schema = model.Card.Schema ?? throw new ArgumentException("Rows cannot be read because the model has no "
            + "schema.", nameof(model));
        _rows = new RowEncoder(table, _schema, kept);
        _counts = !_rows.HasLabel || model.AnswerCount > ScoreCounts.ClassesMax ? null
            : model.IsClassifier ? ScoreCounts.ForClasses(model.AnswerCount) : ScoreCounts.ForValues();
    }

    public long Rows { get; private set; }

    public long Unscored { get; private set; }

    public IReadOnlyList<string> Warnings => _rows.Warnings;

    /// <summary>Notes for the user about the rows read so far.</summary>
    public IReadOnlyList<string> Notes => [.. _table.Profile.Surprises, .. _rows.Notes];

    /// <summary>The metrics of the predictions; null if no scored row has a label.</summary>
    public ModelMetrics? Metrics => _counts is { Examples: > 0 } ? ModelMetrics.Of(_counts, _schema.Label.IsClass ? _schema.Label.Classes : null) : null;

    /// <summary>Opens a table using the schema's column kinds and missing-value markers.</summary>
    public static Table OpenTable(string path, Schema schema, TableOptions options) => Table.Open(path, options.By(schema) with
    {
        Label = schema.Label.Name,
        IsRegression = !schema.Label.IsClass,
        Categorical = [.. options.Categorical, .. schema.Columns.Where(column => column.HasCategories).Select(column => column.Name)],
        Numeric = [.. options.Numeric, .. schema.Columns.Where(column => column.Kind == ColumnKind.Number).Select(column => column.Name)],
    });

    /// <summary>Reads and scores the table, one block of rows at a time. The result can be enumerated only once.</summary>
    /// <returns>One prediction per row, in file order.</returns>
    /// <exception cref="MalformedInputException">The file is damaged part way through.</exception>
    public IEnumerable<Prediction> Run()
    {
        using var scorer = new Scorer(_model);
        using CellRows rows = _table.OpenRows();
        int width = _schema.FeatureCount, answers = _model.AnswerCount;
        float[] features = new float[BlockRows * width];
        double[] scores = new double[BlockRows * answers];
        var block = new EncodedRow[BlockRows];
        for (int count = BlockRows; count == BlockRows;)
        {
            for (count = 0; count < BlockRows && _rows.Read(rows, features.AsSpan(count * width, width)) is { } row; count++)
            {
                block[count] = row;
            }

            scorer.Score(features.AsSpan(0, count * width), scores.AsSpan(0, count * answers));
            for (int row = 0; row < count; row++)
            {
                yield return Answer(block[row], scores.AsSpan(row * answers, answers));
            }
        }
    }

    private Prediction Answer(EncodedRow row, ReadOnlySpan<double> scores)
    {
        Rows++;
        string? problem = row.Problem ?? (scores.ContainsAnyExceptInRange(double.MinValue, double.MaxValue) ?
            "the model's output is not finite: training has diverged, or the row's numbers are too large." : null);
        var answer = new Prediction(row.Line, row.Kept);
        if (problem is not null)
        {
            Unscored++;
            return answer with { Problem = problem };
        }

        if (_counts is not null && row.Truth is { } truth)
        {
            if (_model.IsClassifier)
            {
                _counts.Add((int)truth, scores);
            }
            else
            {
                _counts.Add([(float)truth], [(float)scores[0]]);
            }
        }

        double[] all = scores.ToArray();
        return answer with { Scores = all, Class = _model.IsClassifier ? Array.IndexOf(all, all.Max()) : -1 };
    }
}
