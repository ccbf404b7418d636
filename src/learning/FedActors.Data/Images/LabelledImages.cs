namespace FedActors.Data.Images;

/// <summary>Images in memory, with their classes.</summary>
/// <param name="Test">The test images; null if the data has no separate test set.</param>
/// <param name="Classes">The name of each class.</param>
/// <param name="Notes">Notes about what was read, without final full stops.</param>
internal sealed record LabelledImages(ExampleSet Train, ExampleSet? Test, IReadOnlyList<string> Classes, IReadOnlyList<string> Notes)
{
    /// <summary>The name of the label in an image schema.</summary>
    public const string Label = "class";

    private const int BlockFiles = 64, BrokenNamed = 20;

    /// <summary>The schema that all sites use to read their images, for both training and prediction.</summary>
    public Schema Schema => SchemaOf(Train.Picture!, Classes);

    /// <summary>Creates the schema for an image shape and classes.</summary>
    public static Schema SchemaOf(PictureShape shape, IReadOnlyList<string> classes) => new() { Columns = [], Picture = shape, Label = new SchemaLabel(Label) { Classes = classes } };

    /// <summary>Returns the schema of a site's images without decoding all of them.</summary>
    public static Schema Look(string directory, ImageOptions options)
    {
        if (CifarFiles.Find(directory) is { } cifar)
        {
            return SchemaOf(cifar.ShapeFor(options), options.Classes.Count > 0 ? options.Classes : cifar.Names());
        }

        ImageFolder folder = ImageFolder.Open(directory, options);
        return SchemaOf(folder.Shape, folder.Classes);
    }

    /// <summary>
    /// Returns the number of images in each class that <see cref="Look"/> finds, or null if the classes come from settings or a
    /// public data set.
    /// </summary>
    public static IReadOnlyList<long>? CountByClass(string directory, ImageOptions options)
    {
        if (options.Classes.Count > 0 || CifarFiles.Find(directory) is not null)
        {
            return null;
        }

        ImageFolder folder = ImageFolder.Open(directory, options);
        ILookup<int, string> files = folder.Train.Concat(folder.Test).ToLookup(file => file.Class, file => file.Path);
        return [.. folder.Classes.Select((_, i) => files[i].LongCount())];
    }

    /// <summary>Reads class folders or CIFAR files.</summary>
    /// <param name="threadsMax">The maximum number of threads. It does not affect the result.</param>
    /// <exception cref="MalformedInputException">There are no images, or they do not fit in memory.</exception>
    public static LabelledImages Read(string directory, ImageOptions options, int threadsMax)
    {
        if (CifarFiles.Find(directory) is { } cifar)
        {
            return cifar.Read(options);
        }

        ImageFolder folder = ImageFolder.Open(directory, options);
        var broken = new ConcurrentDictionary<string, string>();
        ExampleSet train = Load(folder, folder.Train, threadsMax, broken), test = Load(folder, folder.Test, threadsMax, broken);
        KeyValuePair<string, string>[] flaws = [.. broken.OrderBy(file => file.Key, StringComparer.Ordinal)];
        if (flaws.Length > 0 && (options.Broken == BrokenImages.Refuse || train.Count == 0))
        {
            throw new MalformedInputException(flaws[0].Key,
                $"the image cannot be read: {flaws[0].Value}. Replace or remove "
                + $"it{(train.Count == 0 ? "" : ", or set data.pictures.broken = skip")}.");
        }

        string tested = test.Count > 0 ? $" and {test.Count} for testing" : "";
        return new LabelledImages(train, test.Count > 0 ? test : null, folder.Classes,
        [
            $"{directory}: {train.Count} images{tested} of {folder.Shape} in {folder.Classes.Count} classes "
            + $"({ImageFolder.Some(folder.Classes)})", .. folder.Notes,
            .. flaws.Take(BrokenNamed).Select(file =>
                $"{Path.GetRelativePath(directory, file.Key)} cannot be read and is skipped: {file.Value}"),
            .. flaws.Length > BrokenNamed ? [$"{flaws.Length - BrokenNamed} more images cannot be read and are "
                + "skipped"] : Array.Empty<string>(),
        ]);
    }

    private static ExampleSet Load(ImageFolder folder, IReadOnlyList<(string Path, int Class)> files, int threadsMax, ConcurrentDictionary<string, string> broken)
    {
        PictureShape shape = folder.Shape;
        if ((long)files.Count * shape.Length > Array.MaxLength)
        {
            throw new MalformedInputException(folder.Directory,
                $"{files.Count} images of shape {shape} need {(long)files.Count * shape.Length * sizeof(float) >> 30} GB as "
                + "float32, which exceeds the capacity of one data set. Use a smaller data.pictures.size.");
        }

        var pixels = new float[files.Count * shape.Length];
        new PoolRangeRunner(threadsMax).Run((files.Count + BlockFiles - 1) / BlockFiles, block =>
        {
            for (int i = block * BlockFiles; i < Math.Min(files.Count, (block + 1) * BlockFiles); i++)
            {
                if (ImageFile.FlawOf(files[i].Path, shape, pixels.AsSpan(i * shape.Length, shape.Length)) is { } flaw)
                {
                    broken[files[i].Path] = flaw;
                }
            }
        });
        ExampleSet all = ExampleSet.Classification(pixels, shape.Length, [.. files.Select(file => file.Class)], folder.Classes.Count).WithPicture(shape);
        return broken.IsEmpty ? all : all.Subset([.. Enumerable.Range(0, files.Count).Where(i => !broken.ContainsKey(files[i].Path))]);
    }
}
