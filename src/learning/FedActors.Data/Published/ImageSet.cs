using System.Numerics.Tensors;

namespace FedActors.Data.Published;

/// <summary>Labelled training and test images in the format of the MNIST family: ten classes and one channel.</summary>
internal sealed class ImageSet
{
    private const int Classes = 10;

    private ImageSet(ExampleSet train, ExampleSet test, int rows, int columns)
    {
        Train = train;
        Test = test;
        Rows = rows;
        Columns = columns;
    }

    /// <summary>The training examples, float32[n x (Rows x Columns)], in file order.</summary>
    public ExampleSet Train { get; }

    /// <summary>The test examples, float32[n x (Rows x Columns)], in file order.</summary>
    public ExampleSet Test { get; }

    public int Rows { get; }

    public int Columns { get; }

    /// <summary>The names of the ten Fashion-MNIST classes, indexed by label.</summary>
    public static IReadOnlyList<string> FashionNames { get; } =
        ["T-shirt/top", "Trouser", "Pullover", "Dress", "Coat", "Sandal", "Shirt", "Sneaker", "Bag", "Ankle boot"];

    /// <summary>
    /// Loads the four files of an MNIST-like set: <c>(train|t10k)-(images-idx3|labels-idx1)-ubyte</c>, each plain or .gz. Names
    /// may also use dots, underscores or capitals.
    /// </summary>
    /// <exception cref="MalformedInputException">A file is missing or damaged, or the files do not match each other.</exception>
    public static ImageSet Load(string directory, PixelScale scale = PixelScale.UnitInterval)
    {
        (IdxArray train, int[] trainLabels) = LoadPart(directory, "train");
        (IdxArray test, int[] testLabels) = LoadPart(directory, "t10k");
        (int rows, int columns) = (train.Dimensions[1], train.Dimensions[2]);
        if ((test.Dimensions[1], test.Dimensions[2]) != (rows, columns))
        {
            throw new MalformedInputException(directory,
                $"training images are {rows} x {columns} pixels, but test images are {test.Dimensions[1]} x "
                + $"{test.Dimensions[2]}. The files belong to different sets; download all four again.");
        }

        foreach (float[] pixels in (float[][])[train.Values, test.Values])
        {
            TensorPrimitives.Divide(pixels, byte.MaxValue, pixels);
        }

        Standardise(train.Values, test.Values, rows * columns, scale);
        var shape = new PictureShape(1, rows, columns);
        return new ImageSet(
            ExampleSet.Classification(train.Values, rows * columns, trainLabels, Classes).WithPicture(shape),
            ExampleSet.Classification(test.Values, rows * columns, testLabels, Classes).WithPicture(shape),
            rows,
            columns);
    }

    private static (IdxArray Images, int[] Labels) LoadPart(string directory, string part)
    {
        string imagePath = MnistFiles.Locate(directory, $"{part}-images-idx3-ubyte"), labelPath = MnistFiles.Locate(directory, $"{part}-labels-idx1-ubyte");
        IdxArray images = IdxReader.Read(imagePath), labels = IdxReader.Read(labelPath);
        if (images.Dimensions.Count != 3)
        {
            throw new MalformedInputException(imagePath, "the image array must have 3 dimensions (count, rows, columns); found "
                + $"{images.Dimensions.Count}.");
        }

        if (images.Values.AsSpan().IndexOfAnyExceptInRange(0, byte.MaxValue) is var odd and >= 0)
        {
            throw new MalformedInputException(imagePath, $"the value at index {odd} is {images.Values[odd]}; pixel values must "
                + "be 0 to 255.");
        }

        if (labels.Dimensions.Count != 1 || labels.Dimensions[0] != images.Dimensions[0])
        {
            throw new MalformedInputException(labelPath, $"found {InvariantText.Join(" x ", labels.Dimensions)} labels for the "
                + $"{images.Dimensions[0]} images in {Path.GetFileName(imagePath)}; expected one label per image.");
        }

        var classes = new int[labels.Values.Length];
        for (int i = 0; i < classes.Length; i++)
        {
            classes[i] = (int)labels.Values[i];
            if ((uint)classes[i] >= Classes || classes[i] != labels.Values[i])
            {
                throw new MalformedInputException(labelPath, $"label {i} (at offset {i + 8} if each label is one byte) is "
                    + $"{labels.Values[i]}; expected a whole number from 0 to {Classes - 1}.");
            }
        }

        return (images, classes);
    }

    private static void Standardise(float[] train, float[] test, int pixels, PixelScale scale)
    {
        if (scale == PixelScale.UnitInterval)
        {
            return;
        }

        // Compute one mean and standard deviation over all pixels, unless each pixel position is standardised separately.
        int columns = scale == PixelScale.StandardisedPerPixel ? pixels : 1;
        var statistics = new FeatureStatistics(columns);
        for (int start = 0; start < train.Length; start += columns) { statistics.Add(train.AsSpan(start, columns)); }
        statistics.Standardise(train);
        statistics.Standardise(test);
    }
}

/// <summary>How pixels are scaled when images are loaded. Statistics always come from the training images.</summary>
internal enum PixelScale
{
    /// <summary>Pixels are divided by 255, giving values in [0, 1].</summary>
    UnitInterval,

    /// <summary>Pixels are divided by 255, then standardised with the mean and standard deviation of all pixels.</summary>
    Standardised,

    /// <summary>
    /// Pixels are divided by 255, then standardised per pixel position. A constant pixel uses a standard deviation of 1.
    /// </summary>
    StandardisedPerPixel,
}
