using System.Text.Json.Nodes;
using static FedActors.Configuration.Declarations.Scopes;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Sections;

/// <summary>The settings of <c>data</c>: those of all sources, so that the settings of one stay known while another is tried.</summary>
internal static class DataSettings
{
    private const int ExamplesPerCentreMax = 10_000_000, FeaturesMax = 1_000_000, ClassesMax = 100_000;

    private static readonly SettingScope Unlike = When("data.synthetic.iid = false", o => !o.Data.Synthetic.Iid);

    private static readonly SettingScope WithSchema = Source(DataSource.Csv, DataSource.Sql, DataSource.Pictures, DataSource.Declared);

    private static readonly SettingSection<DeclaredOptions> Declared = new SettingSection<DeclaredOptions>()
        .Set("features", Whole(1, FeaturesMax), o => o.Features, "Features per example, after categories have become a feature each.").CountsAlways()
        .Set("picture", Wholes(1, 100_000), o => o.Picture, "Where examples are pictures: channels, height and width, such as [3, 32, 32], in the place of features.")
        .Then((section, o) => o.Picture.Count == 0 ? o
            : PictureShape.Of(o.Picture) is { } picture && o.Picture.Aggregate(1L, (product, size) => product * size) <= FeaturesMax ? o with { Features = picture.Length }
            : throw section.Error("picture", $"found [{string.Join(", ", o.Picture)}]; wanted are channels, height and width with at most {FeaturesMax} values together, for example [3, 32, 32]."))
        .Set("classes", Whole(0, ClassesMax), o => o.Classes, "Classes; 0 where a number is predicted.").CountsAlways()
        .Then((section, o) => o.Classes != 1
            ? o
            : throw section.Error("classes", "found 1; one class leaves nothing to tell apart. Wanted is 2 or more, or 0 where a number is predicted."));

    private static readonly SettingSection<SyntheticOptions> Synthetic = new SettingSection<SyntheticOptions>()
        .Set("alpha", Number(0, 1000), o => o.Alpha, "How much the centres' true models differ. As in the paper's generator it shifts all classes alike, so that labels hardly change.").CountsAlways().In(Unlike)
        .Set("beta", Number(0, 1000), o => o.Beta, "How much the centres' features differ.").CountsAlways().In(Unlike)
        .Set("iid", Flag, o => o.Iid, "All centres alike; alpha and beta are then unused.").CountsAlways()
        .Set("features", Whole(1, FeaturesMax), o => o.Features, "Features per example.").CountsAlways()
        .Set("classes", Whole(2, ClassesMax), o => o.Classes, "Classes.").CountsAlways()
        .Set("examples-max", Whole(2, ExamplesPerCentreMax).OrNull(1000), o => o.ExamplesMax,
            "The most examples of one centre, 2 or more; null leaves the heavy tail, where one centre in a thousand has over 26,000.").CountsAlways();

    private static readonly SettingSection<IdxOptions> Idx = new SettingSection<IdxOptions>()
        .Set("directory", TextOrNull, o => o.Directory,
            "Where the files are; null looks for fashion-mnist in $FEDACTORS_DATA and in data/ here and above, and fedactors run and simulate fetch it where it is in none of them.").CountsNever()
        .Set("mirror", TextOrNull, o => o.Mirror, "An http or https address from which it is fetched in the place of the official one; the contents are checked all the same.").CountsNever()
            .In(SettingScope.Of(SettingPlace.Run | SettingPlace.Simulate))
        .Set("classes", Wholes(0, 9), o => o.Classes, "Only these of the ten classes, numbered anew in this order, for example [0, 2, 6]; none takes all.")
        .Then((section, o) => o.Classes.Count != 1 && o.Classes.Distinct().Count() == o.Classes.Count
            ? o
            : throw section.Error("classes", $"found {o.Classes.Count} classes, {o.Classes.Distinct().Count()} of them different; wanted are 2 or more, all different, or none for all ten."))
        .Set("drawn-if-absent", Flag, o => o.DrawnIfAbsent,
            "Draw pictures of ten kinds where the files are not found, so that a rehearsal runs anywhere; false ends the start then.").CountsNever()
        .Set("train-max", Whole(), o => o.TrainMax, "Only the first so many train images; 0 uses all.").CountsAlways()
        .Set("test-max", Whole(), o => o.TestMax, "Only the first so many test images; 0 uses all.").CountsAlways();

