namespace FedActors.Analyses.Validation;

/// <summary>
/// The models that a site needs to score its held-out rows when a trained model is cross-validated. Weights are float32 values
/// encoded as bytes.
/// </summary>
/// <param name="First">The model that training starts from.</param>
/// <param name="Folds">For each fold, the model trained with that fold held out; null if its training failed.</param>
internal sealed record FoldModels(byte[] First, IReadOnlyList<FoldModel?> Folds, TrainingAlone Alone)
{
    /// <summary>Serialises the model's tensors, excluding any extra state that a strategy stores alongside them.</summary>
    public static byte[] Pack(ModelVector model) =>
        MemoryMarshal.AsBytes(model.Values[..SharedLayout.ModelOf(model.Shape).Dimension]).ToArray();

    public static float[] Unpack(byte[] weights) => MemoryMarshal.Cast<byte, float>(weights).ToArray();
}

/// <param name="Rounds">The number of rounds that the model was trained for.</param>
internal sealed record FoldModel(byte[] Weights, int Rounds);

/// <summary>
/// The settings with which a site trains a model on its own data, for comparison with the federated model. The site uses the
/// run's local training settings and learning-rate schedule, as in federated averaging with a single site and without clipping
/// or compression.
/// </summary>
internal sealed record TrainingAlone(ulong Seed, LocalTraining Local, LearningRateSchedule Schedule)
{
    public static TrainingAlone Of(RunOptions run) => new(run.Seed, Plain(run.Local), run.ServerSchedule);

    /// <exception cref="AnalysisException">Training failed.</exception>
    public float[] Train(ITrainer trainer, float[] model, int rounds, CancellationToken cancellation)
    {
        LocalTraining local = Plain(Local);
        local = local with { LearningRate = Math.Min(local.LearningRate, trainer.LearningRateMax(local)) };
        var update = new float[model.Length];
        for (int round = 1; round <= rounds; round++)
        {
            var task = new TrainingTask(Seed, new RoundNumber(round), new ClientId(0), local);
            if (trainer.Train(task, model, update, cancellation) is TrainingOutcome.Failed failed)
            {
                throw new AnalysisException(failed.Reason);
            }

            System.Numerics.Tensors.TensorPrimitives.MultiplyAdd(update, (float)Schedule.At(round), model, model);
        }

        return model;
    }

    private static LocalTraining Plain(LocalTraining local) => new()
    {
        Epochs = local.Epochs, BatchSize = local.BatchSize, LearningRate = local.LearningRate, Momentum = local.Momentum,
        WeightDecay = local.WeightDecay, Optimizer = local.Optimizer, AdamBeta1 = local.AdamBeta1, AdamBeta2 = local.AdamBeta2,
        AdamEpsilon = local.AdamEpsilon, StepsMax = local.StepsMax, ClassWeights = local.ClassWeights,
    };
}
