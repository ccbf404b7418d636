namespace FedActors.Federation.SiteEvaluation;

/// <summary>
/// Evaluates a model on each site's data, and combines the results with the sites' participation statistics. Requires a process
/// that has all sites' data.
/// </summary>
internal static class CentreSurvey
{
    /// <summary>
    /// Evaluates the model on each site's held-out examples. If any site has no held-out examples, every site is evaluated on
    /// its training examples instead. The cost is one forward pass over the examples.
    /// </summary>
    /// <param name="model">The run's last model; null to skip the evaluation.</param>
    /// <param name="contributions">The sites' measured contributions; null if they were not requested.</param>
    /// <param name="threads">The number of sites evaluated concurrently. It does not affect the result.</param>
    /// <param name="personal">
    /// Computes the sites' personal models, if the strategy has any; null evaluates only the global model.
    /// </param>
    public static CentresSummary Take(FederatedTask task, ParticipationBook known, ModelVector? model, ContributionMeter? contributions, int threads, PersonalModels? personal = null)
    {
        CentresSummary summary = CentresSummary.Of(task.Centres, known) with { RoundsMissed = contributions?.RoundsMissed };
        if (task.Centres > CentresSummary.RowsMax)
        {
            return summary;
        }

        bool isKept = Enumerable.Range(0, task.Centres).All(centre => task.EvaluatorOf(new ClientId(centre)) is not null);
        Evaluation?[] measured = new Evaluation?[task.Centres], adapted = new Evaluation?[task.Centres];
        var scored = new ModelMetrics?[task.Centres];
        var all = new PooledScores();
        if (model is not null)
        {
            new PoolRangeRunner(threads).Run(measured.Length, centre =>
            {
                var client = new ClientId(centre);
                IEvaluator? evaluator = isKept ? task.EvaluatorOf(client) : task.FitOf(client);
                if (task.Strategy.HasGlobalModel && evaluator is not null)
                {
                    (measured[centre], ScoreCounts? counts) = evaluator.EvaluateAndScore(model.Memory);
                    scored[centre] = counts is null ? null : all.Add(counts, measured[centre]!);
                }

                adapted[centre] = personal is not null && task.Strategy.HasPersonalModels ? evaluator?.Evaluate(personal.Of(task, client, model)) : null;
            });
        }

        CentreRow[] rows = [.. measured.Select((evaluation, centre) => Row(task, known, contributions, centre, evaluation) with
        {
            Metrics = scored[centre],
            PersonalAccuracy = adapted[centre]?.Accuracy,
            PersonalLoss = adapted[centre]?.MeasuredLoss,
        })];
        return summary.With(rows, isKept ? "test" : "train") with { Metrics = all.Metrics(task.ClassNames) };
    }

    private static CentreRow Row(FederatedTask task, ParticipationBook known, ContributionMeter? contributions, int centre, Evaluation? evaluation)
    {
        Contribution? worth = contributions?.Of(centre);
        long examples = task.Processes?.ExamplesMax is not null && known.Of(centre).Examples > 0 ? known.Of(centre).Examples
            : task.ExpectedExamplesOf(new ClientId(centre));
        return CentreRow.Of(centre, examples, known.Of(centre)) with
        {
            Accuracy = evaluation?.Accuracy,
            Loss = evaluation?.MeasuredLoss,
            NamedMetrics = evaluation?.FurtherMetrics.ByLabel(),
            LossGain = worth?.LossGain,
            AccuracyGain = worth?.AccuracyGain,
        };
    }
}

/// <summary>Pools a model's scores from several sites. Thread-safe, and independent of the order of calls.</summary>
internal sealed class PooledScores
{
    private readonly Lock _gate = new();
    private readonly List<(long Examples, double Loss)> _losses = [];
    private ScoreCounts? _counts;

    /// <returns>The model's overall metrics at the site that was added.</returns>
    public ModelMetrics Add(ScoreCounts counts, Evaluation evaluation)
    {
        ModelMetrics own = ModelMetrics.Of(counts).Whole with { Loss = evaluation.Loss };
        lock (_gate)
        {
            _losses.Add((evaluation.Examples, evaluation.Loss));
            if (_counts is null)
            {
                _counts = counts;
            }
            else
            {
                _counts.Add(counts.Sums);
            }
        }

        return own;
    }

    /// <summary>Returns the pooled metrics, or null if no sites have been added.</summary>
    public ModelMetrics? Metrics(IReadOnlyList<string>? classNames) => _counts is null ? null : ModelMetrics.Of(_counts, classNames) with
    {
        // Sort first, so that the sum does not depend on the order of arrival.
        Loss = _losses.Order().Sum(centre => centre.Examples * centre.Loss) / _counts.Examples,
    };
}

/// <summary>Evaluates a run's final model on the pooled test examples.</summary>
internal static class FinalMetrics
{
    /// <summary>
    /// Returns the summary with the final metrics added; unchanged if there are no test examples or no global model.
    /// </summary>
    /// <param name="model">The run's final model; null skips the evaluation.</param>
    public static RunSummary AddTo(RunLog log, RunSummary summary, FederatedTask task, ModelVector? model)
    {
        if (model is not null && task.Processes is not null)
        {
            log.Noted?.Invoke($"training is complete; evaluating the model on the test examples and at {task.Centres} sites");
        }

        if (model is null || !task.Strategy.HasGlobalModel || task.Evaluator?.EvaluateAndScore(model.Memory) is not (var measured, { } counts))
        {
            return summary;
        }

        return summary.Measured(ModelMetrics.Of(counts, task.ClassNames) with { Loss = measured.Loss }, "test");
    }
}
