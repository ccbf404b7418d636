namespace FedActors.Learning.Tabular;

/// <summary>
/// Scores the rows of a table in order, using the schema that the model was trained with. Labels are optional; if the table has
/// them, the predictions are evaluated against them.
/// </summary>
internal class TablePredictor : IPredictor
{
    private readonly TableModel _model;
    private readonly Schema _schema;
    private readonly Table _table;
    private readonly RowEncoder _rows;
    private readonly ScoreCounts? _counts;
    private readonly Explainer? _explainer;

    /// <summary>Creates a predictor and locates the model's columns in the table.</summary>
    /// <param name="kept">The columns to output with the predictions.</param>
    /// <exception cref="MalformedInputException">The table lacks a required column.</exception>
    public TablePredictor(TableModel model, Table table, IReadOnlyList<string> kept, bool explains = false)
    {
        (_model, _schema, _table, Kept) = (model, model.Schema, table, kept);
        _rows = new RowEncoder(table, model, kept);
        _explainer = explains ? new Explainer(model) : null;
        if (_rows.HasLabel && _schema.OutputCount <= ScoreCounts.ClassesMax)
        {
            _counts = _schema.Label.IsClass ? ScoreCounts.ForClasses(_schema.OutputCount) : ScoreCounts.ForValues();
        }
    }

    /// <summary>The names of the cells in <see cref="Prediction.Kept"/>.</summary>
    public IReadOnlyList<string> Kept { get; }

    public long Rows { get; private set; }

    public long Unscored { get; private set; }

    public long History { get; protected set; }

    public bool IsFloat64 => _model.IsFloat64;

    public virtual IReadOnlyList<string> FurtherScores => _model.FurtherScores;

    public ExplanationNames? Explains => _explainer?.Names;

    public IReadOnlyList<string> Warnings => [.. _model.Warnings, .. _rows.Warnings];

    /// <inheritdoc cref="RowEncoder.Questions"/>
    public IReadOnlyList<string> Questions => [.. _rows.Questions];

    public IReadOnlyList<string> Notes =>
        [.. _model.Notes, .. _table.Profile.Surprises, .. DescribeRows(), .. _explainer?.Notes ?? []];

    /// <summary>The metrics of the predictions; null if no scored row has a label.</summary>
    public ModelMetrics? Metrics => _counts is { Examples: > 0 } ? ModelMetrics.Of(_counts, _schema.Label.IsClass ? _schema.Label.Classes : null) : null;

    /// <exception cref="MalformedInputException">The table's numbers may not mean what those of training did.</exception>
    public void RequireAnswers()
    {
        if (Questions is [_, ..] questions)
        {
            throw new MalformedInputException(_table.Profile.Source, string.Join(" Also, ", questions));
        }
    }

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
        using CellRows cells = _table.OpenRows();
        var block = new InputBlock(_model.Features);
        List<EncodedRow> read = [];
        do
        {
            block.Clear();
            read.Clear();
            while (!block.IsFull && _rows.Read(cells, block) is { } row)
            {
                read.Add(row);
            }

            double[] scores = read is [] ? [] : Score(block, read);
            for (int row = 0; row < read.Count; row++)
            {
                int width = scores.Length / read.Count;
                yield return Answer(read[row], block, row, scores[(row * width)..((row + 1) * width)]);
            }
        }
        while (block.IsFull);
    }

    protected virtual IEnumerable<string> DescribeRows() => _rows.Notes;

    /// <summary>Scores a block. A forecast first adds its future rows to both arguments.</summary>
    protected virtual double[] Score(InputBlock block, List<EncodedRow> read) => _model.Score(block);

    protected virtual Prediction Answer(EncodedRow read, InputBlock block, int row, double[] scores)
    {
        Rows++;
        if (block.Problems[row] is { } problem)
        {
            Unscored++;
            return new Prediction(read.Line, read.Kept) { Problem = problem };
        }

        (double truth, bool isClass) = (block.Truths[row], _schema.Label.IsClass);
        bool isKnown = !double.IsNaN(truth);
        if (isKnown && isClass)
        {
            _counts?.Add((int)truth, scores);
        }
        else if (isKnown)
        {
            _counts?.Add([(float)truth], [(float)scores[0]]);
        }

        return new Prediction(read.Line, read.Kept)
        {
            Scores = scores,
            Warning = read.Warning,
            Class = isClass ? Array.IndexOf(scores, scores.Max()) : -1,
            Truth = isKnown && isClass ? (int)truth : -1,
            Explanation = _explainer?.Explain(block, row),
        };
    }
}
