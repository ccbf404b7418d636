using FedActors.Analyses.SavedModels.FormulaModels;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.SavedModels.TreeFiles;

/// <summary>
/// Boosted trees as a safetensors file: <see cref="TreeTensors"/>, with the column schema in the metadata. The file contains no
/// run or site names, so identical models have identical files.
/// </summary>
/// <param name="MissingWords">The strings that represent a missing value in the tables, in addition to the built-in ones.</param>
internal sealed record TreeModelFile(TreeModel Model, IReadOnlyList<string> MissingWords) : IStudyModelFile
{
    /// <summary>The metadata key that identifies a file as boosted trees. The entry's value is the format version.</summary>
    public const string Note = "fedactors.trees";

    /// <summary>The metadata key of a feature plan. A file that has one holds the winner of a contest.</summary>
    public const string PlanNote = "fedactors.plan";

    private const string Version = "1", PartialNote = "fedactors.partial", UnitNote = "fedactors.label-unit";

    /// <summary>How far the model's run got, or null if it finished.</summary>
    public PartialTrees? Partial { get; init; }

    /// <inheritdoc cref="Schema.Derived"/>
    public IReadOnlyDictionary<string, string>? Derived { get; init; }

    public Schema Schema => new()
    {
        Columns = [.. Model.Features.Select(column => FittedModel.ReadingOf(column, column.Levels))],
        Label = new SchemaLabel(Model.Label.Name)
        {
            Classes = Model.Label.Levels ?? [], IsYesNo = Model.Label.Levels is { } classes && Wording.AreYesNo(classes),
            Unit = Model.Label.Unit,
        },
        MissingWords = MissingWords,
        Derived = Derived,
    };

    /// <inheritdoc cref="ModelCard.Privacy"/>
    public string? Privacy { get; init; }

    /// <inheritdoc cref="ModelCard.Split"/>
    public SplitRecord? Split { get; init; }

    public ModelCard Card => new() { Schema = Schema, Privacy = Privacy, Split = Split, IsNonNegative = Model.IsNonNegative };

    public Sha256Digest Digest => ModelFile.Digest(TreeTensors.Of(Model));

    /// <summary>Returns the ensemble from a run's result, or null if the run did not train trees.</summary>
    public static TreeModelFile? Of(StudyResult result) =>
        result.Analyses.FirstOrDefault(analysis => analysis.Kind == StudyPlan.TreesKind)?.Model is { } json
            ? new TreeModelFile(TreeModel.Read(json), result.Study.MissingWords ?? [])
            {
                Partial = result.Partial, Derived = result.Study.Derived, Privacy = result.Study.DescribePrivacy(),
                Split = result.Study.Split,
            }
            : null;

    /// <summary>Reads the ensemble from a file, or returns null if the file holds another kind of model.</summary>
    /// <exception cref="MalformedInputException">The file is damaged.</exception>
    public static TreeModelFile? Open(string path)
    {
        using FileStream file = DurableFile.OpenRead(path);
        return Read(file, path);
    }

    /// <inheritdoc cref="Open"/>
    public static TreeModelFile? Read(Stream file, string source)
    {
        IReadOnlyDictionary<string, string> notes = SafetensorsReader.ReadNotes(file, source);
        if (!notes.TryGetValue(Note, out string? version) || notes.ContainsKey(PlanNote))
        {
            return null;
        }

        if (version != Version)
        {
            throw new MalformedInputException(
                source, $"its trees have format \"{Quote.Shorten(version)}\"; this release reads format {Version}. Upgrade FedActors.");
        }

        try
        {
            var card = ModelCard.Read(notes, source);
            Schema schema = card.Schema is { Picture: null } table ? table
                : throw new InvalidDataException("the column schema is missing");
            var label = new StudyColumn(schema.Label.Name, schema.Label.IsClass ? schema.Label.Classes : null)
            {
                Unit = notes.GetValueOrDefault(UnitNote),
            };
            TreeModel trees =
                TreeTensors.Read(SafetensorsReader.ReadModel(file, source), label, [.. schema.Columns.Select(ColumnOf)]);
            return new TreeModelFile(trees with { IsNonNegative = card.IsNonNegative }, schema.MissingWords)
            {
                Partial = PartialOf(notes.GetValueOrDefault(PartialNote)), Derived = schema.Derived, Privacy = card.Privacy,
                Split = card.Split,
            };
        }
        catch (InvalidDataException error)
        {
            throw new MalformedInputException(source, $"its trees are damaged: {error.Message}. Export the model again from its run.");
        }
    }

    public byte[] ToBytes()
    {
        var notes = new Dictionary<string, string>(Card.ToNotes()) { [Note] = Version };
        if (Partial is not null)
        {
            notes[PartialNote] = $"{Partial.Trees}/{Partial.TreesMax}";
        }

        if (Model.Label.Unit is { } unit)
        {
            notes[UnitNote] = unit;
        }

        return SafetensorsWriter.ToArray(TreeTensors.Of(Model), notes);
    }

    private static PartialTrees? PartialOf(string? note) => note is null ? null
        : note.Split('/') is [var grown, var planned] && int.TryParse(grown, CultureInfo.InvariantCulture, out int trees)
            && int.TryParse(planned, CultureInfo.InvariantCulture, out int max)
            ? new PartialTrees(trees, max)
        : throw new InvalidDataException($"{PartialNote} is \"{Quote.Shorten(note)}\"; expected two counts, such as 5/100");

    public static StudyColumn ColumnOf(SchemaColumn column) =>
        new(column.Name, column.HasCategories ? column.Categories : null)
        {
            Unit = column.Unit, IsDate = column.Kind == ColumnKind.Date, Slot = column.Slot, OtherLevel = column.OtherCategory,
        };
}
