namespace FedActors.Serving;

/// <summary>Lends each caller a scorer that is not thread-safe. It keeps as many as have been in use at once.</summary>
internal sealed class ScorerPool<TRow>(Func<IRowScorer<TRow>> create) : IRowScorer<TRow>
{
    private readonly ConcurrentQueue<IRowScorer<TRow>> _idle = new();

    public Prediction Score(TRow row)
    {
        IRowScorer<TRow> scorer = Take();
        Prediction answer = scorer.Score(row);
        _idle.Enqueue(scorer);
        return answer;
    }

    public IReadOnlyList<Prediction> ScoreAll(IEnumerable<TRow> rows)
    {
        IRowScorer<TRow> scorer = Take();
        IReadOnlyList<Prediction> answers = scorer.ScoreAll(rows);
        _idle.Enqueue(scorer);
        return answers;
    }

    private IRowScorer<TRow> Take() => _idle.TryDequeue(out IRowScorer<TRow>? idle) ? idle : create();
}
