using FedActors.Analyses.Boosting;
using FedActors.Analyses.TreeModels;

namespace FedActors.Analyses.Trees;

/// <summary>Gradient-boosted trees, which a run file selects with <c>model.kind = trees</c>.</summary>
internal sealed class TreesMethod : IPredictiveMethod
{
    public const string Name = "trees";

    public string Kind => Name;

    int IAnalysisMethod.RoundsMax => int.MaxValue;

    public IReadOnlyList<AnalysisSetting> Settings => [];

    public AnalysisNeeds Needs(AnalysisSettings settings)
    {
        var options = TreeOptions.Read(settings);
        return new AnalysisNeeds($"boosted trees that predict {options.Label}", [options.Label])
        {
            Outcome = options.Label, Categorical = options.IsRegression ? [] : [options.Label],
        };
    }

    public Computation Create(AnalysisSettings settings, Study study) => Computation.Of(
        new BoostComputation(
            new TreeProblem(TreeOptions.Read(settings), study),
            outcome => new AnalysisResult($"Boosted trees for {outcome.Model.Label.Name}") { Model = outcome.Model.ToJson() }),
        BoostJson.Default);

    public PredictionKind KindOfPrediction(AnalysisSettings settings) =>
        TreeOptions.Read(settings).IsRegression ? PredictionKind.Mean : PredictionKind.Classes;

    public Predicted Predict(AnalysisSettings settings, Study study, JsonElement model, ISiteData data)
    {
        var trees = TreeModel.Read(model);
        float[][] margins = [.. trees.BaseMargins.Select(margin => Enumerable.Repeat(margin, data.Rows).ToArray())];
        SiteMargins.Add(trees.Trees, trees.Features, data, [.. Enumerable.Range(0, data.Rows)], margins);
        int classes = trees.Label.Levels?.Count ?? 0;
        double[] values = classes == 0 ? [.. margins[0].Select(margin => (double)margin)] : new double[data.Rows * classes];
        for (int row = 0; row < data.Rows && classes > 0; row++)
        {
            TestMetrics.Probabilities(margins, row, values.AsSpan(row * classes, classes));
        }

        return new Predicted(values, data[trees.Label.Name].ToArray());
    }
}
