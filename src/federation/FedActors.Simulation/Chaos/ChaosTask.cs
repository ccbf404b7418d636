namespace FedActors.Simulation.Chaos;

/// <summary>The training task for chaos tests: a tiny model with randomly generated updates.</summary>
internal static class ChaosTask
{
    public const int ExamplesMax = 150, Dimension = 3;

    /// <param name="sizeOf">Draws the largest magnitude of an update; null for 1.</param>
    public static ClusterTask Create(
        int centres, Strategy strategy, int dimension = Dimension, Func<SeededRandom, double>? sizeOf = null) => new()
    {
        Centres = centres,
        ExamplesOf = ExamplesOf,
        TrainerOf = client => new Trainer(ExamplesOf(client), sizeOf),
        InitialModel = SharedLayout.Extended(new ModelVector(ModelShape.Flat(dimension)), strategy),
        Strategy = strategy,
        IsSynthetic = true,
    };

    private static long ExamplesOf(ClientId centre) => 50 + (centre.Value * 7 % (ExamplesMax - 50));

    /// <summary>Generates small pseudo-random updates, keyed by run, round and client.</summary>
    private sealed class Trainer(long examples, Func<SeededRandom, double>? sizeOf) : ITrainer
    {
        private const int StepsMax = 5;

        public long Examples => examples;

        public TrainingOutcome Train(TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation)
        {
            var random = new SeededRandom(task.RunSeed, task.Round.Value, task.Client.Value, RandomPurpose.SyntheticUpdate);
            double size = sizeOf?.Invoke(random) ?? 1;
            for (int i = 0; i < update.Length; i++)
            {
                update[i] = (float)(size * ((random.NextDouble() * 2) - 1));
            }

            return new TrainingOutcome.Trained(
                examples, 1 + (int)(examples % StepsMax), null, task.Local.EvaluateFirst ? new Evaluation(examples, 0.1 + random.NextDouble(), null) : null);
        }
    }
}
