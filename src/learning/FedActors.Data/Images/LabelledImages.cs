namespace FedActors.Data.Images;

/// <summary>A site's images, with their classes.</summary>
/// <param name="Test">The test images; null if the data has no separate test set.</param>
/// <param name="Classes">The name of each class.</param>
/// <param name="Notes">Notes about what was read, without final full stops.</param>
internal sealed record LabelledImages(ExampleSet Train, ExampleSet? Test, IReadOnlyList<string> Classes, IReadOnlyList<string> Notes)
{
    /// <summary>The name of the label in an image schema.</summary>
    public const string Label = "class";

    private const int BlockFiles = 64, BrokenNamed = 20;

    private const long CacheBytes = 512 << 20;

    // Images in memory are copied for the held-out rows and for the trainer, so they may take only a part of that.
    private const int Copies = 4;

    /// <summary>Names the damaged files, without final full stops.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <inheritdoc cref="ShadeRange.DescribeSliver"/>
    public string? Sliver { get; init; }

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

        ImageFolder folder = ImageFolder.OpenWithoutMasks(directory, options);
        return SchemaOf(folder.Shape, folder.Classes);
    }

    /// <summary>
    /// Returns the number of images in each class that <see cref="Look"/> finds, or null for a public data set.
    /// </summary>
    public static IReadOnlyList<long>? CountByClass(string directory, ImageOptions options)
    {
        if (CifarFiles.Find(directory) is not null)
        {
            return null;
        }

        ImageFolder folder = ImageFolder.Open(directory, options);
        ILookup<int, string> files = folder.Train.Concat(folder.Test).ToLookup(file => file.Class, file => file.Path);
        return [.. folder.Classes.Select((_, i) => files[i].LongCount())];
    }

    /// <summary>Reads class folders or CIFAR files.</summary>
    /// <param name="threadsMax">The maximum number of threads. It does not affect the result.</param>
    /// <param name="cacheBytes">The memory for decoded images. It does not affect the result either.</param>
    /// <exception cref="MalformedInputException">There are no images.</exception>
    public static LabelledImages Read(string directory, ImageOptions options, int threadsMax, long cacheBytes = CacheBytes)
    {
        if (CifarFiles.Find(directory) is { } cifar)
        {
            return cifar.Read(options);
        }

        ImageFolder folder = ImageFolder.OpenWithoutMasks(directory, options);
        var broken = new ConcurrentDictionary<string, string>();
        long bytes = sizeof(float) * (long)folder.Shape.Length * (folder.Train.Count + folder.Test.Count);
        ImageStore? store = bytes > cacheBytes / Copies ? new(folder, options.Broken, threadsMax, cacheBytes) : null;
        var shades = new ShadeRange();
        ExampleSet train = Load(folder, folder.Train, threadsMax, store, broken, shades);
        ExampleSet test = Load(folder, folder.Test, threadsMax, store, broken, shades);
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
        ])
        {
            Warnings = [.. DescribeFlaws(directory, flaws)],
            Sliver = shades.DescribeSliver(),
        };
    }

    private static IEnumerable<string> DescribeFlaws(string directory, KeyValuePair<string, string>[] flaws)
    {
        foreach ((string file, string flaw) in flaws.Take(BrokenNamed))
        {
            yield return $"{Path.GetRelativePath(directory, file)} cannot be read and is skipped: {flaw}. Replace or remove it";
        }

        if (flaws.Length > BrokenNamed)
        {
            yield return $"{flaws.Length - BrokenNamed} more images cannot be read and are skipped";
        }
    }

    /// <summary>Decodes every file once, also for a store, so that the damaged ones are known before the run.</summary>
    /// <param name="store">Null to hold the images in memory.</param>
    private static ExampleSet Load(
        ImageFolder folder, IReadOnlyList<(string Path, int Class)> files, int threadsMax, ImageStore? store,
        ConcurrentDictionary<string, string> broken, ShadeRange shades)
    {
        PictureShape shape = folder.Shape;
        var held = new float[store is null ? files.Count * shape.Length : 0];
        var stored = new StoredExample[files.Count];
        new PoolRangeRunner(threadsMax).Run((files.Count + BlockFiles - 1) / BlockFiles, block =>
        {
            float[]? scratch = store is null ? null : new float[shape.Length];
            for (int i = block * BlockFiles; i < Math.Min(files.Count, (block + 1) * BlockFiles); i++)
            {
                Span<float> pixels = scratch ?? held.AsSpan(i * shape.Length, shape.Length);
                if (ImageFile.FlawOf(files[i].Path, shape, pixels) is { } flaw)
                {
                    broken[files[i].Path] = flaw;
                    continue;
                }

                shades.Add(files[i].Path, pixels);
                if (store is not null)
                {
                    stored[i] = store.Add(files[i].Path, files[i].Class, pixels);
                }
            }
        });
        int[] labels = [.. files.Select(file => file.Class)];
        ExampleSet all = store is null
            ? ExampleSet.Classification(held, shape.Length, labels, folder.Classes.Count).WithPicture(shape)
            : ExampleSet.InFiles(stored, shape, labels, folder.Classes.Count);
        return broken.IsEmpty ? all : all.Subset([.. Enumerable.Range(0, files.Count).Where(i => !broken.ContainsKey(files[i].Path))]);
    }
}
