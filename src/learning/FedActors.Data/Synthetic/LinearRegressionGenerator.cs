namespace FedActors.Data.Synthetic;

/// <summary>Generates a linear regression problem. All sites share one true model, and each has its own examples.</summary>
internal static class LinearRegressionGenerator
{
    private const int CentreStream = 2, TruthStream = 3;

    /// <summary>Returns the true weights followed by the bias: float32[Features + 1], uniform in [-1, 1).</summary>
    public static float[] Truth(LinearRegressionOptions options, ulong seed)
    {
        var random = new SeededRandom(seed, TruthStream, 0, RandomPurpose.DataGeneration);
        return [.. Enumerable.Range(0, options.Features + 1).Select(_ => (float)Uniform(random))];
    }

    public static SiteSets Generate(LinearRegressionOptions options, ulong seed)
    {
        float[] truth = Truth(options, seed);
        return SiteSets.Draw(options.Centres, seed, CentreStream, _ => options.TrainPerCentre, random =>
            (Draw(options, options.TrainPerCentre, truth, random), Draw(options, options.TestPerCentre, truth, random)));
    }

    private static ExampleSet Draw(LinearRegressionOptions options, int count, float[] truth, SeededRandom random)
    {
        var features = new float[(long)count * options.Features];
        var targets = new float[count];
        for (int i = 0; i < count; i++)
        {
            Span<float> x = features.AsSpan(i * options.Features, options.Features);
            double target = truth[^1];
            for (int j = 0; j < x.Length; j++)
            {
                x[j] = (float)(options.NormalFeatures ? random.NextGaussian() : Uniform(random));
                target += (double)x[j] * truth[j];
            }

            targets[i] = (float)(target + (options.NoiseDeviation * random.NextGaussian()));
        }

        return ExampleSet.Regression(features, options.Features, targets, targetCount: 1);
    }

    private static double Uniform(SeededRandom random) => (2 * random.NextDouble()) - 1;
}

/// <summary>The options of the linear regression problem.</summary>
internal sealed record LinearRegressionOptions
{
    public int Centres { get; init; } = 2;

    public int Features { get; init; } = 10;

    public int TrainPerCentre { get; init; } = 500;

    public int TestPerCentre { get; init; } = 100;

    /// <summary>Whether features are drawn from a standard normal distribution. If false, they are uniform in [-1, 1).</summary>
    public bool NormalFeatures { get; init; } = true;

    public double NoiseDeviation { get; init; } = 0.1;
}
