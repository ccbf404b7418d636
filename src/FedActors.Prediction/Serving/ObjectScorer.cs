namespace FedActors.Serving;

/// <summary>Scores objects with the encoder and the model that <c>predict</c> uses. It has the buffers of one thread.</summary>
internal sealed class ObjectScorer<TRow> : IRowScorer<TRow>
{
    private readonly TableModel _model;
    private readonly IReadOnlyList<string> _classes;
    private readonly InputBlock _block;
    private readonly RowCells<TRow> _cells;
    private readonly List<string?> _warnings = [];
    private readonly Cells _missing;
    private readonly FeatureEncoder _encoder;
    private readonly RowGaps _gaps;
    private readonly int[] _written;

    /// <param name="names">The columns of the cells. The first are those of the model's schema.</param>
    public ObjectScorer(TableModel model, RowCells<TRow> cells, string[] names, IReadOnlyList<string> classes)
    {
        (_model, _cells, _classes, _block) = (model, cells, classes, new InputBlock(model.Features));
        TableOptions options = new TableOptions().By(model.Schema);
        _missing = new Cells(options.MissingWords);
        ColumnEncoder[] columns =
            [.. model.Schema.Columns.Select((column, at) => new ColumnEncoder(at, column, new(), _missing, options))];
        _gaps = new RowGaps(columns, model.Features, new StrayNumbers(model.Schema, model.Ranges), mayFill: true);
        _encoder = new FeatureEncoder(columns, _gaps.MayFill);
        _written = [.. model.Features.WrittenColumns.Select(name => Array.IndexOf(names, name))];
    }

    public Prediction Score(TRow row)
    {
        Add(row);
        Prediction answer = null!;
        ScoreBlock(new Span<Prediction>(ref answer));
        return answer;
    }

    public IReadOnlyList<Prediction> ScoreAll(IEnumerable<TRow> rows)
    {
        var answers = new List<Prediction>(rows.TryGetNonEnumeratedCount(out int count) ? count : 0);
        foreach (TRow row in rows)
        {
            if (_block.IsFull)
            {
                AppendBlock(answers);
            }

            Add(row);
        }

        if (_block.Count > 0)
        {
            AppendBlock(answers);
        }

        return answers;
    }

    private void Add(TRow row)
    {
        if (_cells.MoveTo(row) is { } problem)
        {
            _block.GetValues(_block.Add(Array.ConvertAll(_written, _ => ""))).Fill(double.NaN);
            _block.Problems[^1] = problem;
            _warnings.Add(null);
            return;
        }

        _block.Add(_written is [] ? [] : Array.ConvertAll(_written, ReadText));
        _block.Decode(_cells, _encoder, _gaps);
        _warnings.Add(_gaps.DescribeUnknown());
    }

    private void AppendBlock(List<Prediction> answers)
    {
        CollectionsMarshal.SetCount(answers, answers.Count + _block.Count);
        ScoreBlock(CollectionsMarshal.AsSpan(answers)[^_block.Count..]);
    }

    private void ScoreBlock(Span<Prediction> answers)
    {
        double[] scores = _model.Score(_block);
        for (int row = 0, width = scores.Length / answers.Length; row < answers.Length; row++)
        {
            answers[row] = _block.Problems[row] is { } problem
                ? new Prediction(problem)
                : new Prediction(new ArraySegment<double>(scores, row * width, width), _classes) { Warning = _warnings[row] };
        }

        _block.Clear();
        _warnings.Clear();
        _cells.Clear();
    }

    private string ReadText(int cell) => _missing.IsMissing(_cells[cell]) ? "" : _cells[cell].ToString();
}
