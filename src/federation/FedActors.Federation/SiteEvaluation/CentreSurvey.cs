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

        bool isKept = HasTestsEverywhere(task);
        Evaluation?[] measured = new Evaluation?[task.Centres], adapted = new Evaluation?[task.Centres];
        var scored = new ModelMetrics?[task.Centres];
        var all = new ReportPool();
        if (model is not null)
        {
            new PoolRangeRunner(threads).Run(measured.Length, centre =>
            {
                var client = new ClientId(centre);
                IEvaluator? evaluator = isKept ? task.EvaluatorOf(client) : task.FitOf(client);
                PersonalModel? own = evaluator is null ? null : personal?.FindScored(task, client, model);
                var scores = ModelScores.Of(task.Strategy, evaluator, model, own);
                (measured[centre], adapted[centre]) = (scores.Global, scores.Personal);
                if (scores.Counts is { } counts)
                {
                    scored[centre] = scores.Metrics()!.Whole;
                    lock (all)
                    {
                        all.Add(counts);
                    }
                }
            });
        }

        CentreRow[] rows = [.. measured.Select((evaluation, centre) => Row(task, known, contributions, centre, evaluation) with
        {
            NamedMetrics = (evaluation ?? adapted[centre])?.FurtherMetrics.ByLabel(),
            Metrics = scored[centre],
            PersonalAccuracy = adapted[centre]?.Accuracy,
            PersonalLoss = adapted[centre]?.MeasuredLoss,
        })];
        double loss = measured.Zip(adapted, (global, own) => global ?? own).Where((_, centre) => scored[centre] is not null)
            .Select(site => (site!.Examples, site.Loss)).Order().Sum(site => site.Examples * site.Loss);
        return summary.With(rows, isKept ? "test" : "train") with
        {
            Metrics = all.Metrics(task.ClassNames) is { } pooled ? pooled with { Loss = loss / pooled.Examples } : null,
            Summary = isKept && all.Counts is { } sum
                ? ModelSummaries.Of(sum, cellMin: 1, task.ClassNames)
                    .Covering(scored.Count(site => site is not null), task.Centres, "The evaluation failed at the other sites")
                : null,
        };
    }

    /// <summary>Returns what each site's node would find on its test rows, before any of it is withheld.</summary>
    /// <param name="round">The round that produced the model.</param>
    public static CentreReport?[] Evaluate(
        FederatedTask task, RunOptions run, ModelVector model, int round, int threads, PersonalModels? personal)
    {
        var reports = new CentreReport?[task.Centres];
        new PoolRangeRunner(threads).Run(reports.Length, centre =>
        {
            var client = new ClientId(centre);
            if (task.EvaluatorOf(client) is { } evaluator)
            {
                PersonalModel? own = personal?.FindScored(task, client, model);
                reports[centre] = ModelScores.Of(task.Strategy, evaluator, model, own).ToReport(round, run.Local.WantsMetrics);
            }
        });
        return reports;
    }

    /// <summary>Pools the test scores of the sites' own models; null unless every site has test examples.</summary>
    public static ModelScores? PoolPersonal(FederatedTask task, ModelVector model, int threads, PersonalModels personal)
    {
        if (task.Centres > CentresSummary.RowsMax || !HasTestsEverywhere(task))
        {
            return null;
        }

        var sites = new ModelScores[task.Centres];
        new PoolRangeRunner(threads).Run(sites.Length, centre =>
        {
            var client = new ClientId(centre);
            PersonalModel? own = personal.FindScored(task, client, model);
            sites[centre] = ModelScores.Of(task.Strategy, task.EvaluatorOf(client), model, own);
        });
        return ModelScores.Pool(sites);
    }

    private static bool HasTestsEverywhere(FederatedTask task) =>
        Enumerable.Range(0, task.Centres).All(centre => task.EvaluatorOf(new ClientId(centre)) is not null);

    private static CentreRow Row(FederatedTask task, ParticipationBook known, ContributionMeter? contributions, int centre, Evaluation? evaluation)
    {
        SiteGain? worth = contributions?.Of(centre);
        long examples = task.Processes?.ExamplesMax is not null && known.Of(centre).Examples > 0 ? known.Of(centre).Examples
            : task.ExpectedExamplesOf(new ClientId(centre));
        return CentreRow.Of(centre, examples, known.Of(centre)) with
        {
            Accuracy = evaluation?.Accuracy,
            Loss = evaluation?.MeasuredLoss,
            LossGain = worth?.LossGain,
            AccuracyGain = worth?.AccuracyGain,
        };
    }
}
