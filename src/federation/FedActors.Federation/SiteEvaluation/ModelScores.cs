namespace FedActors.Federation.SiteEvaluation;

/// <summary>How a run's models perform on one set of examples. Nodes, <c>run</c> and <c>simulate</c> all score with it.</summary>
/// <param name="Global">
/// The evaluation of the global weights, with the site's own statistics if the run recommends those; null if there are no
/// examples or no global model.
/// </param>
/// <param name="Counts">The predictions of <see cref="Main"/>.</param>
internal sealed record ModelScores(Evaluation? Global, ScoreCounts? Counts, Evaluation? Personal)
{
    /// <summary>The evaluation that stands for the run.</summary>
    public Evaluation? Main => Global ?? Personal;

    /// <param name="personal">The site's personal model, or null.</param>
    public static ModelScores Of(Strategy strategy, IEvaluator? evaluator, ModelVector model, PersonalModel? personal)
    {
        if (evaluator is null || (personal is null && !strategy.HasGlobalModel))
        {
            return new ModelScores(Global: null, Counts: null, Personal: null);
        }

        (Evaluation main, ScoreCounts? counts) =
            evaluator.EvaluateAndScore(personal is { StandsForGlobal: true } ? personal.Values : model.Memory);
        GC.KeepAlive(model);
        return personal?.Kind switch
        {
            Personalisation.Layers => new ModelScores(Global: null, counts, main),
            Personalisation.Whole => new ModelScores(main, counts, evaluator.Evaluate(personal.Values)),
            _ => new ModelScores(main, counts, Personal: null),
        };
    }

    /// <summary>Pools the scores of sites that all have test examples.</summary>
    public static ModelScores Pool(ModelScores[] sites) => new(
        PooledEvaluator.Pool([.. sites.Select(site => site.Main!)]), PooledEvaluator.Pool(sites.Select(site => site.Counts)),
        Personal: null);

    public ModelMetrics? Metrics(IReadOnlyList<string>? classNames = null) =>
        Counts is null ? null : ModelMetrics.Of(Counts, classNames) with { Loss = Main!.Loss };

    /// <param name="round">The round that produced the model.</param>
    /// <param name="wantsMetrics">Whether the run asks for a script's named metrics.</param>
    public CentreReport ToReport(int round, bool wantsMetrics) =>
        new(round, Global?.Accuracy, Finite(Global?.Loss), Personal?.Accuracy, Finite(Personal?.Loss))
        {
            Scores = Counts is null ? null : PackedScores.Of(Counts),
            Rows = Main?.Examples,
            IsCountAssumed = Main?.IsCountAssumed == true,
            Metrics = wantsMetrics ? Main?.Metrics.OrNull() : null,
        };

    /// <summary>Maps the non-finite loss of a diverged model to null.</summary>
    private static double? Finite(double? loss) => loss is { } value && double.IsFinite(value) ? value : null;
}
