namespace FedActors.Analyses.Validation;

/// <summary>What a site needs to score its held-out rows of a trained model. Weights are float32 as bytes.</summary>
/// <param name="First">The model that training starts from.</param>
/// <param name="Folds">The model trained without each fold; null if that training has failed.</param>
internal sealed record FoldModels(byte[] First, IReadOnlyList<FoldModel?> Folds, TrainingAlone Alone)
{
    /// <summary>Serialises the model's tensors, excluding any extra state that a strategy shares with them.</summary>
    public static byte[] Pack(ModelVector model) =>
        MemoryMarshal.AsBytes(model.Values[..SharedLayout.ModelOf(model.Shape).Dimension]).ToArray();

    public static float[] Unpack(byte[] weights) => MemoryMarshal.Cast<byte, float>(weights).ToArray();
}

/// <param name="Rounds">The number of rounds that the model was trained for.</param>
internal sealed record FoldModel(byte[] Weights, int Rounds);

/// <summary>
/// How a site trains a model of its own for the comparison: the run's local training and schedule, as federated averaging with
/// one site, and without clipping or compression.
/// </summary>
internal sealed record TrainingAlone(ulong Seed, LocalTraining Local, LearningRateSchedule Schedule)
{
    public static TrainingAlone Of(RunOptions run) => new(run.Seed, Plain(run.Local), run.ServerSchedule);

    /// <exception cref="AnalysisException">Training has failed.</exception>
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
