using System.Text.Json.Nodes;
using static FedActors.Configuration.Declarations.Scopes;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Sections;

/// <summary>
/// The <c>data</c> section. The settings of all sources are always read, so that a file can keep one source's settings while it
/// uses another source.
/// </summary>
internal static class DataSettings
{
    private const int ExamplesPerCentreMax = 10_000_000, FeaturesMax = 1_000_000, ClassesMax = 100_000;

    private static readonly SettingScope Unlike = When("data.synthetic.iid = false", o => !o.Data.Synthetic.Iid);

    private static readonly SettingScope WithSchema = Source(DataSource.Csv, DataSource.Sql, DataSource.Pictures, DataSource.Declared);

    private static readonly SettingSection<DeclaredOptions> Declared = new SettingSection<DeclaredOptions>()
        .Set("features", Whole(1, FeaturesMax), o => o.Features,
            "The number of features per example, after one-hot encoding of categories.")
            .CountsAlways()
        .Set("picture", Wholes(1, 100_000), o => o.Picture,
            "For images, an alternative to features: the channels, height and width, such as [3, 32, 32].")
        .Then((section, o) => o.Picture.Count == 0 ? o
            : PictureShape.Of(o.Picture) is { } picture && o.Picture.Aggregate(1L, (product, size) => product * size) <= FeaturesMax ? o with { Features = picture.Length }
            : throw section.Error("picture",
                $"found [{InvariantText.Join(", ", o.Picture)}]; expected channels, height and width with a product of at most "
                + $"{FeaturesMax}, for example [3, 32, 32]."))
        .Set("classes", Whole(0, ClassesMax), o => o.Classes, "The number of classes; 0 for regression.").CountsAlways()
        .Then((section, o) => o.Classes != 1
            ? o
            : throw section.Error("classes", "found 1; expected 2 or more classes, or 0 for regression."));

    private static readonly SettingSection<SyntheticOptions> Synthetic = new SettingSection<SyntheticOptions>()
        .Set("alpha", Number(0, 1000), o => o.Alpha,
            "How much the sites' true models differ. This setting hardly changes the labels because, as in the FedProx paper's "
            + "generator, it shifts the scores of all classes equally.")
            .CountsAlways().In(Unlike)
        .Set("beta", Number(0, 1000), o => o.Beta, "How much the sites' feature distributions differ.").CountsAlways().In(Unlike)
        .Set("iid", Flag, o => o.Iid,
            "Whether all sites have the same distribution. If true, alpha and beta are not used.")
            .CountsAlways()
        .Set("features", Whole(1, FeaturesMax), o => o.Features, "The number of features per example.").CountsAlways()
        .Set("classes", Whole(2, ClassesMax), o => o.Classes, "The number of classes.").CountsAlways()
        .Set("examples-max", Whole(2, ExamplesPerCentreMax).OrNull(1000), o => o.ExamplesMax,
            "The maximum number of examples per site, at least 2. null sets no limit, in which case about one site in a "
            + "thousand gets more than 26,000 examples.")
            .CountsAlways();

