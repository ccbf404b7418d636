using FedActors.Core.Randomness;
using FedActors.Data.Examples;
using FedActors.Data.Published;
using FedActors.Learning.Datasets;

namespace FedActors.Bench.Churn;

internal enum SiteDifference
{
    Alike,

    /// <summary>Each site has one class of its own, and shares three with one other site.</summary>
    Skewed,

    /// <summary>Each site's camera adds its own fixed pattern to the pixels.</summary>
    Shifted,
}

/// <summary>Divides Fashion-MNIST images, scaled to 7 x 7 pixels, among four sites.</summary>
internal sealed class ChurnSites(string folder)
{
    public const int Count = 4;

    private const int Side = 7, Block = 4, Pixels = Side * Side, Classes = 10, TrainRows = 2000, FreshRows = 5000;
    private const double PatternDeviation = 0.7;

    private readonly float[] _images = Shrink(IdxReader.Read(Directory.GetFiles(folder, "t10k-images*")[0]).Values);
    private readonly float[] _labels = IdxReader.Read(Directory.GetFiles(folder, "t10k-labels*")[0]).Values;

    public SiteSets Divide(SiteDifference difference, int seed)
    {
        var random = new SeededRandom((ulong)seed, 0, 0, RandomPurpose.DataGeneration);
        int[] rows = [.. Enumerable.Range(0, _labels.Length)], ranks = [.. Enumerable.Range(0, Classes)];
        random.Shuffle(rows.AsSpan());
        random.Shuffle(ranks.AsSpan());
        double deviation = difference == SiteDifference.Shifted ? PatternDeviation : 0;
        float[] patterns = [.. Enumerable.Range(0, Count * Pixels).Select(_ => (float)(deviation * random.NextGaussian()))];

        int FindSite(int row) => ranks[(int)_labels[row]] switch
        {
            _ when difference != SiteDifference.Skewed => row % Count,
            < Count and var own => own,
            var shared => (shared % 2) + (2 * (row % 2)),
        };
        IEnumerable<float> ReadImage(int row) => Enumerable.Range(0, Pixels)
            .Select(pixel => _images[(row * Pixels) + pixel] + patterns[(FindSite(row) * Pixels) + pixel]);
        ExampleSet[] Split(int[] chosen) =>
        [
            .. chosen.GroupBy(FindSite).OrderBy(site => site.Key).Select(site => ExampleSet.Classification(
                [.. site.SelectMany(ReadImage)], Pixels, [.. site.Select(row => (int)_labels[row])], Classes)),
        ];
        return new SiteSets(Split(rows[..TrainRows]), Split(rows[^FreshRows..]));
    }

    /// <summary>Averages blocks of pixels, and standardises them roughly, as a table's columns would be.</summary>
    private static float[] Shrink(float[] images)
    {
        const int Width = Side * Block;
        const float Deviation = 60;
        var small = new float[images.Length / (Block * Block)];
        for (int i = 0; i < images.Length; i++)
        {
            small[(i / (Width * Block) * Side) + (i % Width / Block)] += images[i] / (Block * Block * Deviation);
        }

        float[][] rows = [.. small.Chunk(Pixels)];
        float[] means = [.. Enumerable.Range(0, Pixels).Select(pixel => rows.Average(row => row[pixel]))];
        return [.. small.Select((value, i) => value - means[i % Pixels])];
    }
}
