namespace FedActors.Learning.Predictions;

/// <summary>
/// Scores the rows of a table in order, using the schema that the model was trained with. Labels are optional; if the table has
/// them, the predictions are evaluated against them.
/// </summary>
internal sealed class TablePredictor : IPredictor
{
    private const int BlockRows = 256;

    private readonly TrainedModel? _model;
    private readonly Action<float[], double[]>? _score;
    private readonly Schema _schema;
    private readonly Table _table;
    private readonly RowEncoder _rows;
    private readonly ScoreCounts? _counts;

    /// <summary>Creates a predictor and locates the model's columns in the table.</summary>
    /// <param name="kept">The columns to output with the predictions.</param>
    /// <exception cref="MalformedInputException">The table lacks a required column.</exception>
    public TablePredictor(TrainedModel model, Table table, IReadOnlyList<string> kept)
        : this(model.Card.Schema ?? throw new ArgumentException("The model has no schema.", nameof(model)), null, table, kept) =>
        _model = model;

    /// <param name="score">Computes the scores of a block of encoded rows.</param>
    public TablePredictor(Schema schema, Action<float[], double[]>? score, Table table, IReadOnlyList<string> kept)
    {
        (_schema, _score, _table) = (schema, score, table);
        _rows = new RowEncoder(table, _schema, kept);
        _counts = !_rows.HasLabel || schema.OutputCount > ScoreCounts.ClassesMax ? null
            : schema.Label.IsClass ? ScoreCounts.ForClasses(schema.OutputCount) : ScoreCounts.ForValues();
    }

    /// <summary>Whether all examples are scored together, because each prediction depends on the others.</summary>
    public bool IsOneBlock { get; init; }

    public long Rows { get; private set; }

    public long Unscored { get; private set; }

    public IReadOnlyList<string> Warnings => _rows.Warnings;

    /// <summary>Notes for the user about the rows read so far.</summary>
    public IReadOnlyList<string> Notes => [.. _table.Profile.Surprises, .. _rows.Notes];

    /// <summary>The metrics of the predictions; null if no scored row has a label.</summary>
    public ModelMetrics? Metrics => _counts is { Examples: > 0 } ? ModelMetrics.Of(_counts, _schema.Label.IsClass ? _schema.Label.Classes : null) : null;

    /// <summary>Opens a table using the schema's column kinds and missing-value markers.</summary>
    public static Table OpenTable(string path, Schema schema, TableOptions options) =>
        Derivation.ForModel(Derivation.Converted(Open(path, schema, options)), schema);

    private static Table Open(string path, Schema schema, TableOptions options) => Table.Open(path, options.By(schema) with
    {
        Label = schema.Label.Name,
        IsRegression = !schema.Label.IsClass,
        Categories = schema.Columns.Where(column => column.HasCategories && !options.Converts(column.Name))
            .ToDictionary(each => each.Name, each => each.Categories),
        Numeric = [.. options.Numeric, .. schema.Columns
            .Where(column => column.Kind == ColumnKind.Number && !options.Converts(column.Name)).Select(column => column.Name)],
    });

    /// <summary>Reads and scores the table, one block of rows at a time. The result can be enumerated only once.</summary>
    /// <returns>One prediction per row, in file order.</returns>
    /// <exception cref="MalformedInputException">The file is damaged part way through.</exception>
    public IEnumerable<Prediction> Run()
    {
        using Scorer? scorer = _model is null ? null : new Scorer(_model);
        using CellRows rows = _table.OpenRows();
        int width = _schema.FeatureCount, answers = _schema.OutputCount;
        int size = IsOneBlock ? checked((int)_table.Profile.Rows + 1) : BlockRows;
        float[] features = new float[size * width];
        var block = new EncodedRow[size];
        for (int count = size; count == size;)
        {
            for (count = 0; count < size && _rows.Read(rows, features.AsSpan(count * width, width)) is { } row; count++)
            {
                block[count] = row;
            }

            if (count == 0)
            {
                yield break;
            }

            double[] scores = new double[count * answers];
            scorer?.Score(features.AsSpan(0, count * width), scores);
            _score?.Invoke(features[..(count * width)], scores);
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
            if (_schema.Label.IsClass)
            {
                _counts.Add((int)truth, scores);
            }
            else
            {
                _counts.Add([(float)truth], [(float)scores[0]]);
            }
        }

        double[] all = scores.ToArray();
        return !_schema.Label.IsClass ? answer with { Scores = all }
            : answer with { Scores = all, Class = Array.IndexOf(all, all.Max()), Truth = (int)(row.Truth ?? -1) };
    }
}