    private static readonly SettingSection<IdxOptions> Idx = new SettingSection<IdxOptions>()
        .Set("directory", TextOrNull, o => o.Directory,
            "The directory that contains the IDX files. null looks for a fashion-mnist folder in $FEDACTORS_DATA, then in "
            + "data/ under the current directory and its parents. If the data set is not found, \"fedactors run\" and "
            + "\"fedactors simulate\" download it.")
            .CountsNever()
        .Set("mirror", TextOrNull, o => o.Mirror,
            "An HTTP or HTTPS address from which to download the data set instead of its official address. The downloaded "
            + "files are verified in either case.")
            .CountsNever().In(SettingScope.Of(SettingPlace.Run | SettingPlace.Simulate))
        .Set("classes", Wholes(0, 9), o => o.Classes,
            "The classes to keep, renumbered in this order, for example [0, 2, 6]. An empty list keeps all ten.")
            .Protects(Source(DataSource.Declared))
        .Then((section, o) => o.Classes.Count != 1 && o.Classes.Distinct().Count() == o.Classes.Count
            ? o
            : throw section.Error("classes",
                $"found {o.Classes.Count} {(o.Classes.Count == 1 ? "class" : "classes")} ({o.Classes.Distinct().Count()} distinct); "
                + "expected 2 or more distinct classes, or an empty list for all ten."))
        .Set("drawn-if-absent", Flag, o => o.DrawnIfAbsent,
            "Whether to generate synthetic images in ten classes if the IDX files are not found, so that you can try a run on "
            + "any machine. If false, missing files are an error.")
            .CountsNever()
        .Set("train-max", Whole(), o => o.TrainMax,
            "The maximum number of training images, taken from the start of the file; 0 uses all.")
            .CountsAlways()
        .Set("test-max", Whole(), o => o.TestMax,
            "The maximum number of test images, taken from the start of the file; 0 uses all.")
            .CountsAlways();

    private static readonly SettingSection<LinearRegressionOptions> Linear = new SettingSection<LinearRegressionOptions>()
        .Set("features", Whole(1, FeaturesMax), o => o.Features, "The number of features per example.").CountsAlways()
        .Set("examples", Whole(1, ExamplesPerCentreMax), o => o.TrainPerCentre,
            "The number of training examples per site.")
            .CountsAlways()
        .Set("test-examples", Whole(0, ExamplesPerCentreMax), o => o.TestPerCentre,
            "The number of test examples per site.")
            .CountsAlways()
        .Set("noise", Number(0, 1e6), o => o.NoiseDeviation,
            "The standard deviation of the noise added to the labels. The lowest achievable loss is the square of this value.")
            .CountsAlways();

    private static readonly SettingSection<BlobOptions> Blobs = new SettingSection<BlobOptions>()
        .Set("features", Whole(1, FeaturesMax), o => o.Features, "The number of features per example.").CountsAlways()
        .Set("classes", Whole(2, ClassesMax), o => o.Classes, "The number of classes.").CountsAlways()
        .Set("examples", Whole(1, ExamplesPerCentreMax), o => o.TrainPerCentre,
            "The number of training examples per site.")
            .CountsAlways()
        .Set("test-examples", Whole(0, ExamplesPerCentreMax), o => o.TestPerCentre,
            "The number of test examples per site.")
            .CountsAlways()
        .Set("separation", Number(0, 1e6), o => o.Separation,
            "The distance between the blobs, in standard deviations of a blob. Lower values make the problem harder.")
            .CountsAlways();

    private static readonly SettingSection<ExampleCountOptions> None = new SettingSection<ExampleCountOptions>()
        .Set("examples", Long(1, 1_000_000_000), o => o.Examples, "The minimum number of examples per site.").CountsAlways()
        .Set("spread", Number(0, 2), o => o.Spread,
            "How much site sizes vary. 0 makes them equal; higher values, up to 2, give a power law with a heavier tail.")
        .CountsAlways()
        .Set("sizes", Wholes(1, int.MaxValue), o => o.Sizes, "The exact number of examples of each of the first sites.")
        .OmittedIfUsual();

