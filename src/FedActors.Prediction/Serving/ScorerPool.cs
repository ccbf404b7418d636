namespace FedActors.Serving;

/// <summary>Lends each caller a scorer that is not thread-safe. It keeps as many as have been in use at once.</summary>
internal sealed class ScorerPool<TRow>(Func<IRowScorer<TRow>> create) : IRowScorer<TRow>
{
    private readonly ConcurrentQueue<IRowScorer<TRow>> _idle = new();

    public void Score(ReadOnlySpan<TRow> rows, Span<Prediction> answers)
    {
        IRowScorer<TRow> scorer = _idle.TryDequeue(out IRowScorer<TRow>? idle) ? idle : create();
        scorer.Score(rows, answers);
        _idle.Enqueue(scorer);
    }
}
