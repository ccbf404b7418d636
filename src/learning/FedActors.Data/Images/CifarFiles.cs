namespace FedActors.Data.Images;

/// <summary>
/// Reads the binary files of CIFAR-10 and CIFAR-100 (A. Krizhevsky, 2009). Each record has one class byte (CIFAR-100 has two,
/// the coarse class first), then 3,072 bytes for 32 x 32 pixels in red, green and blue.
/// </summary>
internal sealed class CifarFiles
{
    private static readonly PictureShape Shape = new(3, 32, 32);

    private readonly string _directory;
    private readonly string[] _train;
    private readonly string _test, _names;
    private readonly int _labels, _classes;

    private CifarFiles(string directory, string[] train, string test, string names, int labels, int classes) =>
        (_directory, _train, _test, _names, _labels, _classes) = (directory, train, test, names, labels, classes);

    /// <summary>
    /// Finds the files in a folder, or in the subfolder that the official archives create. Returns null if there are none.
    /// </summary>
    public static CifarFiles? Find(string directory)
    {
        foreach (string place in (string[])[directory, Path.Combine(directory, "cifar-10-batches-bin"), Path.Combine(directory, "cifar-100-binary")])
        {
            if (File.Exists(Path.Combine(place, "data_batch_1.bin")))
            {
                return new CifarFiles(place, [.. Directory.GetFiles(place, "data_batch_*.bin").Order(StringComparer.Ordinal)], "test_batch.bin", "batches.meta.txt", labels: 1, classes: 10);
            }

            if (File.Exists(Path.Combine(place, "train.bin")))
            {
                return new CifarFiles(place, [Path.Combine(place, "train.bin")], "test.bin", "fine_label_names.txt", labels: 2, classes: 100);
            }
        }

        return null;
    }

    /// <exception cref="MalformedInputException">The options request a different image size.</exception>
    public PictureShape ShapeFor(ImageOptions options) => options.Size is [int height, int width] && (height, width) != (Shape.Height, Shape.Width)
        ? throw new MalformedInputException(_directory,
            $"CIFAR images are {Shape.Height} x {Shape.Width} pixels, but data.pictures.size is [{height}, {width}]. Remove "
            + "that setting.")
        : options.Grey == true ? Shape with { Channels = 1 } : Shape;

    public string[] Names()
    {
        string file = Path.Combine(_directory, _names);
        string[] names = File.Exists(file) ? [.. File.ReadLines(file).Select(line => line.Trim()).Where(line => line.Length > 0)] : [.. Enumerable.Range(0, _classes).Select(number => $"{number}")];
        return names.Length == _classes ? names : throw new MalformedInputException(file,
            $"the file lists {names.Length} classes; expected {_classes}. Download the data set again.");
    }

    /// <exception cref="MalformedInputException">
    /// A file is damaged, or the options request a size or classes that the files do not have.
    /// </exception>
    public LabelledImages Read(ImageOptions options)
    {
        PictureShape shape = ShapeFor(options);
        string[] names = Names();
        string test = Path.Combine(_directory, _test);

        // Other sites may have classes that these files lack, so only one of the requested classes must be present.
        int[] wanted = [.. options.Classes.Select(name => Array.FindIndex(names, known => CategoryKey.Of(known) == CategoryKey.Of(name)))];
        if (wanted.Length > 0 && wanted.Max() < 0)
        {
            throw new MalformedInputException("data.pictures.classes", $"none of {ImageFolder.Some(options.Classes)} is a class "
                + $"in {_directory}; the available classes are {ImageFolder.Some(names)}.");
        }

        ExampleSet Chosen(ExampleSet all) => wanted.Length == 0 ? all : all.OfClasses(wanted);
        ExampleSet trained = Chosen(Load(_train, shape));
        ExampleSet? tested = File.Exists(test) ? Chosen(Load([test], shape)) : null;
        IReadOnlyList<string> kept = wanted.Length == 0 ? names : options.Classes;
        return new LabelledImages(trained, tested, kept,
            [$"{_directory}: {trained.Count} images{(tested is null ? "" : $" and {tested.Count} for testing")} of {shape} in "
                + $"{kept.Count} classes ({ImageFolder.Some(kept)})"]);
    }

    private ExampleSet Load(string[] files, PictureShape shape)
    {
        int record = _labels + Shape.Length, plane = Shape.Height * Shape.Width;
        bool isGrey = shape.Channels == 1;
        byte[][] contents = [.. files.Select(File.ReadAllBytes)];
        var pixels = new float[contents.Sum(bytes => bytes.Length / record) * shape.Length];
        var labels = new List<int>();
        foreach ((string file, byte[] bytes) in files.Zip(contents))
        {
            if (bytes.Length == 0 || bytes.Length % record != 0)
            {
                throw new MalformedInputException(file,
                    $"the file is {bytes.Length} bytes long; expected a multiple of {record}, the size of one image. Download "
                    + "the data set again.");
            }

            for (int start = 0; start < bytes.Length; start += record)
            {
                int label = bytes[start + _labels - 1];
                if (label >= _classes)
                {
                    throw new MalformedInputException(file,
                        $"the image at offset {start} has class {label}; classes are 0 to {_classes - 1}. Download the data set "
                        + "again.");
                }

                ReadOnlySpan<byte> picture = bytes.AsSpan(start + _labels, Shape.Length);
                Span<float> into = pixels.AsSpan(labels.Count * shape.Length, shape.Length);
                for (int i = 0; i < into.Length; i++)
                {
                    into[i] = (isGrey ? (0.299f * picture[i]) + (0.587f * picture[i + plane]) + (0.114f * picture[i + (2 * plane)]) : picture[i]) / 255;
                }

                labels.Add(label);
            }
        }

        return ExampleSet.Classification(pixels, shape.Length, [.. labels], _classes).WithPicture(shape);
    }
}
