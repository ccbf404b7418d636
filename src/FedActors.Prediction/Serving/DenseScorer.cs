namespace FedActors.Serving;

/// <summary>A linear model or dense network, for one thread.</summary>
internal sealed class DenseScorer(TrainedModel model) : IFeatureScorer
{
    private readonly Scorer _scorer = new(model);

    // A model is not disposable, because requests may still use one that has been replaced. The scorer's memory is pinned.
    ~DenseScorer() => _scorer?.Dispose();

    public double[] Score(ReadOnlySpan<float> features, int rows)
    {
        var scores = new double[rows * model.AnswerCount];
        _scorer.Score(features, scores);
        GC.KeepAlive(this);
        return scores;
    }
}
