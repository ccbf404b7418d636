namespace FedActors.Federation.SiteEvaluation;

/// <summary>
/// Evaluates a run's models at one site. If the strategy has personal models, the site's personal model is derived from the
/// global model and saved to a file. Both models are evaluated on the site's held-out examples.
/// </summary>
/// <param name="evaluator">Evaluates models on the site's held-out examples; null if the site has no held-out examples.</param>
/// <param name="directory">The directory for personal models, one file per run. It is created on first use.</param>
internal sealed class SiteModels(LocalCentre centre, IEvaluator? evaluator, string directory)
{
    // File systems limit names to 255 bytes.
    private const int NameLengthMax = 200;

    public ModelCard Card { get; init; } = new();

    /// <summary>
    /// The additional tensors that are written to model files along with the trained parameters; null if there are none.
    /// </summary>
    public ModelRest? Rest { get; init; }

    public bool HasWork(LocalTraining local) => evaluator is not null || StrategyOf(local).HasPersonalModels;

    /// <summary>Returns the path of the site's personal model for the given run. The file may not exist yet.</summary>
    public string PathOf(string runId)
    {
        string name = Uri.EscapeDataString(runId), path = Path.Combine(directory, $"{name}.safetensors");
        return name.Length > NameLengthMax || (OperatingSystem.IsWindows() && FileNames.IsReservedByWindows(name)) || FileNames.IsTakenInOtherCase(path)
            ? Path.Combine(directory, $"{Sha256Digest.Of(Encoding.UTF8.GetBytes(runId))}.safetensors")
            : path;
    }

    /// <param name="task">The training settings. The task's round is ignored.</param>
    /// <returns>The evaluation report; empty if the site has no held-out examples.</returns>
    public CentreReport Judge(string runId, RoundNumber round, Sha256Digest digest, ModelVector model, TrainingTask task, CancellationToken cancellation)
    {
        Strategy strategy = StrategyOf(task.Local);
        float[]? own = strategy.HasPersonalModels
            ? PersonalModels.Of(centre, strategy, task with { Round = round.Next }, model, cancellation) : null;
        var scores = ModelScores.Of(strategy, evaluator, model, own);
        if (own is not null)
        {
            Keep(runId, round, digest, strategy, SharedLayout.ModelOf(model.Shape), own);
        }

        return scores.ToReport(round.Value, task.Local.WantsMetrics);
    }

    private void Keep(string runId, RoundNumber round, Sha256Digest digest, Strategy strategy, ModelShape shape, float[] own)
    {
        // A site adapts its own model without noise.
        var notes = new Dictionary<string, string>((Card with { RunId = runId, Round = round.Value, Privacy = null }).ToNotes())
        {
            ["global_model"] = digest.ToString(),
            ["strategy"] = strategy.Name,
        };
        Directory.CreateDirectory(directory);
        TensorFile trained = TensorFile.Of(new ModelVector(shape, own.Length == shape.Dimension ? own : own[..shape.Dimension]));
        DurableFile.Replace(PathOf(runId), file => (Rest?.Join(trained, notes) ?? trained with { Notes = notes }).Write(file.Write));
    }

    public Strategy StrategyOf(LocalTraining local) => local.Strategy is { } terms ? centre.Strategies.Create(terms)
        : LocalRound.Plain;
}
