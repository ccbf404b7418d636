namespace FedActors.Node.Training;

/// <summary>
/// Declines the task of a Flower or NVFlare client whose weight the site would send as 1. Only the site knows whether that
/// weight counts a few people, which must stay hidden, or batches, which must be kept.
/// </summary>
internal sealed class ExactWeightTrainer(ITrainer client, MetricsPolicy metrics) : ITrainer
{
    private const string Reason = "the reported weight is below node.policy.cell-min, so it cannot leave the site. If it counts "
        + "batches or steps, set trainer.weight-scale = 1000 at every site; a common factor does not change the weighted mean";

    public long Examples => client.Examples;

    public double LearningRateMax(LocalTraining local) => client.LearningRateMax(local);

    public TrainingOutcome Train(TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation)
    {
        TrainingOutcome outcome = client.Train(task, model, update, cancellation);

        // A site that withholds every count has chosen equal weights.
        bool losesWeight = outcome is TrainingOutcome.Trained { Examples: var weight }
            && metrics.Allows(SiteMetrics.Examples) && metrics.Release(weight) != weight;
        return losesWeight ? new TrainingOutcome.Failed(Reason) { Failure = NodeFailure.Trainer } : outcome;
    }
}
