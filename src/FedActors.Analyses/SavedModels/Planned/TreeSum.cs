using FedActors.Analyses.SavedModels.AutoModels;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.SavedModels.Planned;

/// <summary>The base margins and the boosted trees of a model.</summary>
internal sealed class TreeSum(PlanFeatures planned, TreeModel model) : IModelPart
{
    // The batch predictor always computes 64 rows, so fewer than this are quicker one by one.
    private const int BatchRowsMin = 16, StackFeaturesMax = 256;

    private readonly int[] _features = planned.Plan.SelectForTrees();
    private readonly Tree[] _trees = [.. model.Trees];
    private readonly BatchPredictor _batches = new(model.Trees, PlannedModel.ListTreeColumns(planned.Plan));

    /// <inheritdoc cref="TreeOnnx.IsLogarithm"/>
    public bool IsLogarithm { get; init; }

    public string? ExplanationNote => _trees is not [] && planned.SourceIndices.Distinct().Count() < _features.Length
        ? "a column's value is the sum over the features that are computed from it"
        : null;

    private TreeShap Shap => field ??= new(model);

    public double[] ComputeMargins(InputBlock rows)
    {
        int outputs = model.Outputs;
        var margins = new double[rows.Count * outputs];
        if (rows.Count < BatchRowsMin)
        {
            for (int row = 0; row < rows.Count; row++)
            {
                ComputeRow(rows, row, margins.AsSpan(row * outputs, outputs));
            }

            return margins;
        }

        float[][] sums = _batches.Margins(new SiteData(rows.Count, planned.Compute(rows).NameFeatures()), model.BaseMargins);
        for (int at = 0; at < margins.Length; at++)
        {
            margins[at] = sums[at % outputs][at / outputs];
        }

        return margins;
    }

    public void AddContributions(InputBlock rows, int row, double[][] sums)
    {
        var values = new float[_features.Length];
        Read(rows, row, values);
        foreach ((double[] sum, double[] own) in sums.Zip(Shap.Of(values)))
        {
            // The float32 sum of the trees has a rounding error, which an exponential would magnify.
            sum[^1] += own[^1] + (IsLogarithm ? SumTrees(values, output: 0) - own.Sum() : 0);
            for (int at = 0; at < _features.Length; at++)
            {
                sum[planned.SourceIndices[_features[at]]] += own[at];
            }
        }
    }

    public string Export(OnnxGraph graph, string[] features) =>
        new TreeOnnx(graph, model) { IsLogarithm = IsLogarithm }.Add([.. _features.Select(at => features[at])]);

    private void ComputeRow(InputBlock rows, int row, Span<double> margins)
    {
        Span<float> values =
            _features.Length <= StackFeaturesMax ? stackalloc float[_features.Length] : new float[_features.Length];
        Read(rows, row, values);
        for (int output = 0; output < margins.Length; output++)
        {
            margins[output] = SumTrees(values, output);
        }
    }

    private float SumTrees(ReadOnlySpan<float> values, int output)
    {
        (float margin, int outputs) = (model.BaseMargins[output], model.Outputs);
        for (int tree = output; tree < _trees.Length; tree += outputs)
        {
            margin += _trees[tree].Predict(values);
        }

        return margin;
    }

    private void Read(InputBlock rows, int row, Span<float> values)
    {
        for (int at = 0; at < values.Length; at++)
        {
            values[at] = TreeModel.FeatureValue(planned.Read(rows, row, _features[at]));
        }
    }
}
