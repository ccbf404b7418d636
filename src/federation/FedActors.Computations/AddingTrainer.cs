namespace FedActors.Computations;

/// <summary>
/// Answers the rounds of an <see cref="AddingRun"/>. Column statistics and test scores are sent as float32 updates, because
/// nodes of every release support that format. To add a new kind of sum over sites, implement
/// <see cref="IComputation{TState, TQuery}"/> instead of using this class.
/// </summary>
/// <param name="length">The number of float32 values that the site contributes in each round.</param>
internal sealed class AddingTrainer(int length, int rounds, long examples, AddingTrainer.Answer answer) : ITrainer
{
    /// <summary>Writes the site's contribution to a round. Rounds are numbered from 1.</summary>
    /// <param name="totals">The total of the sites' contributions in all earlier rounds.</param>
    public delegate void Answer(int round, ReadOnlySpan<float> totals, Span<float> part);

    public long Examples => examples;

    /// <summary>A training script's metrics, which are masked together with the answer; null if there are none.</summary>
    public IReadOnlyList<NamedMetric>? Metrics { get; init; }

    public ModelShape Shape => ModelShape.Flat(length);

    private int Rounds => rounds;

    /// <summary>Returns the totals of the last round, for sites in this process. They are added in the given order.</summary>
    public static float[] AddUp(IReadOnlyList<AddingTrainer> sites)
    {
        float[] totals = new float[sites[0].Shape.Dimension], part = new float[totals.Length];
        for (int round = 1; round <= sites[0].Rounds; round++)
        {
            float[] before = [.. totals];
            foreach (AddingTrainer site in sites)
            {
                site.Fill(round, before, part);
                System.Numerics.Tensors.TensorPrimitives.Add(totals, part, totals);
            }
        }

        return totals;
    }

    public TrainingOutcome Train(TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation)
    {
        if (update.Length != length || task.Round.Value > rounds)
        {
            return new TrainingOutcome.Failed(
                $"Round {task.Round} requests {update.Length} sums, but this site expects {rounds} round(s) of {length} sums "
                + "each.");
        }

        Fill(task.Round.Value, model, update);

        // Negate the answer, because the aggregator subtracts it as a gradient.
        System.Numerics.Tensors.TensorPrimitives.Negate(update, update);
        return new TrainingOutcome.Trained(Math.Max(1, examples), Steps: 0, TrainLoss: null, GlobalModel: null) { Metrics = Metrics };
    }

    private void Fill(int round, ReadOnlySpan<float> totals, Span<float> part)
    {
        part.Clear();
        answer(round, totals, part);
    }
}
