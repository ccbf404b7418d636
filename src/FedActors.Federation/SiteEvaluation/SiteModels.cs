namespace FedActors.Federation.SiteEvaluation;

/// <summary>
/// A run's models as one site sees them: makes its own one from the global one, where the strategy gives it one, keeps it as a file, and measures both on
/// the examples that the site keeps for testing. The site's own model is trained without noise, whatever the run promises: it does not leave.
/// </summary>
/// <param name="evaluator">Measures models on what it keeps for testing; null where it keeps nothing.</param>
/// <param name="directory">Where its own models lie, one file for each run; made when there is one.</param>
internal sealed class SiteModels(LocalCentre centre, IEvaluator? evaluator, string directory)
{
    // File systems take 255 bytes.
    private const int NameLengthMax = 200;

    public ModelCard Card { get; init; } = new();

    /// <summary>What files hold beside the vector; null for nothing.</summary>
    public ModelRest? Rest { get; init; }

    public bool HasWork(LocalTraining local) => evaluator is not null || StrategyOf(local).HasPersonalModels;

    /// <summary>Where the site's own model of that run is, once there is one.</summary>
    public string PathOf(string runId)
    {
        string name = Uri.EscapeDataString(runId), path = Path.Combine(directory, $"{name}.safetensors");
        return name.Length > NameLengthMax || (OperatingSystem.IsWindows() && FileNames.IsReservedByWindows(name)) || FileNames.IsTakenInOtherCase(path)
            ? Path.Combine(directory, $"{Sha256Digest.Of(Encoding.UTF8.GetBytes(runId))}.safetensors")
            : path;
    }

    /// <param name="task">How centres train; of its round nothing is used.</param>
    /// <returns>What was found; says nothing where the site keeps no examples for testing.</returns>
    public CentreReport Judge(string runId, RoundNumber round, Sha256Digest digest, ModelVector model, TrainingTask task, CancellationToken cancellation)
    {
        Strategy strategy = StrategyOf(task.Local);
        (Evaluation? global, ScoreCounts? scores) = strategy.HasGlobalModel && evaluator is not null ? evaluator.EvaluateAndScore(model.Memory) : default((Evaluation?, ScoreCounts?));
        Evaluation? personal = null;
        if (strategy.HasPersonalModels)
        {
            TrainingTask adapting = task with { Round = round.Next, Local = task.Local with { ExamplePrivacy = null } };
            float[] own = PersonalModels.Of(centre, strategy, adapting, model, cancellation);
            personal = evaluator?.Evaluate(own);
            Keep(runId, round, digest, strategy, SharedLayout.ModelOf(model.Shape), own);
        }

        GC.KeepAlive(model);
        return new CentreReport(round.Value, global?.Accuracy, Finite(global?.Loss), personal?.Accuracy, Finite(personal?.Loss))
        {
            Scores = scores is null ? null : PackedScores.Of(scores),
            Rows = (global ?? personal)?.Examples,
            Metrics = task.Local.WantsMetrics ? global?.Metrics.OrNull() : null,
        };
    }

    /// <summary>A model that has diverged has no loss to speak of.</summary>
    private static double? Finite(double? loss) => loss is { } value && double.IsFinite(value) ? value : null;

    private void Keep(string runId, RoundNumber round, Sha256Digest digest, Strategy strategy, ModelShape shape, float[] own)
    {
        var notes = new Dictionary<string, string>((Card with { RunId = runId, Round = round.Value }).ToNotes())
        {
            ["global_model"] = digest.ToString(),
            ["strategy"] = strategy.Name,
        };
        Directory.CreateDirectory(directory);
        TensorFile trained = TensorFile.Of(new ModelVector(shape, own.Length == shape.Dimension ? own : own[..shape.Dimension]));
        DurableFile.Replace(PathOf(runId), file => (Rest?.Join(trained, notes) ?? trained with { Notes = notes }).Write(file.Write));
    }

    private Strategy StrategyOf(LocalTraining local) => local.Strategy is { } terms ? centre.Strategies.Create(terms) : LocalRound.Plain;
}
