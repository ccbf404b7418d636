namespace FedActors.Computations.Scoring;

/// <summary>Gives a site's part in how good a run's last model is, in the place of training.</summary>
/// <param name="scores">How the model does on the examples that the site keeps for testing.</param>
/// <param name="tellsStep">Whether the site says, without its name, how accurate the model is there, to a twentieth.</param>
internal sealed class ScoresTrainer(SiteScores scores, bool tellsStep) : ITrainer
{
    /// <summary>The kind of trainer that nodes name which can do this.</summary>
    public const string Kind = "scores";

    public long Examples => 1;

    public TrainingOutcome Train(TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation)
    {
        int length = ScoresRun.LengthFor(scores.Counts?.Classes ?? 0, scores.Counts?.Outputs ?? 0);
        if (update.Length != length)
        {
            return new TrainingOutcome.Failed($"{update.Length} sums are asked for; the model's answers here take {length}.");
        }

        update.Clear();
        if (scores.Counts is { } counts)
        {
            ScoreDigits.Write(counts, tellsStep, update);
        }

        // The server takes a step against what it is sent.
        System.Numerics.Tensors.TensorPrimitives.Negate(update, update);
        return new TrainingOutcome.Trained(Examples, Steps: 0, TrainLoss: null, GlobalModel: null) { Metrics = scores.Metrics };
    }
}