    private static readonly SettingSection<LinearRegressionOptions> Linear = new SettingSection<LinearRegressionOptions>()
        .Set("features", Whole(1, FeaturesMax), o => o.Features, "Features per example.").CountsAlways()
        .Set("examples", Whole(1, ExamplesPerCentreMax), o => o.TrainPerCentre, "Train examples of each centre.").CountsAlways()
        .Set("test-examples", Whole(0, ExamplesPerCentreMax), o => o.TestPerCentre, "Test examples of each centre.").CountsAlways()
        .Set("noise", Number(0, 1e6), o => o.NoiseDeviation, "Deviation of the noise on the targets; its square is the least possible loss.").CountsAlways();

    private static readonly SettingSection<BlobOptions> Blobs = new SettingSection<BlobOptions>()
        .Set("features", Whole(1, FeaturesMax), o => o.Features, "Features per example.").CountsAlways()
        .Set("classes", Whole(2, ClassesMax), o => o.Classes, "Classes.").CountsAlways()
        .Set("examples", Whole(1, ExamplesPerCentreMax), o => o.TrainPerCentre, "Train examples of each centre.").CountsAlways()
        .Set("test-examples", Whole(0, ExamplesPerCentreMax), o => o.TestPerCentre, "Test examples of each centre.").CountsAlways()
        .Set("separation", Number(0, 1e6), o => o.Separation, "How far apart the blobs are, in deviations of a blob: lower is harder.").CountsAlways();

    private static readonly SettingSection<ExampleCountOptions> None = new SettingSection<ExampleCountOptions>()
        .Set("examples", Long(1, 1_000_000_000), o => o.Examples, "The least of any centre.").CountsAlways()
        .Set("spread", Number(0, 2), o => o.Spread, "0 makes all centres alike; up to 2, sizes follow a power law with an ever heavier tail.").CountsAlways();

    public static SettingSection<DataOptions> Section { get; } = new SettingSection<DataOptions>()
        .Set("source", OneOf<DataSource>(), o => o.Source, "synthetic, idx, csv, sql, pictures, text, linear, blobs, none, or declared: a seed's, whose nodes hold the data.").CountsAlways()
            .In(Everywhere)
        .Set("centres", Whole(1, Roster.PopulationMax), o => o.Centres, "How many centres hold data.").CountsAlways()
            .In(Everywhere)
        .Section("csv", CsvSettings.Section, o => o.Csv, "A table in a file.")
        .With(SqlSettings.Section, o => o, (_, v) => v)
        .With(RequestSettings.Section, o => o, (_, v) => v)
        .Section("declared", Declared, o => o.Declared,
            "Examples that others hold: what a seed without data has to know of them. Nothing is evaluated then but what nodes report.")
            .In(Source(DataSource.Declared))
        .Set("schema", SchemaSetting.Type, o => o.Schema,
            "How the rows of all sites' tables are read, for a seed whose nodes hold the data (source = declared); null: the sites agree on it before the first round. For example "
            + "{ label = outcome, classes = [no, yes], columns = [{ name = age, kind = number }, { name = ward, kind = category, values = [icu, surgery] }] }; kinds are number, category, yes-no and date. "
            + "Without columns the sites agree on them, without mean and deviation on these. \"fedactors data show FILE\" prints it for a table.")
            .In(WithSchema)
        .Set("agreed-schema", SchemaSetting.Type, o => o.AgreedSchema, "Written by seeds into the store: what the sites have agreed on.").CountsNever()
            .In(WithSchema)
        .Section("idx", Idx, o => o.Idx, "An MNIST-like image set: four IDX files.").In(Source(DataSource.Idx))
        .Section("pictures", ImageSettings.Section, o => o.Pictures, "Pictures in folders by class.")
            .In(Source(DataSource.Pictures))
        .Section("text", TextSettings.Section, o => o.Text, "Texts, from which a model learns which character comes next.")
            .In(Source(DataSource.Text))
        .Section("synthetic", Synthetic, o => o.Synthetic,
            "Synthetic(alpha, beta) of the FedProx paper: centres of very different size, each with its own classifier and features.")
            .In(Source(DataSource.Synthetic))
        .Section("linear", Linear, o => o.Linear, "A linear regression problem: one true line, each centre its own examples.")
            .In(Source(DataSource.Linear))
        .Section("blobs", Blobs, o => o.Blobs, "Gaussian blobs, one per class: an easy problem.").In(Source(DataSource.Blobs))
        .Section("none", None, o => o.None, "No data: how many examples centres pretend to have, which weighs their drawn updates.")
            .In(Trainers & When("drawn updates without examples", o => o is { DrawsUpdates: true, Data.Source: DataSource.None or DataSource.Declared }))
        .Then((section, o) =>
        {
            if (o is { Source: DataSource.Csv, Csv.Files: [] })
            {
                section.RequiredString("csv.file");
            }

            if (o is { IsTable: true, Label: null, RunMayNameLabel: false })
            {
                section.RequiredString($"{Kebab(o.Source)}.label");
            }

            return o with
            {
                Synthetic = o.Synthetic with { Centres = o.Centres },
                Linear = o.Linear with { Centres = o.Centres },
                Blobs = o.Blobs with { Centres = o.Centres },
            };
        });
}

