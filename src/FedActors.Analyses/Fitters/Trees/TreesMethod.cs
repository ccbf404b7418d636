using FedActors.Analyses.Fitters.Boosting;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Trees;

/// <summary>Gradient-boosted trees, which a run file selects with <c>model.kind = trees</c>.</summary>
internal sealed class TreesMethod : IPredictiveMethod
{
    public const string Name = StudyPlan.TreesKind;

    public string Kind => Name;

    /// <summary>Compares the predictions for a site's test rows with those of a model that it could have trained alone.</summary>
    public Func<TreeProblem, ISiteData, HeldOut, DeferredComparison>? CompareAlone { get; init; }

    int IAnalysisMethod.RoundsMax => int.MaxValue;

    /// <summary>Always empty, because this method's settings are derived from the settings of the training run.</summary>
    public IReadOnlyList<AnalysisSetting> Settings => [];

    /// <remarks>A run may let the sites' own settings determine the label and whether it is numeric.</remarks>
    public AnalysisNeeds Needs(AnalysisSettings settings)
    {
        var options = TreeOptions.Read(settings.Has("label") ? settings : settings.With("label", ""));
        string label = options.Label is "" ? "the data set's label" : options.Label;
        var needs = new AnalysisNeeds($"boosted trees that predict {label} from the other columns", [])
        {
            UsesFeatures = true, GrowsTrees = true,
        };
        return options.Label is "" ? needs : needs.WithLabel(options.Label, options.IsRegression || !settings.Has("regression"));
    }

    public Computation Create(AnalysisSettings settings, Study study) => Computation.Of(
        new TreeTraining(new TreeProblem(TreeOptions.Read(settings), study)) { CompareAlone = CompareAlone },
        TreeTrainingJson.Default);

    /// <summary>
    /// A fold's model is sent to the sites, so it contains only splits and leaf values, without node statistics.
    /// </summary>
    public Computation CreateForFold(AnalysisSettings settings, Study study) => Computation.Of(
        new BoostComputation(
            new TreeProblem(TreeOptions.Read(settings), study),
            outcome => new AnalysisResult(Name) { Model = TreePredictions.ForSites(outcome.Model) }),
        TreeTrainingJson.Default);

    public PredictionKind KindOfPrediction(AnalysisSettings settings) =>
        TreeOptions.Read(settings).IsRegression ? PredictionKind.Mean : PredictionKind.Classes;

    public Predicted Predict(AnalysisSettings settings, Study study, JsonElement model, ISiteData data) =>
        TreePredictions.Of(TreeModel.Read(model), data, [.. Enumerable.Range(0, data.Rows)]);
}
