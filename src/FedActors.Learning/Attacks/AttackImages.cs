namespace FedActors.Learning.Attacks;

/// <summary>The pictures that demonstrations attack: members, others of the same kind, and what an attacker has of his own.</summary>
/// <param name="Own">The attacker's, for a reference model.</param>
internal sealed record AttackImages(ExampleSet Members, ExampleSet Others, ExampleSet Own, string Source)
{
    /// <summary>Pictures of each part: few enough for a model to learn them by heart, and enough to train one with noise.</summary>
    public const int CountEach = 1000;

    /// <summary>Pictures of a small batch, or of a small cohort with one each.</summary>
    public const int Few = 6;

    /// <summary>The share of pictures that bear an arbitrary label, so that they can only be learnt by heart.</summary>
    private const double LabelNoise = 0.2;

    /// <summary>Takes Fashion-MNIST, or another set of such files; a fifth of the labels are made arbitrary.</summary>
    /// <returns>The same pictures for the same seed; those of seeds that follow each other have none in common, as long as there are more.</returns>
    public static Func<ulong, AttackImages> Load(string directory)
    {
        ExampleSet all = ImageSet.Load(directory).Train;
        if (all.Count < 3 * CountEach)
        {
            throw new MalformedInputException(directory, $"there are {all.Count} pictures to train on; attacks need {3 * CountEach}. Name another data set, or none to have pictures drawn.");
        }

        return seed => new AttackImages(Part(all, seed, 0), Part(all, seed, 1), Part(all, seed, 2), directory);
    }

    /// <summary>Draws pictures; a fifth of the labels are arbitrary.</summary>
    public static AttackImages Draw(ulong seed) => new(
        SyntheticImages.Draw(CountEach, (3 * seed) + 1, LabelNoise),
        SyntheticImages.Draw(CountEach, (3 * seed) + 2, LabelNoise),
        SyntheticImages.Draw(CountEach, (3 * seed) + 3, LabelNoise),
        "drawn pictures");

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

/// <summary>Grey pictures of 28 x 28 pixels, drawn from a seed, for attacks where no data set is at hand: each class has strokes of its own, each picture its own place and more strokes.</summary>
internal static class SyntheticImages
{
    public const int Edge = 28;

    public const int Classes = 10;

    private const int ClassStrokes = 4, OwnStrokes = 3;

    /// <summary>Draws pictures with pixels from 0 to 1.</summary>
    /// <param name="seed">The same pictures for the same seed; classes look alike for all seeds.</param>
    /// <param name="labelNoise">The share of pictures that bear any label, so that only memory can learn them; in [0, 1].</param>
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
