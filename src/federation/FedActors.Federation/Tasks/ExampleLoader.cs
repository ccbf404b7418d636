namespace FedActors.Federation.Tasks;

/// <summary>Generates or reads the examples of a run and divides them among its sites.</summary>
internal static class ExampleLoader
{
    private const string FashionMnist = IdxOptions.FashionMnist;

    // The default numbers of synthetic training and test images to generate when the data set is missing.
    private const int DrawnTrain = 6000, DrawnTest = 1000;

    public static SiteExamples Load(FederationOptions options, string? dataDirectory)
    {
        DataOptions data = options.Data;
        return data.Source switch
        {
            DataSource.Synthetic => Of(SyntheticGenerator.Generate(data.Synthetic, options.Seed)),
            DataSource.Linear => Of(LinearRegressionGenerator.Generate(data.Linear, options.Seed)),
            DataSource.Blobs => Dealt(options, BlobGenerator.Generate(data.Blobs, options.Seed)),
            DataSource.Idx => LoadImages(options, dataDirectory),
            DataSource.Csv or DataSource.Sql => TableLoader.Load(options, dataDirectory, input => Divide(options, input)),
            DataSource.Pictures => ImageLoader.Load(options, dataDirectory),
            DataSource.Text => LoadText(options, dataDirectory),
            DataSource.Declared => throw new MalformedInputException(
                "data.source = declared",
                "this source only describes the data and contains no examples; it is meant for a seed node, because the sites "
                + "hold the data. Choose another data.source, or set training.synthetic = true to generate updates instead of "
                + "training. For a run file from fedactors init, give its folder to fedactors simulate."),
            _ => throw new InvariantBrokenException($"Data source {data.Source} has no examples."),
        };
    }

    private static SiteExamples Of(SiteSets sets) => new(sets.Train, sets.PooledTest, sets.Test, null);

    /// <summary>
    /// Returns the sites' generated IID data unchanged, unless a different partitioning is configured. In that case, the
    /// training examples are pooled and partitioned again.
    /// </summary>
    private static SiteExamples Dealt(FederationOptions options, SiteSets alike)
    {
        return options.Partition is { Kind: PartitionKind.Iid, TestShare: 0 } ? Of(alike) : Dealt(options, SiteSets.Pool(alike.Train), alike.PooledTest, null);
    }

    private static SiteExamples Dealt(FederationOptions options, ExampleSet pool, ExampleSet test, IReadOnlyList<string>? classNames)
    {
        (int[][] trained, int[][] kept) = Divide(options, PartitionInput.Of(pool));
        return new SiteExamples([.. trained.Select(held => pool.Subset(held))], test, [.. kept.Select(held => pool.Subset(held))], classNames);
    }

    private static SiteExamples LoadImages(FederationOptions options, string? dataDirectory)
    {
        IdxOptions idx = options.Data.Idx;
        ExampleSet Only(ExampleSet all) => idx.Classes.Count == 0 ? all : all.OfClasses([.. idx.Classes]);
        if (idx.Find(dataDirectory) is null && idx.DrawnIfAbsent)
        {
            ExampleSet drawn = SyntheticImages.Draw(idx.TrainMax == 0 ? DrawnTrain : idx.TrainMax, options.Seed);
            return Dealt(options, Only(drawn), Only(SyntheticImages.Draw(idx.TestMax == 0 ? DrawnTest : idx.TestMax, ~options.Seed)), null);
        }

        string directory = idx.Find(dataDirectory) ?? throw new MalformedInputException(
            FashionMnist,
            $"the data set was not found in ${DatasetLocation.Variable}, or in data/{FashionMnist} under the current directory "
            + $"or its parents. Fetch it with \"fedactors data {FashionMnist} --to data/{FashionMnist}\", or set "
            + "data.idx.directory.");
        ImageSet images = ImageSet.Load(directory);
        IReadOnlyList<string>? names = Path.GetFileName(directory) != FashionMnist ? null
            : idx.Classes.Count == 0 ? ImageSet.FashionNames
            : [.. idx.Classes.Select(label => ImageSet.FashionNames[label])];
        return Dealt(options, First(Only(images.Train), idx.TrainMax), First(Only(images.Test), idx.TestMax), names);
    }

