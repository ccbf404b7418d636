namespace FedActors.Data.Synthetic;

/// <summary>
/// Generates Synthetic(alpha, beta): sites of very different sizes, each with its own linear classifier and feature
/// distribution.
/// </summary>
/// <remarks>
/// T. Li et al., "Federated optimization in heterogeneous networks" (FedProx), MLSys 2020, section 5.1 and appendix C.1. As in
/// the authors' published generator, alpha and beta are standard deviations (the paper says variances, which is the same for 0
/// and 1). Unlike that generator, this one is seeded and gives each site its own stream, so a site's data does not depend on
/// the number of sites.
/// </remarks>
internal static class SyntheticGenerator
{
    private const int CentreStream = 0, SharedStream = 1, ExamplesLeast = 50;
    private const double TrainShare = 0.9;

    /// <summary>Generates every site's examples, of which 90 per cent (rounded down) are for training.</summary>
    public static SiteSets Generate(SyntheticOptions options, ulong seed)
    {
        TrueModel shared = DrawModel(options, mean: 0, new SeededRandom(seed, SharedStream, 0, RandomPurpose.DataGeneration));
        return SiteSets.Draw(options.Centres, seed, CentreStream, random => CountTrained(DrawCount(options, random)), random =>
        {
            ExampleSet all = GenerateCentre(options, shared, random);
            int[] order = [.. Enumerable.Range(0, all.Count)];
            random.Shuffle<int>(order);
            int trained = CountTrained(all.Count);
            return (all.Subset(order.AsSpan(0, trained)), all.Subset(order.AsSpan(trained)));
        });
    }

    private static int DrawCount(SyntheticOptions options, SeededRandom random) =>
        Math.Min((int)random.NextLogNormal(4, 2) + ExamplesLeast, options.ExamplesMax ?? int.MaxValue);

    private static int CountTrained(int examples) => (int)(TrainShare * examples);

    private static ExampleSet GenerateCentre(SyntheticOptions options, TrueModel shared, SeededRandom random)
    {
        int count = DrawCount(options, random);
        double modelMean = options.Alpha * random.NextGaussian();
        double featureMean = options.Beta * random.NextGaussian();
        double[] centre = [.. Enumerable.Range(0, options.Features).Select(_ => options.Iid ? 0 : featureMean + random.NextGaussian())];
        TrueModel model = options.Iid ? shared : DrawModel(options, modelMean, random);
        double[] deviations = [.. Enumerable.Range(1, options.Features).Select(j => Math.Pow(j, -0.6))];
        var features = new float[(long)count * options.Features];
        var labels = new int[count];
        for (int i = 0; i < count; i++)
        {
            Span<float> x = features.AsSpan(i * options.Features, options.Features);
            for (int j = 0; j < x.Length; j++)
            {
                x[j] = (float)(centre[j] + (deviations[j] * random.NextGaussian()));
            }

            labels[i] = model.Classify(x);
        }

        return ExampleSet.Classification(features, options.Features, labels, options.Classes);
    }

    private static TrueModel DrawModel(SyntheticOptions options, double mean, SeededRandom random)
    {
        double[] Draw(int count) => [.. Enumerable.Range(0, count).Select(_ => mean + random.NextGaussian())];
        return new TrueModel(Draw(options.Features * options.Classes), Draw(options.Classes));
    }

    /// <summary>The linear classifier that labels a site's examples. The weights are float64[features x classes].</summary>
    private sealed record TrueModel(double[] Weights, double[] Bias)
    {
        /// <summary>Returns the class with the largest logit. Ties go to the first class.</summary>
        public int Classify(ReadOnlySpan<float> x)
        {
            double[] logits = [.. Bias];
            for (int j = 0; j < x.Length; j++)
            {
                for (int c = 0; c < logits.Length; c++)
                {
                    logits[c] += x[j] * Weights[(j * logits.Length) + c];
                }
            }

            return Array.IndexOf(logits, logits.Max());
        }
    }
}

/// <summary>The options of Synthetic(alpha, beta). The defaults are those of the paper.</summary>
internal sealed record SyntheticOptions
{
    public double Alpha { get; init; } = 1;

    public double Beta { get; init; } = 1;

    public bool Iid { get; init; }

    public int Centres { get; init; } = 30;

    public int Features { get; init; } = 60;

    public int Classes { get; init; } = 10;

    public int? ExamplesMax { get; init; }
}
