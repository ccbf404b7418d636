using FedActors.Analyses.Boosting;
using FedActors.Analyses.TreeFiles;
using FedActors.Analyses.TreeInference;
using FedActors.Analyses.TreeModels;

namespace FedActors.Serving;

/// <summary>Boosted trees.</summary>
internal sealed class TreeEngine(string name, TreeModelFile file) : ModelEngine(name, file.Schema)
{
    private readonly BatchPredictor _batches = new(file.Model.Trees, file.Model.Features);

    public override IRowScorer<TRow> Bind<TRow>()
    {
        Schema schema = RequireTable();
        if (schema.Derived is { Count: > 0 })
        {
            return new TableScorer<TRow>(Name, schema, (table, kept) => new TreePredictor(file, table, kept, explains: false));
        }

        var binding = RowBinding<TRow>.ForFeatures(Name, schema);
        return new ScorerPool<TRow>(() => new Worker<TRow>(file.Model, _batches, new(binding, schema, keepsMissing: true)));
    }

    /// <summary>Has the buffers of one thread.</summary>
    private sealed class Worker<TRow> : IRowScorer<TRow>
    {
        private const int BlockRows = 256;

        // The batch predictor always computes 64 rows, so fewer than this are quicker one by one.
        private const int BatchRowsMin = 16;

        private static readonly int[] AllRows = [.. Enumerable.Range(0, BlockRows)];

        private readonly TreeModel _model;
        private readonly Tree[] _trees;
        private readonly BatchPredictor _batches;
        private readonly ObjectEncoder<TRow> _encoder;
        private readonly double[][] _columns;
        private readonly SiteData _block;
        private readonly double[] _values;
        private readonly float[] _row;
        private readonly float[][] _margins;
        private readonly string?[] _problems = new string?[BlockRows];

        public Worker(TreeModel model, BatchPredictor batches, ObjectEncoder<TRow> encoder)
        {
            (_model, _trees, _batches, _encoder) = (model, [.. model.Trees], batches, encoder);
            _columns = [.. model.Features.Select(_ => new double[BlockRows])];
            _block = new(BlockRows, model.Features.Zip(_columns).ToDictionary(each => each.First.Name, each => each.Second));
            (_values, _row) = (new double[_columns.Length], new float[_columns.Length]);
            _margins = [.. model.BaseMargins.Select(_ => new float[BlockRows])];
        }

        public void Score(ReadOnlySpan<TRow> rows, Span<Prediction> answers)
        {
            for (int first = 0; first < rows.Length; first += BlockRows)
            {
                int count = Math.Min(BlockRows, rows.Length - first);
                ComputeMargins(rows.Slice(first, count));
                Answer(answers.Slice(first, count));
            }
        }

        private void ComputeMargins(ReadOnlySpan<TRow> rows)
        {
            for (int output = 0; output < _margins.Length; output++)
            {
                _margins[output].AsSpan(0, rows.Length).Fill(_model.BaseMargins[output]);
            }

            bool isBatch = rows.Length >= BatchRowsMin;
            for (int row = 0; row < rows.Length; row++)
            {
                _problems[row] = _encoder.ReadValues(rows[row], _values);
                if (!isBatch)
                {
                    AddTrees(row);
                    continue;
                }

                for (int feature = 0; feature < _values.Length; feature++)
                {
                    _columns[feature][row] = _values[feature];
                }
            }

            if (isBatch)
            {
                _batches.Add(_block, AllRows.AsSpan(0, rows.Length), _margins);
            }
        }

        private void AddTrees(int row)
        {
            for (int feature = 0; feature < _values.Length; feature++)
            {
                _row[feature] = TreeModel.FeatureValue(_values[feature]);
            }

            for (int output = 0; output < _margins.Length; output++)
            {
                float margin = _margins[output][row];
                for (int tree = output; tree < _trees.Length; tree += _margins.Length)
                {
                    margin += _trees[tree].Predict(_row);
                }

                _margins[output][row] = margin;
            }
        }

        private void Answer(Span<Prediction> answers)
        {
            IReadOnlyList<string> classes = _model.Label.Levels ?? [];
            int width = Math.Max(1, classes.Count);
            var scores = new double[answers.Length * width];
            for (int row = 0; row < answers.Length; row++)
            {
                var own = new ArraySegment<double>(scores, row * width, width);
                if (classes.Count == 0)
                {
                    own[0] = _margins[0][row];
                }
                else
                {
                    TestMetrics.Probabilities(_margins, row, own);
                }

                answers[row] = _problems[row] is { } problem ? new Prediction(problem) : new Prediction(own, classes);
            }
        }
    }
}