    public static SettingSection<DataOptions> Section { get; } = new SettingSection<DataOptions>()
        .Set("source", OneOf<DataSource>(), o => o.Source,
            "Where the examples come from. csv, sql, pictures, text, idx: files or a database. synthetic, linear, blobs: "
            + "generated data. none: no data. declared: the nodes hold the data, and the seed node's configuration only "
            + "describes it.")
            .CountsAlways().In(Everywhere)
        .Set("centres", Whole(1, Roster.PopulationMax), o => o.Centres, "The number of sites that hold data.").CountsAlways()
            .In(Everywhere)
        .With(TableSettings.Section, o => o, (_, v) => v)
        .Section("declared", Declared, o => o.Declared,
            "The shape of the sites' examples, for a seed node that has no data. Such a seed node cannot evaluate the model, "
            + "so all metrics come from the nodes.")
            .In(Source(DataSource.Declared))
        .Set("schema", SchemaSetting.Type, o => o.Schema,
            "The schema that all sites use to read their tables, for a seed node with data.source = declared. If null, the "
            + "sites agree on a schema before the first round. Example: { label = outcome, classes = [no, yes], columns = [{ "
            + "name = age, kind = number }, { name = ward, kind = category, values = [icu, surgery] }] }. A column's kind "
            + "is number, category, yes-no or date. If \"columns\", or any column's \"mean\" and \"deviation\", are omitted, "
            + "all are derived from the sites' data. \"fedactors data show FILE\" prints the schema of a table.")
            .In(WithSchema)
        .Set("open-classes", Flag, o => o.HasOpenClasses,
            "Whether a site that joins an automatic training may add classes to those that data.schema lists. Without such a "
            + "list, it always may.")
            .OmittedIfUsual().In(SettingScope.Of(SettingPlace.Seed | SettingPlace.Start | SettingPlace.Simulate))
        .Set("agreed-schema", SchemaSetting.Type, o => o.AgreedSchema,
            "Written to the store by seed nodes: the schema that the sites agreed on.")
            .Internal().CountsNever().In(WithSchema)
        .Section("idx", Idx, o => o.Idx, "An image data set in MNIST format: four IDX files.").In(Source(DataSource.Idx))
        .Section("pictures", ImageSettings.Section, o => o.Pictures, "Images in one folder per class.")
            .In(Source(DataSource.Pictures))
        .Section("text", TextSettings.Section, o => o.Text, "Text for training a model to predict the next character.")
            .In(Source(DataSource.Text))
        .Section("synthetic", Synthetic, o => o.Synthetic,
            "The Synthetic(alpha, beta) data set from the FedProx paper. Sites vary widely in size, and each has its own "
            + "classifier and feature distribution.")
            .In(Source(DataSource.Synthetic))
        .Section("linear", Linear, o => o.Linear,
            "A synthetic linear regression problem. All sites share one true model, and each has its own examples.")
            .In(Source(DataSource.Linear))
        .Section("blobs", Blobs, o => o.Blobs,
            "An easy synthetic classification problem with one Gaussian blob per class.")
            .In(Source(DataSource.Blobs))
        .Section("none", None, o => o.None,
            "Settings for data.source = none: how many examples each site claims to have, which determines the weight of its "
            + "synthetic update.")
            .In(Trainers & When("synthetic updates without examples", o => o is { DrawsUpdates: true, Data.Source: DataSource.None or DataSource.Declared }))
        .Then(TableSettings.RequireTable)
        .Then((_, o) => o with
        {
            Synthetic = o.Synthetic with { Centres = o.Centres },
            Linear = o.Linear with { Centres = o.Centres },
            Blobs = o.Blobs with { Centres = o.Centres },
        });
}

internal static class ImageSettings
{
    private const int SideMax = 10_000;

