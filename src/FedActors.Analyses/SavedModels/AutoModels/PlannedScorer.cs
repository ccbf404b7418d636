using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Additive;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.SavedModels.AutoModels;

/// <summary>Applies a <see cref="PlannedModel"/> to planned rows. Thread-safe.</summary>
internal sealed class PlannedScorer(FeaturePlan plan, PlannedModel model)
{
    private readonly AdditiveBasis _basis = new(plan);
    private readonly BatchPredictor _trees = new(model.Trees, PlannedModel.ListTreeColumns(plan));

    public ModelLoss Loss { get; } = new(plan.Label, model.Link);

    private WeightBatch Weights => field ??= new(_basis.Width, model.Weights);

    /// <summary>Returns numbers in the label's unit or probabilities, row by row.</summary>
    public double[] Predict(PlannedRows rows)
    {
        double[] values = PredictTargets(rows);
        return rows.Simple?.Zip(values, (row, correction) => row.Correct(model.Start, correction)).ToArray() ?? values;
    }

    /// <summary>Returns the sum of the rows' measures.</summary>
    public double Measure(PlannedRows rows, double[] labels) => Measure(PredictTargets(rows), labels);

    /// <summary>The same for margins that have been computed already. It overwrites them.</summary>
    public double MeasureMargins(double[] margins, double[] labels) => Measure(ApplyLink(margins), labels);

    /// <summary>Returns the margins, row by row.</summary>
    public double[] ComputeMargins(PlannedRows rows) => Combine(rows, ComputeLinear(rows), ComputeTrees(rows));

    /// <summary>
    /// Returns a function that gives <see cref="Measure(PlannedRows, double[])"/> if some features are taken from other rows. It
    /// computes only what depends on those features.
    /// </summary>
    public Func<int[], double> PrepareSwaps(PlannedRows own, PlannedRows other, double[] labels)
    {
        (double[]? linear, float[][] ofTrees, int[] ofSplit) = (ComputeLinear(own), ComputeTrees(own), plan.SelectForTrees());
        HashSet<int> split =
            [.. model.Trees.SelectMany(tree => tree.Nodes).Where(node => !node.IsLeaf).Select(node => ofSplit[node.Feature])];
        PlannedRows Swap(int[] features) =>
            own with { Features = [.. own.Features.Select((cells, at) => features.Contains(at) ? other.Features[at] : cells)] };
        return features => MeasureMargins(
            Combine(
                own, linear is null ? null : SwapTerms(linear, features, own, other),
                split.Overlaps(features) ? ComputeTrees(Swap(features)) : ofTrees),
            labels);
    }

    /// <summary>Returns the values of <see cref="ModelLoss.Predict"/>, row by row. For a forecast they are corrections.</summary>
    private double[] PredictTargets(PlannedRows rows) => ApplyLink(ComputeMargins(rows));

    private double[]? ComputeLinear(PlannedRows rows) =>
        model.Weights is [] ? null : Weights.Multiply(_basis, rows);

    private float[][] ComputeTrees(PlannedRows rows) =>
        _trees.Margins(new SiteData(rows.Count, rows.NameFeatures()), model.BaseMargins);

    private double[] SwapTerms(double[] linear, int[] features, PlannedRows own, PlannedRows other)
    {
        var part = new AdditiveBasis(plan with { Features = Array.ConvertAll(features, at => plan.Features[at]), Words = [] });
        var weights = new float[part.Width * plan.Label.Outputs];
        for (int output = 0; output < plan.Label.Outputs; output++)
        {
            foreach ((int feature, int start) in features.Zip(part.Starts))
            {
                model.Weights
                    .AsSpan((output * _basis.Width) + _basis.Starts[feature], AdditiveBasis.WidthOf(plan.Features[feature]))
                    .CopyTo(weights.AsSpan((output * part.Width) + start));
            }
        }

        var batch = new WeightBatch(part.Width, weights);
        double[] Multiply(PlannedRows rows) =>
            batch.Multiply(part, rows with { Features = Array.ConvertAll(features, at => rows.Features[at]) });
        (double[] removed, double[] added) = (Multiply(own), Multiply(other));
        return [.. linear.Select((sum, at) => sum + (added[at] - removed[at]))];
    }

    private double[] Combine(PlannedRows rows, double[]? linear, float[][] ofTrees)
    {
        (int outputs, double[]? levels) = (plan.Label.Outputs, rows.Levels);
        var values = new double[rows.Count * outputs];
        for (int row = 0; row < rows.Count; row++)
        {
            Span<double> margins = values.AsSpan(row * outputs, outputs);
            for (int output = 0; output < outputs; output++)
            {
                margins[output] = (levels?[row] ?? 0) + (linear?[(row * outputs) + output] ?? 0) + ofTrees[output][row];
            }
        }

        return values;
    }

    private double[] ApplyLink(double[] margins)
    {
        int outputs = plan.Label.Outputs;
        for (int start = 0; start < margins.Length; start += outputs)
        {
            Loss.Predict(margins.AsSpan(start, outputs));
        }

        return margins;
    }

    private double Measure(double[] values, double[] labels)
    {
        int outputs = plan.Label.Outputs;
        Numerics.OrderlessSum sum = default;
        for (int row = 0; row < values.Length / outputs; row++)
        {
            sum.Add(Loss.Measure(values.AsSpan(row * outputs, outputs), labels[row]));
        }

        return sum.Value;
    }
}