    private static SiteExamples LoadText(FederationOptions options, string? given)
    {
        TextOptions said = options.Data.Text;
        TextExamples data = TextExamples.Read(given ?? said.File ?? throw new MalformedInputException("data.text.file",
            "the setting is missing. Specify a text file or a folder of text files, or pass it with --data."), said);
        return Drawn(options, data.Examples, options.Data.TestShare, data.Keys) with { ClassNames = data.Alphabet.Names, Notes = data.Notes };
    }

    /// <summary>Holds out some examples for testing and divides the rest among the sites.</summary>
    internal static SiteExamples Drawn(FederationOptions options, ExampleSet all, double testShare, IReadOnlyList<string>? keys = null)
    {
        (int[] test, int[] train) = options.Data.Split == SplitKind.Shuffled ? TestDraw.Of(all.Count, testShare, options.Seed) : TestSplit.Sides(
            all.Picture is null ? TestSplit.ByPosition(all.Count, testShare, options.Seed) : TestSplit.ByContent(all, testShare, options.Seed));
        int[] labels = all.Labels.ToArray();
        (int[][] trained, int[][] kept) = Divide(options, PartitionInput.Labelled([.. train.Select(i => labels[i])], all.ClassCount, keys is null ? null : [.. train.Select(i => keys[i])]));
        ExampleSet Of(int[] held) => all.Subset([.. held.Select(i => train[i])]);
        return new SiteExamples([.. trained.Select(Of)], all.Subset(test), [.. kept.Select(Of)], null);
    }

    /// <summary>Returns each site's training examples and held-out examples.</summary>
    private static (int[][] Train, int[][] Test) Divide(FederationOptions options, PartitionInput input)
    {
        PartitionOptions partition = options.Partition;
        return LocalTests.HoldOut(partition.CreatePartitioner().Partition(input, options.Data.Centres, options.Seed), partition.TestShare, options.Seed);
    }

    private static ExampleSet First(ExampleSet all, int countMax) =>
        countMax == 0 || countMax >= all.Count ? all : all.Subset([.. Enumerable.Range(0, countMax)]);
}

/// <summary>Selects the test examples by shuffling all examples once; see <see cref="SplitKind.Shuffled"/>.</summary>
internal static class TestDraw
{
    // The number of the random stream for the test split. It differs from the streams that the partitioners use.
    private const int Stream = 1 << 20;

    public static (int[] Test, int[] Train) Of(int count, double testShare, ulong seed)
    {
        int[] order = [.. Enumerable.Range(0, count)];
        new SeededRandom(seed, Stream, 0, RandomPurpose.Partition).Shuffle<int>(order);
        int testCount = (int)(testShare * order.Length);
        return ([.. order.Take(testCount).Order()], [.. order.Skip(testCount).Order()]);
    }
}

internal static class ImageLoader
{
    /// <summary>
    /// Returns the image options. If the sites have agreed on a schema, the classes and the image size are taken from that
    /// schema.
    /// </summary>
    public static ImageOptions OptionsOf(DataOptions data) =>
        data.SchemaInForce is { Picture: { } shape, Label.Classes: var classes } ? data.Pictures with { Classes = classes, Size = [shape.Height, shape.Width], Grey = shape.Channels == 1 } : data.Pictures;

    /// <exception cref="MalformedInputException">No directory is configured or passed as an argument.</exception>
    public static string DirectoryOf(DataOptions data, string? given = null) => given ?? data.Pictures.Directory
        ?? throw new MalformedInputException("data.pictures.directory", "the setting is missing. Specify the image folder, "
            + "which has one subfolder per class, or pass it with --data.");

    internal static SiteExamples Load(FederationOptions options, string? dataDirectory)
    {
        ImageOptions said = OptionsOf(options.Data);
        LabelledImages data = LabelledImages.Read(DirectoryOf(options.Data, dataDirectory), said, options.ThreadCount);
        SiteExamples divided = ExampleLoader.Drawn(options, data.Train, data.Test is null ? options.Data.TestShare : 0);
        return divided with
        {
            Test = data.Test ?? divided.Test, ClassNames = data.Classes, Schema = data.Schema, Notes = data.Notes,
            FileWarnings = data.Warnings,
        };
    }
}
