namespace FedActors.Data.Synthetic;

/// <summary>
/// Generates a small classification problem with one Gaussian blob per class. All sites share the blobs, and classes are
/// equally likely.
/// </summary>
internal static class BlobGenerator
{
    private const int CentreStream = 4, MiddleStream = 5;

    public static SiteSets Generate(BlobOptions options, ulong seed)
    {
        var middleRandom = new SeededRandom(seed, MiddleStream, 0, RandomPurpose.DataGeneration);
        double[] middles = [.. Enumerable.Range(0, options.Classes * options.Features).Select(_ => options.Separation * middleRandom.NextGaussian())];
        return SiteSets.Draw(options.Centres, seed, CentreStream, _ => options.TrainPerCentre, random =>
            (Draw(options, options.TrainPerCentre, middles, random), Draw(options, options.TestPerCentre, middles, random)));
    }

    private static ExampleSet Draw(BlobOptions options, int count, double[] middles, SeededRandom random)
    {
        var features = new float[(long)count * options.Features];
        var labels = new int[count];
        for (int i = 0; i < count; i++)
        {
            labels[i] = random.NextInt(options.Classes);
            for (int j = 0; j < options.Features; j++)
            {
                features[(i * options.Features) + j] = (float)(middles[(labels[i] * options.Features) + j] + random.NextGaussian());
            }
        }

        return ExampleSet.Classification(features, options.Features, labels, options.Classes);
    }
}

internal sealed record BlobOptions
{
    public int Centres { get; init; } = 10;

    public int Features { get; init; } = 2;

    public int Classes { get; init; } = 3;

    public int TrainPerCentre { get; init; } = 100;

    public int TestPerCentre { get; init; } = 20;

    public double Separation { get; init; } = 4;
}
