namespace FedActors.Federation.Tasks;

/// <summary>
/// Simulated sites that generate random updates. No per-site state is kept, so a run can have millions of them.
/// </summary>
internal sealed class SyntheticSites(Func<ClientId, long> examplesOf) : ISiteTrainers
{
    /// <summary>Creates sites that claim to have the numbers of examples that <c>data.none</c> gives.</summary>
    public static SyntheticSites Pretend(FederationOptions options)
    {
        ExampleCountOptions none = options.Data.None;
        long most = options.Run.ExamplesMax;
        long Draw(int site) => (long)Math.Min(most, SeededRandom.ParetoOf(
            SeededRandom.FirstDouble(options.Seed, 0, site, RandomPurpose.DataGeneration), none.Examples, 1 / none.Spread));
        return new(client => Math.Min(most, client.Value switch
        {
            var site when site < none.Sizes.Count => none.Sizes[site],
            _ when none.Spread == 0 => none.Examples,
            var site => Draw(site),
        }));
    }

    public long ExamplesOf(ClientId client) => examplesOf(client);

    public IReadOnlyList<long>? ExamplesPerClassOf(ClientId client) => null;

    public ITrainer TrainerOf(ClientId client) => new SyntheticTrainer(examplesOf(client));

    public IEvaluator? EvaluatorOf(ClientId client) => null;

    public IEvaluator? FitOf(ClientId client) => null;

    public ITrainer MisledTrainerOf(ClientId client) => TrainerOf(client);
}

/// <summary>
/// Generates a random update instead of training. Values are uniform in [-0.01, 0.01), from a random stream keyed by (random
/// seed, round, client, SyntheticUpdate). Used by runs that test rounds, faults, memory use or scale instead of learning.
/// </summary>
/// <param name="examples">The site's real or simulated number of examples; at least 1.</param>
internal sealed class SyntheticTrainer(long examples) : ITrainer
{
    private const float Magnitude = 0.01f;
    private const int Stretch = 1 << 16;

    public long Examples => examples;

    public TrainingOutcome Train(TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation)
    {
        if (update.Length != model.Length)
        {
            throw new ArgumentException($"The model has {model.Length} parameters; the update buffer has length "
                + $"{update.Length}.", nameof(update));
        }

        var random = new SeededRandom(task.RunSeed, task.Round.Value, task.Client.Value, RandomPurpose.SyntheticUpdate);
        for (int i = 0; i < update.Length; i++)
        {
            if (i % Stretch == 0)
            {
                cancellation.ThrowIfCancellationRequested();
            }

            // Use only the upper 24 random bits, because a float32 has 24 bits of precision.
            update[i] = (((random.NextUInt32() >> 8) * (2f / (1 << 24))) - 1) * Magnitude;
        }

        return new TrainingOutcome.Trained(examples, task.IsCutShort ? task.Local.StepsMax : 0, null, null);
    }
}
