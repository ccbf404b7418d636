using System.Numerics.Tensors;

namespace FedActors.Serving;

/// <summary>Computes the scores of encoded rows.</summary>
internal interface IFeatureScorer
{
    /// <returns>The same number of scores for each row.</returns>
    double[] Score(ReadOnlySpan<float> features, int rows);
}

/// <summary>A linear model or a network.</summary>
/// <param name="createScorer">Returns a scorer for the use of one thread.</param>
internal sealed class NetworkEngine(string name, Schema? schema, Func<IFeatureScorer> createScorer) : ModelEngine(name, schema)
{
    private const int BlockRows = 256;

    private readonly ConcurrentQueue<IFeatureScorer> _idle = new();

    /// <summary>The names of the scores; empty if the scores are not the probabilities of classes.</summary>
    public IReadOnlyList<string> Classes { get; init; } = schema?.Label.Classes ?? [];

    public override IRowScorer<TRow> Bind<TRow>()
    {
        Schema table = RequireTable();
        _idle.Enqueue(TakeScorer());
        if (table.Derived is { Count: > 0 })
        {
            return new DerivedScorer<TRow>(this, table);
        }

        var binding = RowBinding<TRow>.ForFeatures(Name, table);
        return new ScorerPool<TRow>(() => new Worker<TRow>(this, new(binding, table, keepsMissing: false), table.FeatureCount));
    }

    public override Prediction ScoreImage(ReadOnlySpan<byte> file)
    {
        if (Schema?.Picture is not { } shape)
        {
            return base.ScoreImage(file);
        }

        var pixels = new float[shape.Length];
        try
        {
            ImageFile.Read(file, shape, pixels);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            return new Prediction($"the image cannot be read: {error.Message.TrimEnd('.')}");
        }

        return Answer(Score(pixels, rows: 1));
    }

    public override ModelEngine CreateEncoder() => new NetworkEngine(Name, Schema, () => new Echo()) { Classes = [] };

    private IFeatureScorer TakeScorer() => _idle.TryDequeue(out IFeatureScorer? scorer) ? scorer : createScorer();

    private double[] Score(ReadOnlySpan<float> features, int rows)
    {
        IFeatureScorer scorer = TakeScorer();
        double[] scores = scorer.Score(features, rows);
        _idle.Enqueue(scorer);
        return scores;
    }

    private Prediction Answer(ArraySegment<double> scores) => TensorPrimitives.IsFiniteAll<double>(scores)
        ? new Prediction(scores, Classes)
        : new Prediction("the model's output is not finite: training has diverged, or the row's numbers are too large");

    private sealed class Echo : IFeatureScorer
    {
        public double[] Score(ReadOnlySpan<float> features, int rows) =>
            Array.ConvertAll(features.ToArray(), each => (double)each);
    }

    /// <summary>Has the buffers of one thread.</summary>
    private sealed class Worker<TRow>(NetworkEngine engine, ObjectEncoder<TRow> encoder, int width) : IRowScorer<TRow>
    {
        private readonly float[] _features = new float[BlockRows * width];
        private readonly string?[] _problems = new string?[BlockRows];

        public void Score(ReadOnlySpan<TRow> rows, Span<Prediction> answers)
        {
            for (int first = 0; first < rows.Length; first += BlockRows)
            {
                int count = Math.Min(BlockRows, rows.Length - first);
                for (int row = 0; row < count; row++)
                {
                    _problems[row] = encoder.Encode(rows[first + row], _features.AsSpan(row * width, width));
                }

                double[] scores = engine.Score(_features.AsSpan(0, count * width), count);
                int outputs = scores.Length / count;
                for (int row = 0; row < count; row++)
                {
                    answers[first + row] = _problems[row] is { } problem
                        ? new Prediction(problem)
                        : engine.Answer(new ArraySegment<double>(scores, row * outputs, outputs));
                }
            }
        }
    }

    /// <summary>Computes a model's derived columns in a table, and scores that table's rows.</summary>
    private sealed class DerivedScorer<TRow>(NetworkEngine engine, Schema schema) : IRowScorer<TRow>
    {
        private readonly ObjectTable<TRow> _tables = new(engine.Name, schema);

        public void Score(ReadOnlySpan<TRow> rows, Span<Prediction> answers)
        {
            if (rows.IsEmpty)
            {
                return;
            }

            Table table = _tables.Open(rows);
            RowEncoder encoder = ModelErrors.Translate(() => new RowEncoder(table, schema, ObjectTable<TRow>.KeptColumns));
            var features = new float[schema.FeatureCount];
            using CellRows cells = table.OpenRows();
            while (encoder.Read(cells, features) is { } row)
            {
                answers[ObjectTable<TRow>.ReadIndex(row.Kept)] =
                    row.Problem is { } problem ? new Prediction(problem) : engine.Answer(engine.Score(features, rows: 1));
            }
        }
    }
}
