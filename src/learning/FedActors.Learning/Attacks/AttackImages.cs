namespace FedActors.Learning.Attacks;

/// <summary>
/// The images for an attack demonstration: the training set (members), non-members from the same distribution, and the
/// attacker's own images.
/// </summary>
/// <param name="Own">The attacker's images, for training a reference model.</param>
internal sealed record AttackImages(ExampleSet Members, ExampleSet Others, ExampleSet Own, string Source)
{
    /// <summary>
    /// The number of images in each of the three sets: few enough for a model to memorise, but enough to train with noise.
    /// </summary>
    public const int CountEach = 1000;

    /// <summary>The number of images in a small batch, or in a small cohort in which each site has one image.</summary>
    public const int Few = 6;

    /// <summary>The fraction of images that get a random label. A model can learn such labels only by memorising them.</summary>
    private const double LabelNoise = 0.2;

    /// <summary>Loads Fashion-MNIST or another set in the same format, and randomises a fifth of the labels.</summary>
    /// <returns>
    /// A function that returns the images for a random seed. Consecutive seeds give disjoint images until the data set is
    /// exhausted.
    /// </returns>
    public static Func<ulong, AttackImages> Load(string directory)
    {
        ExampleSet all = ImageSet.Load(directory).Train;
        if (all.Count < 3 * CountEach)
        {
            throw new MalformedInputException(directory,
                $"there are {all.Count} training images; the attacks need {3 * CountEach}. Specify another data set, or omit it "
                + "to use synthetic images.");
        }

        return seed => new AttackImages(Part(all, seed, 0), Part(all, seed, 1), Part(all, seed, 2), directory);
    }

    /// <summary>Generates synthetic images, a fifth of them with random labels.</summary>
    public static AttackImages Draw(ulong seed) => new(
        SyntheticImages.Draw(CountEach, (3 * seed) + 1, LabelNoise),
        SyntheticImages.Draw(CountEach, (3 * seed) + 2, LabelNoise),
        SyntheticImages.Draw(CountEach, (3 * seed) + 3, LabelNoise),
        "synthetic images");

    private static ExampleSet Part(ExampleSet all, ulong seed, int part)
    {
        int width = all.FeatureCount, sets = all.Count / (3 * CountEach), start = ((3 * (int)(seed % (ulong)sets)) + part) * CountEach;
        int[] labels = all.Labels.Slice(start, CountEach).ToArray();
        var random = new SeededRandom(seed, part, 0, RandomPurpose.DataGeneration);
        foreach (ref int label in labels.AsSpan())
        {
            label = random.NextBool(LabelNoise) ? random.NextInt(all.ClassCount) : label;
        }

        return ExampleSet.Classification(all.Features.Slice(start * width, CountEach * width).ToArray(), width, labels, all.ClassCount);
    }
}

/// <summary>
/// Generates 28 x 28 greyscale images for attacks when no data set is available. Each class has its own strokes, and each image
/// adds a random offset and extra strokes.
/// </summary>
internal static class SyntheticImages
{
    public const int Edge = 28;

    public const int Classes = 10;

    private const int ClassStrokes = 4, OwnStrokes = 3;

    /// <summary>Generates images with pixel values from 0 to 1.</summary>
    /// <param name="seed">The random seed of the images. The strokes that define each class are the same for all seeds.</param>
    /// <param name="labelNoise">
    /// The fraction of images, in [0, 1], that get a random label. A model can learn such labels only by memorising them.
    /// </param>
    public static ExampleSet Draw(int count, ulong seed, double labelNoise = 0)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(count);
        var random = new SeededRandom(seed, 0, 0, RandomPurpose.DataGeneration);
        var features = new float[count * Edge * Edge];
        var labels = new int[count];
        for (int i = 0; i < count; i++)
        {
            int shown = random.NextInt(Classes);
            labels[i] = random.NextBool(labelNoise) ? random.NextInt(Classes) : shown;
            Span<float> picture = features.AsSpan(i * Edge * Edge, Edge * Edge);
            double right = (random.NextDouble() * 6) - 3, down = (random.NextDouble() * 6) - 3;
            Strokes(picture, new SeededRandom(0, shown, 1, RandomPurpose.DataGeneration), ClassStrokes, right, down);
            Strokes(picture, random, OwnStrokes, 0, 0);
        }

        return ExampleSet.Classification(features, Edge * Edge, labels, Classes).WithPicture(new PictureShape(1, Edge, Edge));
    }

    private static void Strokes(Span<float> picture, SeededRandom random, int count, double right, double down)
    {
        for (int stroke = 0; stroke < count; stroke++)
        {
            double x = 4 + (20 * random.NextDouble()) + right, y = 4 + (20 * random.NextDouble()) + down, angle = Math.PI * random.NextDouble();
            (double along, double across) = (2 + (4 * random.NextDouble()), 0.8 + random.NextDouble());
            (double sine, double cosine) = Math.SinCos(angle);
            for (int pixel = 0; pixel < picture.Length; pixel++)
            {
                double dx = (pixel % Edge) - x, dy = (pixel / Edge) - y;
                double u = ((dx * cosine) + (dy * sine)) / along, v = ((dy * cosine) - (dx * sine)) / across;
                picture[pixel] = (float)Math.Min(1, picture[pixel] + Math.Exp(-0.5 * ((u * u) + (v * v))));
            }
        }
    }
}