internal static class ImageSettings
{
    private const int SideMax = 10_000;

    public static SettingSection<ImageOptions> Section { get; } = new SettingSection<ImageOptions>()
        .Set("directory", ModelSettings.OwnFile, o => o.Directory,
            "Where they are, relative to the configuration that names it: a folder for each class with PNG and JPEG files, perhaps below train/ and test/; or the binary files of CIFAR-10 or CIFAR-100.").CountsNever()
        .Set("size", Wholes(1, SideMax), o => o.Size, "Height and width to which all pictures are scaled, such as [64, 64]; none where they all have one size.")
        .Then((section, o) => o.Size.Count is 0 or 2 ? o : throw section.Error("size", $"found {o.Size.Count} numbers; wanted are height and width, for example size = [64, 64]."))
        .Set("grey", Flag, o => o.Grey, "One channel in the place of red, green and blue.")
        .Set("classes", Texts, o => o.Classes, "Only these classes, in this order; none takes all folders by name. Sites of a cluster agree on them.")
        .List("spellings", CsvSettings.Spellings, new Spelling("", ""), o => o.Spellings, "What folders here are called otherwise than in the run: { katze = cat }.", SpellingsSetting.Read)
        .Set("broken", OneOf<BrokenImages>(), o => o.Broken, "What becomes of a picture that cannot be read: skip leaves it out and names it, refuse ends the start.")
        .Set("test-share", Number(0, below: 1), o => o.TestShare, "The share of pictures kept for testing, where no folder test/ has them.");
}

internal static class TextSettings
{
    public static SettingSection<TextOptions> Section { get; } = new SettingSection<TextOptions>()
        .Set("file", ModelSettings.OwnFile, o => o.File, "A text, or a folder with several, relative to the configuration that names it; packed with gzip, too.").CountsNever()
        .Set("length", Whole(1, 100_000), o => o.Length, "Characters that a model reads before it says the next one: its features.")
        .Set("step", Whole(1, 1_000_000), o => o.Step, "After so many characters the next example begins. Less makes more examples, which have more in common.")
        .Set("characters", Text, o => o.Characters, "Characters with a class of their own beside the 96 of ASCII, such as \"äöüß\", alike at all sites; all others share one class.")
        .Set("by", OneOf<TextOwner>(), o => o.By, "Whose text an example is, for partition.kind = natural: file, or speaker in plays and chats, whose name stands before what is said.")
            .In(When("partition.kind", o => o.Partition.Kind, PartitionKind.Natural, PartitionKind.Continuous))
        .Set("encoding", TextOrNull, o => o.Encoding, "The encoding, such as windows-1250; null finds UTF-8 and UTF-16, and takes others for windows-1252.")
        .Set("test-share", Number(0, below: 1), o => o.TestShare, "The share of examples kept for testing.");
}

internal static class SchemaSetting
{
    /// <summary>A section that <see cref="SchemaJson"/> reads, or null.</summary>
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
                throw section.Error(name, $"{error.Message.TrimStart(':', ' ')} Wanted is, for example, {{ label = outcome, columns = [{{ name = age, kind = number }}] }}.");
            }
        },
        value => value is null ? null : JsonNode.Parse(SchemaJson.Write(value)),
        value => value is null ? "null" : SchemaJson.Write(value));
}