    public static SettingSection<ImageOptions> Section { get; } = new SettingSection<ImageOptions>()
        .Set("directory", ModelSettings.OwnFile, o => o.Directory,
            "The image directory, relative to the configuration file. It contains one folder of PNG and JPEG files per class, "
            + "optionally under train/ and test/, or the binary files of CIFAR-10 or CIFAR-100.")
            .CountsNever()
        .Set("size", Wholes(1, SideMax), o => o.Size,
            "The height and width to which all images are scaled, such as [64, 64]. It may be empty if all images have the "
            + "same size.")
        .Then((section, o) => o.Size.Count is 0 or 2 ? o : throw section.Error("size",
            $"found {o.Size.Count} {(o.Size.Count == 1 ? "number" : "numbers")}; expected height and width, for example size = "
            + "[64, 64]."))
        .Set("grey", Flag.OrNull(true), o => o.Grey,
            "Whether images have one greyscale channel instead of red, green and blue. With null, they have one if the files "
            + "of all sites are grey and training is automatic.")
            .CountsWhen(o => o.Grey == true).OmittedIfUsual()
        .Set("classes", Texts, o => o.Classes,
            "The classes to use, in order. An empty list uses all class folders, sorted by name. In a cluster, the sites agree "
            + "on a common list of classes.")
            .Protects(Source(DataSource.Declared))
        .List("spellings", SpellingsSetting.Entry, new Spelling("", ""), o => o.Spellings,
            "Maps this site's folder names to the run's class names, for example { katze = cat }.", SpellingsSetting.Read)
        .Set("ignored", Texts, o => o.Ignored,
            "Patterns for files that are no examples, such as [\"*_mask*\", \"*/masks/*\"]. They match the whole path within the "
            + "image directory, in any case. * stands for any text, and ? for one character.")
            .OmittedIfUsual()
        .Set("confirmed-examples", Flag, o => o.ConfirmedExamples,
            "Whether images that look like segmentation masks of other images are examples. If false, they stop the run with a "
            + "question.")
            .CountsNever()
        .Set("broken", OneOf<BrokenImages>(), o => o.Broken,
            "How to handle an unreadable image. skip: omit it and report its name. refuse: fail at startup.")
        .Set("test-share", Number(0, below: 1), o => o.TestShare,
            "The fraction of images held out for testing, if there is no test/ folder.");
}

internal static class TextSettings
{
    public static SettingSection<TextOptions> Section { get; } = new SettingSection<TextOptions>()
        .Set("file", ModelSettings.OwnFile, o => o.File,
            "A text file or a folder of text files, relative to the configuration file. Files may be compressed with gzip.")
            .CountsNever()
        .Set("length", Whole(1, 100_000), o => o.Length,
            "The number of characters that the model reads before it predicts the next one.")
        .Set("step", Whole(1, 1_000_000), o => o.Step,
            "The number of characters between the starts of consecutive examples. Smaller values give more examples, with more "
            + "overlap.")
        .Set("characters", Text, o => o.Characters,
            "Characters to recognise in addition to the 96 ASCII characters, such as \"äöüß\". All other characters are "
            + "treated as a single unknown character. This setting must be the same at all sites.")
        .Set("by", OneOf<TextOwner>(), o => o.By,
            "How examples are assigned to sites with partition.kind = natural. file: one site per file. speaker: one site per "
            + "speaker, for plays and chats in which each speech starts with the speaker's name.")
            .In(When("partition.kind", o => o.Partition.Kind, PartitionKind.Natural, PartitionKind.Continuous))
        .Set("encoding", TextOrNull, o => o.Encoding,
            "The text encoding, such as windows-1252; null is UTF-8. A byte order mark overrides it.")
        .Set("test-share", Number(0, below: 1), o => o.TestShare, "The fraction of examples held out for testing.");
}

internal static class SchemaSetting
{
    /// <summary>The type of a schema setting: a section that <see cref="SchemaJson"/> reads, or null.</summary>
    public static SettingType<Schema?> Type { get; } = new(
        "schema or null",
        (section, name, usual) =>
        {
            try
            {
                return section.Json(name) is { } json ? SchemaJson.ReadPart(json, "") : usual;
            }
            catch (MalformedInputException error)
            {
                throw section.Error(name,
                    $"{error.Message.TrimStart(':', ' ')} Expected a schema such as {{ label = outcome, columns = [{{ name = "
                    + "age, kind = number }] }.");
            }
        },
        value => value is null ? null : JsonNode.Parse(SchemaJson.Write(value)),
        value => value is null ? "null" : SchemaJson.Write(value));
}
