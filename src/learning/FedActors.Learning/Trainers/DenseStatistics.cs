namespace FedActors.Learning.Trainers;

/// <summary>Measures the statistics of batch normalisation of a dense model.</summary>
internal static class DenseStatistics
{
    /// <summary>Takes one step on all of the trainer's examples, which moves the statistics from zero by a known share.</summary>
    /// <returns>The model with those statistics; null if they cannot be measured.</returns>
    public static float[]? Measure(ITrainer trainer, ModelShape shape, float[] model)
    {
        if (trainer.Examples < RunningStatistics.RowsMin)
        {
            return null;
        }

        float[] start = [.. model], change = new float[model.Length];
        RunningStatistics.Clear(shape, start);
        var step = new TrainingTask(RunSeed: 0, new RoundNumber(1), default, new LocalTraining { Epochs = 1, BatchSize = 0 });
        if (trainer.Train(step, start, change, CancellationToken.None) is not TrainingOutcome.Trained)
        {
            return null;
        }

        float[] moved = RunningStatistics.Read(shape, change);
        return RunningStatistics.Replace(shape, model, Array.ConvertAll(moved, value => value / NormalisationPass.Momentum));
    }
}
