namespace FedActors.Federation.SiteEvaluation;

/// <summary>Measures a model centre by centre, where the centres' data are at hand, and sets it beside how often each took part.</summary>
internal static class CentreSurvey
{
    /// <summary>
    /// Takes it. Every centre is measured on the examples that it keeps for testing, or, where one keeps none, all on those they train on: one
    /// forward pass over them.
    /// </summary>
    /// <param name="model">The last model; null measures nothing.</param>
    /// <param name="contributions">What each was worth; null where that was not asked for.</param>
    /// <param name="threads">How many centres are measured at once; changes no result.</param>
    /// <param name="personal">Makes the centres' own models, where the strategy gives them some; null measures the global one only.</param>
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

/// <summary>Adds up what a model answers at several centres; from several threads at a time, in any order.</summary>
internal sealed class PooledScores
{
    private readonly Lock _gate = new();
    private readonly List<(long Examples, double Loss)> _losses = [];
    private ScoreCounts? _counts;

    /// <returns>What they say of the model there, as a whole.</returns>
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

    /// <summary>What all of them say; null where there were none.</summary>
    public ModelMetrics? Metrics(IReadOnlyList<string>? classNames) => _counts is null ? null : ModelMetrics.Of(_counts, classNames) with
    {
        // Sorted, so that the sum does not depend on who came first.
        Loss = _losses.Order().Sum(centre => centre.Examples * centre.Loss) / _counts.Examples,
    };
}

/// <summary>How good the model is that a run leaves, on the pooled test examples.</summary>
internal static class FinalMetrics
{
    /// <summary>The summary with what is found; unchanged where there are no test examples, or no global model.</summary>
    /// <param name="model">The model that the run leaves; null measures nothing.</param>
    public static RunSummary AddTo(RunLog log, RunSummary summary, FederatedTask task, ModelVector? model)
    {
        if (model is not null && task.Processes is not null)
        {
            log.Noted?.Invoke($"the rounds are done; the model is measured on the test examples and at {task.Centres} centres");
        }

        if (model is null || !task.Strategy.HasGlobalModel || task.Evaluator?.EvaluateAndScore(model.Memory) is not (var measured, { } counts))
        {
            return summary;
        }

        return summary.Measured(ModelMetrics.Of(counts, task.ClassNames) with { Loss = measured.Loss }, "test");
    }
}
