namespace FedActors.Federation.SiteEvaluation;

/// <summary>How a run's models perform on one set of examples. Nodes, <c>run</c> and <c>simulate</c> all score with it.</summary>
/// <param name="Global">The global model's evaluation; null if there are no examples or no global model.</param>
internal sealed record ModelScores(Evaluation? Global, ScoreCounts? Counts, Evaluation? Personal)
{
    /// <param name="personal">The site's personal model, or null.</param>
    public static ModelScores Of(Strategy strategy, IEvaluator? evaluator, ModelVector model, float[]? personal)
    {
        (Evaluation? global, ScoreCounts? counts) = strategy.HasGlobalModel && evaluator is not null
            ? evaluator.EvaluateAndScore(model.Memory) : default((Evaluation?, ScoreCounts?));
        GC.KeepAlive(model);
        return new ModelScores(global, counts, personal is null ? null : evaluator?.Evaluate(personal));
    }

    public ModelMetrics? Metrics(IReadOnlyList<string>? classNames = null) =>
        Counts is null ? null : ModelMetrics.Of(Counts, classNames) with { Loss = Global!.Loss };

    /// <param name="round">The round that produced the model.</param>
    /// <param name="wantsMetrics">Whether the run asks for a script's named metrics.</param>
    public CentreReport ToReport(int round, bool wantsMetrics) =>
        new(round, Global?.Accuracy, Finite(Global?.Loss), Personal?.Accuracy, Finite(Personal?.Loss))
        {
            Scores = Counts is null ? null : PackedScores.Of(Counts),
            Rows = (Global ?? Personal)?.Examples,
            Metrics = wantsMetrics ? Global?.Metrics.OrNull() : null,
        };

    /// <summary>Maps the non-finite loss of a diverged model to null.</summary>
    private static double? Finite(double? loss) => loss is { } value && double.IsFinite(value) ? value : null;
}
