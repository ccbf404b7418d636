namespace FedActors.Data.Images;

/// <summary>Pictures in memory, with the classes that they show.</summary>
/// <param name="Test">What is kept for testing; null where nobody has set any apart.</param>
/// <param name="Classes">A name for each class.</param>
/// <param name="Notes">What was read, as sentences without their end.</param>
internal sealed record LabelledImages(ExampleSet Train, ExampleSet? Test, IReadOnlyList<string> Classes, IReadOnlyList<string> Notes)
{
    /// <summary>What pictures have in the place of a column to predict.</summary>
    public const string Label = "class";

    private const int BlockFiles = 64, BrokenNamed = 20;

    /// <summary>How the pictures of all sites are read, for the run and for whoever predicts with its model.</summary>
    public Schema Schema => SchemaOf(Train.Picture!, Classes);

    /// <summary>The same without pictures.</summary>
    public static Schema SchemaOf(PictureShape shape, IReadOnlyList<string> classes) => new() { Columns = [], Picture = shape, Label = new SchemaLabel(Label) { Classes = classes } };

    /// <summary>What a site has, without reading it whole.</summary>
    public static Schema Look(string directory, ImageOptions options)
    {
        if (CifarFiles.Find(directory) is { } cifar)
        {
            return SchemaOf(cifar.ShapeFor(options), options.Classes.Count > 0 ? options.Classes : cifar.Names());
        }

        ImageFolder folder = ImageFolder.Open(directory, options);
        return SchemaOf(folder.Shape, folder.Classes);
    }

    /// <summary>How many pictures each class of <see cref="Look"/> has; null if settings or a public data set name the classes.</summary>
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

    /// <summary>Reads folders by class, or the files of CIFAR.</summary>
    /// <param name="threadsMax">The most threads; they change nothing in what is read.</param>
    /// <exception cref="MalformedInputException">There are none, or they do not fit into memory.</exception>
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
            throw new MalformedInputException(flaws[0].Key, $"the picture cannot be read: {flaws[0].Value}. Replace or remove it{(train.Count == 0 ? "" : ", or set data.pictures.broken = skip")}.");
        }

        string tested = test.Count > 0 ? $" and {test.Count} for testing" : "";
        return new LabelledImages(train, test.Count > 0 ? test : null, folder.Classes,
        [
            $"{directory}: {train.Count} pictures{tested} of {folder.Shape} in {folder.Classes.Count} classes ({ImageFolder.Some(folder.Classes)})", .. folder.Notes,
            .. flaws.Take(BrokenNamed).Select(file => $"{Path.GetRelativePath(directory, file.Key)} cannot be read and is left out: {file.Value}"),
            .. flaws.Length > BrokenNamed ? [$"{flaws.Length - BrokenNamed} more pictures cannot be read and are left out"] : Array.Empty<string>(),
        ]);
    }

    private static ExampleSet Load(ImageFolder folder, IReadOnlyList<(string Path, int Class)> files, int threadsMax, ConcurrentDictionary<string, string> broken)
    {
        PictureShape shape = folder.Shape;
        if ((long)files.Count * shape.Length > Array.MaxLength)
        {
            throw new MalformedInputException(folder.Directory, $"{files.Count} pictures of {shape} are {(long)files.Count * shape.Length * sizeof(float) >> 30} GB as numbers, more than one set may have. Take a smaller data.pictures.size.");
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
