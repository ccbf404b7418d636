using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Contests;
using FedActors.Analyses.Fitters.PrivateModels;
using FedActors.Analyses.Fitters.Trees;
using FedActors.Analyses.SavedModels.AutoModels;
using FedActors.Analyses.SavedModels.Blended;
using FedActors.Analyses.SavedModels.FormulaModels;
using FedActors.Analyses.SavedModels.Inference;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.SavedModels.Rescoring;

/// <summary>
/// A saved model as the sites get it for scoring. It has no statistics of its training rows, which may be other sites' rows.
/// </summary>
/// <param name="Fit">The method that fitted the model, with the settings that its predictions need.</param>
/// <param name="Columns">The outcome and the inputs. Sites code their tables by these instead of agreeing on columns.</param>
internal sealed record ScoredModel(AnalysisSpec Fit, IReadOnlyList<StudyColumn> Columns, JsonElement Model)
{
    /// <inheritdoc cref="Study.Label"/>
    public string? Label { get; init; }

    /// <summary>The column by which the model reads the past; null if it reads each row alone.</summary>
    public string? TimeColumn { get; init; }

    /// <inheritdoc cref="Study.Derived"/>
    public IReadOnlyDictionary<string, string>? Derived { get; init; }

    /// <summary>The new and the earlier model of a <see cref="ModelPair"/>; null for a single model.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ScoredModel>? Pair { get; init; }

    /// <summary>Returns null for a model that is trained in rounds.</summary>
    /// <exception cref="MalformedInputException">The file is damaged.</exception>
    public static ScoredModel? Read(SavedModel saved)
    {
        SiteModelFile.RefuseInRun(saved.Notes, saved.Path);
        if (saved.ReadTrees() is { Model: var trees } file)
        {
            AnalysisSpec fit = DescribeFit(StudyPlan.TreesKind, trees.Label);
            return new(fit, [trees.Label, .. trees.Features], TreePredictions.ForSites(trees))
            {
                Label = trees.Label.Name, Derived = file.Derived,
            };
        }

        if (saved.ReadAuto() is { } auto)
        {
            return ReadWinner(auto);
        }

        return saved.ReadFitted() is FittedModel { Note: var note }
            ? new(note.Analysis, note.Columns, note.Result.Model!.Value) { Derived = note.Derived }
            : null;
    }

    /// <summary>Returns null unless the file holds a linear model or network of a table from <c>person-privacy</c>.</summary>
    /// <inheritdoc cref="Read"/>
    public static ScoredModel? ReadPrivateLayers(SavedModel saved)
    {
        if (saved.Card is not { Privacy: not null, Round: null, Architecture: not null, Schema: { Picture: null } schema })
        {
            return null;
        }

        StudyColumn[] columns = TableInputs.ListColumns(schema);
        JsonElement model = PrivateModelFile.ToJson((saved.ReadDense().Parameters, saved.Card));
        return new(DescribeFit(StudyPlan.PrivateModelKind, columns[0]), columns, model) { Label = schema.Label.Name };
    }

    /// <exception cref="MalformedInputException">The bytes are not from <see cref="ToBytes"/>.</exception>
    public static ScoredModel FromBytes(byte[] json)
    {
        try
        {
            return JsonSerializer.Deserialize(json, ScoreJson.Default.ScoredModel) is { Fit: not null, Columns: not null } model
                ? model
                : throw new JsonException();
        }
        catch (JsonException)
        {
            throw new MalformedInputException("model.from", "this is no model for scoring. Name the model's file.");
        }
    }

    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(this, ScoreJson.Default.ScoredModel);

    /// <summary>Returns the analysis that the sites approve. It names this very model by its digest.</summary>
    public AnalysisSpec PlanScoring()
    {
        var settings = new SortedDictionary<string, IReadOnlyList<string>>(Fit.Settings.ToDictionary(), StringComparer.Ordinal)
        {
            [ScoreMethod.FittedBy] = [Fit.Kind],
            [ScoreMethod.Digest] = [PageStore.KeyOf(ToBytes())],
            [ScoreMethod.Columns] = [.. Columns.Where(column => !column.IsText).Select(column => column.Name)],
        };
        return new AnalysisSpec(StudyPlan.ScoreKind, StudyPlan.ScoreKind, settings);
    }

    private static ScoredModel ReadWinner(AutoModelFile file)
    {
        (FeaturePlan plan, StudyColumn label) = (file.Plan, file.Plan.Label.Column);
        AnalysisSpec fit = DescribeFit(StudyPlan.AutoKind, label).With("candidates", AutoOptions.Linear);
        if (plan.Series is { } series)
        {
            fit = fit.With("time-column", series.Time);
            fit = series.Key is { } key ? fit.With("series", key) : fit;
            fit = series.Calendar is null ? fit : fit.With(AutoMethod.StepSetting, series.Describe(1));
            fit = series.HasLocalCalendar ? fit.With(StudyPlan.LocalCalendarSetting, "true") : fit;
            fit = plan.BoundsCorrections ? fit.With(StudyPlan.BoundedCorrectionsSetting, "true") : fit;
        }

        PlannedModel bare = file.Model with { Trees = TreeCodec.Decode(TreeCodec.ForSites(file.Model.Trees)) };
        return new(fit, [.. plan.Inputs.Prepend(label).DistinctBy(column => column.Name)], new AutoModel(plan, bare).ToJson())
        {
            Label = label.Name, TimeColumn = plan.Series?.Time, Derived = file.Derived,
        };
    }

    public static AnalysisSpec DescribeFit(string kind, StudyColumn label) => new(kind, kind,
        new Dictionary<string, IReadOnlyList<string>>
        {
            ["label"] = [label.Name], ["regression"] = [label.Levels is null ? "true" : "false"],
        });
}
