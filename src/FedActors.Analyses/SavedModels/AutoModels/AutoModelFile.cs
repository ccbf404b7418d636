using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Additive;
using FedActors.Analyses.SavedModels.FormulaModels;
using FedActors.Analyses.SavedModels.TreeFiles;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.SavedModels.AutoModels;

/// <summary>
/// The winner of a contest as a safetensors file: the tensors of its trees and its weights, with the plan as a note.
/// </summary>
/// <param name="MissingWords">The strings that represent a missing value in the tables, in addition to the built-in ones.</param>
internal sealed record AutoModelFile(FeaturePlan Plan, PlannedModel Model, IReadOnlyList<string> MissingWords) : IStudyModelFile
{
    private const string  PartialNote = "fedactors.partial", Weights = "linear.weights";

    // Earlier releases read this version from the note of boosted trees, and ask for an upgrade.
    private const string Version = "2", OriginVersion = "3", CalendarVersion = "4", BoundedVersion = "5";

    // The simple method of a forecast and its error scale, and the shared season. As tensors, they count for the digest.
    private const string Method = "forecast.method", ErrorScale = "forecast.error-scale", Season = "forecast.season";

    /// <summary>Whether the model's run was cut short.</summary>
    public bool IsPartial { get; init; }

    /// <inheritdoc cref="Schema.Derived"/>
    public IReadOnlyDictionary<string, string>? Derived { get; init; }

    /// <inheritdoc cref="ModelCard.Split"/>
    public SplitRecord? Split { get; init; }

    /// <summary>The label, and the inputs other than text.</summary>
    public Schema Schema => AsTrees([.. Plan.Inputs.Where(column => !column.IsText)]).Schema;

    public ModelCard Card => new() { Schema = Schema, Split = Split };

    /// <summary>The columns that are read as they are written: the texts, and those that tell series apart.</summary>
    public string[] WrittenColumns =>
    [
        .. Plan.Inputs.Where(column => column.IsText).Select(column => column.Name),
        .. Plan is { ReadsPast: true, Series: { } series } ? series.KeyColumns : [],
    ];

    /// <summary>The base margins and the trees, over the plan's features.</summary>
    public TreeModel Trees => AsTrees(PlannedModel.ListTreeColumns(Plan)).Model;

    public Sha256Digest Digest => ModelFile.Digest(CreateTensors());

    /// <summary>Returns null if the run has held no contest.</summary>
    public static AutoModelFile? Of(StudyResult result)
    {
        if (result.Analyses is not [{ Kind: StudyPlan.AutoKind, Model: { } json }])
        {
            return null;
        }

        (FeaturePlan plan, PlannedModel model) = AutoModel.Read(json);
        return new AutoModelFile(plan, model, result.Study.MissingWords ?? [])
        {
            IsPartial = result.Partial is not null, Derived = result.Study.Derived, Split = result.Study.Split,
        };
    }

    /// <summary>Returns null if the file holds another kind of model.</summary>
    /// <exception cref="MalformedInputException">The file is damaged.</exception>
    public static AutoModelFile? Read(Stream file, string source)
    {
        IReadOnlyDictionary<string, string> notes = SafetensorsReader.ReadNotes(file, source);
        if (!notes.ContainsKey(TreeModelFile.PlanNote))
        {
            return null;
        }

        if (notes.GetValueOrDefault(TreeModelFile.Note) is not (Version or OriginVersion or CalendarVersion or BoundedVersion))
        {
            throw new MalformedInputException(
                source, $"this release reads feature plans of formats {Version} to {BoundedVersion} only. Upgrade FedActors.");
        }

        try
        {
            return Read(notes, SafetensorsReader.ReadModel(file, source));
        }
        catch (Exception error) when (error is InvalidDataException or JsonException)
        {
            throw new MalformedInputException(
                source, $"its model is damaged: {error.Message.TrimEnd('.')}. Export it again from its run.");
        }
    }

