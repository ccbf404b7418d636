namespace FedActors.Serving;

/// <summary>Scores objects with the encoder and the model that <c>predict</c> uses. It has the buffers of one thread.</summary>
internal sealed class ObjectScorer<TRow> : IRowScorer<TRow>
{
    private readonly TableModel _model;
    private readonly RowBinding<TRow> _binding;
    private readonly IReadOnlyList<string> _classes;
    private readonly InputBlock _block;
    private readonly ObjectRow _cells;
    private readonly Cells _missing;
    private readonly FeatureEncoder _encoder;
    private readonly RowGaps _gaps;
    private readonly int[] _written;

    /// <param name="binding">Its first columns are those of the model's schema.</param>
    public ObjectScorer(TableModel model, RowBinding<TRow> binding, IReadOnlyList<string> classes)
    {
        (_model, _binding, _classes, _block) = (model, binding, classes, new InputBlock(model.Features));
        TableOptions options = new TableOptions().By(model.Schema);
        _missing = new Cells(options.MissingWords);
        ColumnEncoder[] columns =
            [.. model.Schema.Columns.Select((column, at) => new ColumnEncoder(at, column, new(), _missing, options))];
        _cells = new ObjectRow(binding) { Source = ObjectColumn.NameType(typeof(TRow)) };
        _gaps = new RowGaps(columns, model.Features, mayFill: true);
        _encoder = new FeatureEncoder(columns, _gaps.MayFill);
        _written = [.. model.Features.WrittenColumns.Select(name => Array.IndexOf(binding.Names, name))];
    }

    public void Score(ReadOnlySpan<TRow> rows, Span<Prediction> answers)
    {
        for (int first = 0, next = 0; first < rows.Length; first = next)
        {
            while (next < rows.Length && !_block.IsFull)
            {
                Add(rows[next++]);
            }

            double[] scores = _model.Score(_block);
            for (int row = 0, width = scores.Length / _block.Count; row < _block.Count; row++)
            {
                answers[first + row] = _block.Problems[row] is { } problem
                    ? new Prediction(problem)
                    : new Prediction(new ArraySegment<double>(scores, row * width, width), _classes);
            }

            _block.Clear();
        }

        // The scorer waits in a pool, and must not keep a user's row alive.
        _cells.Row = default!;
    }

    private void Add(TRow row)
    {
        _cells.Row = row ?? throw new ArgumentNullException(nameof(row));
        _block.Add(_written is [] ? [] : Array.ConvertAll(_written, ReadText));
        _block.Decode(_cells, _encoder, _gaps);
        if (_binding.FindProblem(row) is { } problem)
        {
            _block.Problems[^1] = problem;
        }
    }

    private string ReadText(int cell) => _missing.IsMissing(_cells[cell]) ? "" : _cells[cell].ToString();

    private sealed class ObjectRow(RowBinding<TRow> binding) : CellRows
    {
        public TRow Row { get; set; } = default!;

        public override long Line => 1;

        public override int Count => binding.Names.Length;

        public override ReadOnlySpan<char> this[int cell] => binding.Values[cell](Row) switch
        {
            string text => text.AsSpan().Trim(),
            var value => RowWriter.FormatCell(value),
        };

        public override bool TryGetNumber(int cell, out double number)
        {
            Func<TRow, double?>? read = binding.Numbers[cell];
            number = read?.Invoke(Row) ?? double.NaN;
            return read is not null;
        }

        public override bool Read() => throw new NotSupportedException();
    }
}
