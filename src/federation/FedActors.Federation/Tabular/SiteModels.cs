namespace FedActors.Federation.Tabular;

/// <summary>
/// Evaluates a run's models at one site, on its held-out examples. If the site has a personal model, that is derived from the
/// global model and saved to a file.
/// </summary>
/// <param name="evaluator">Evaluates models on the site's held-out examples; null if the site has no held-out examples.</param>
/// <param name="state">The node's state directory.</param>
internal sealed class SiteModels(LocalCentre centre, IEvaluator? evaluator, string state)
{
    public ModelCard Card { get; init; } = new();

    /// <summary>
    /// The additional tensors that are written to model files along with the trained parameters; null if there are none.
    /// </summary>
    public ModelRest? Rest { get; init; }

    /// <summary>Null unless the model has batch normalisation, whose statistics the site can measure.</summary>
    public ISiteStatistics? Statistics { get; init; }

    public bool HasWork(LocalTraining local) =>
        evaluator is not null || StrategyOf(local).HasPersonalModels || (Statistics is not null && local.Automatic is not null);

    /// <summary>Returns the path of the site's personal model for the given run. The file may not exist yet.</summary>
    public string PathOf(string runId) => PersonalFiles.Locate(state, runId);

    /// <param name="task">The training settings. The task's round is ignored.</param>
    /// <param name="needsStatistics">See <see cref="ISiteStatistics.Adapt"/>.</param>
    /// <returns>The evaluation report; empty if the site has no held-out examples.</returns>
    public CentreReport Judge(
        string runId, RoundNumber round, Sha256Digest digest, ModelVector model, TrainingTask task, bool? needsStatistics,
        CancellationToken cancellation)
    {
        Strategy strategy = StrategyOf(task.Local);
        PersonalModel? own = PersonalModel.Build(
            centre, Statistics, strategy, task with { Round = round.Next }, model, needsStatistics, cancellation);
        var scores = ModelScores.Of(strategy, evaluator, model, own);
        string path = PathOf(runId);
        if (own?.Assemble(Card with { RunId = runId, Round = round.Value }, Rest, model.Shape, digest, strategy) is { } file)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            DurableFile.Replace(path, stream => file.Write(stream.Write));
        }
        else if (Statistics is not null && File.Exists(path))
        {
            // An earlier model of this run needed the site's own statistics.
            File.Delete(path);
        }

        return scores.ToReport(round.Value, task.Local.WantsMetrics);
    }

    public Strategy StrategyOf(LocalTraining local) => local.Strategy is { } terms ? centre.Strategies.Create(terms)
        : LocalRound.Plain;
}