    public byte[] ToBytes()
    {
        FeaturePlan noted = ReplaceSeason(Plan, []);
        var notes = new Dictionary<string, string>(new ModelCard { Split = Split }.ToNotes())
        {
            [TreeModelFile.Note] = Plan switch
            {
                { BoundsCorrections: true } => BoundedVersion,
                { DependsOnLeapYears: true } => CalendarVersion,
                { StartsAtOrigin: true } => OriginVersion,
                _ => Version,
            },
            [TreeModelFile.PlanNote] =
                JsonSerializer.Serialize(new(noted, Model.Link, MissingWords, Derived), AutoModelJson.Default.PlanNote),
        };
        if (IsPartial)
        {
            notes[PartialNote] = "true";
        }

        return SafetensorsWriter.ToArray(CreateTensors(), notes);
    }

    /// <summary>Returns what a format for boosted trees over the table's own columns cannot hold.</summary>
    public IEnumerable<string> ListExtras()
    {
        (bool Has, string What)[] parts =
        [
            (Model.Weights is not [], "linear model"),
            (Plan.Features.Any(feature => feature.Kind != FeatureKind.Value && !feature.ReadsPast), "calendar parts"),
            (Plan.ReadsPast, "lags and windows"),
            (Plan.Words.Count > 0, "hashed words"),
            (Plan.Label.IsNonNegative, "lower bound of zero"),
        ];
        return parts.Where(part => part.Has).Select(part => part.What);
    }

    /// <summary>Returns the same model as plain boosted trees, or null if it has more than these.</summary>
    public TreeModelFile? ToPlainTrees() => ListExtras().Any() ? null : AsTrees(Plan.Inputs);

    private static AutoModelFile Read(IReadOnlyDictionary<string, string> notes, ModelVector tensors)
    {
        if (JsonSerializer.Deserialize(
            notes[TreeModelFile.PlanNote], AutoModelJson.Default.PlanNote) is not { Plan: { } plan } note)
        {
            throw new InvalidDataException("the feature plan is missing");
        }

        float[] ReadTensor(string name) => tensors.Shape.Find(name) is { } tensor ? tensors[tensor].ToArray() : [];
        plan = ReplaceSeason(plan, ReadTensor(Season));
        if (plan.Validate() is { } flaw)
        {
            throw new InvalidDataException(flaw);
        }

        Link link =
            plan.Label.Links.Contains(note.Link) ? note.Link : throw new InvalidDataException("the link does not suit the label");

        TreeModel trees = TreeTensors.Read(tensors, plan.Label.Column, PlannedModel.ListTreeColumns(plan));
        float[] weights = ReadTensor(Weights);
        if (weights is not [] && weights.Length != new AdditiveBasis(plan).Width * plan.Label.Outputs)
        {
            throw new InvalidDataException($"{Weights} does not fit the feature plan");
        }

        var model = new PlannedModel(link, trees.BaseMargins, weights, trees.Trees)
        {
            Start = (SimpleMethod)ReadTensor(Method).FirstOrDefault(),
            ErrorScale = ReadTensor(ErrorScale) is [> 0 and var scale] ? scale : null,
        };
        return new AutoModelFile(plan, model, note.MissingWords ?? [])
        {
            IsPartial = notes.ContainsKey(PartialNote), Derived = note.Derived, Split = ModelCard.Read(notes, source: "").Split,
        };
    }

    private static FeaturePlan ReplaceSeason(FeaturePlan plan, float[] season)
    {
        float[]? shared = season is [] ? null : season;
        return plan.Smoothing is null ? plan : plan with { Smoothing = plan.Smoothing with { SharedSeason = shared } };
    }

    private ModelVector CreateTensors() => TreeTensors.Of(
        AsTrees([]).Model,
        (Weights, Model.Weights),
        (Method, Plan.Smoothing is null ? [] : [(float)Model.Start]),
        (ErrorScale, Model.ErrorScale is { } scale ? [scale] : []),
        (Season, Plan.Smoothing?.SharedSeason ?? []));

    private TreeModelFile AsTrees(IReadOnlyList<StudyColumn> features)
    {
        TreeObjective objective = Plan.Label.Classes switch
        {
            0 => TreeObjective.SquaredError,
            2 => TreeObjective.Logistic,
            _ => TreeObjective.Softmax,
        };
        var trees = new TreeModel(objective, Plan.Label.Column, features, Model.BaseMargins, Model.Trees);
        return new TreeModelFile(trees, MissingWords) { Derived = Derived };
    }
}
