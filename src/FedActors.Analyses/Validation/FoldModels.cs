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
/// The run's settings for a site's own model. <see cref="NetworkAlone"/> uses only the random seed and the class weights. Nodes
/// of earlier releases train with all of them.
/// </summary>
internal sealed record TrainingAlone(ulong Seed, LocalTraining Local, LearningRateSchedule Schedule)
{
    public static TrainingAlone Of(RunOptions run) => new(run.Seed, Plain(run.Local), run.ServerSchedule);

    private static LocalTraining Plain(LocalTraining local) => new()
    {
        Epochs = local.Epochs, BatchSize = local.BatchSize, LearningRate = local.LearningRate, Momentum = local.Momentum,
        WeightDecay = local.WeightDecay, Optimizer = local.Optimizer, AdamBeta1 = local.AdamBeta1, AdamBeta2 = local.AdamBeta2,
        AdamEpsilon = local.AdamEpsilon, StepsMax = local.StepsMax, ClassWeights = local.ClassWeights,
    };
}
