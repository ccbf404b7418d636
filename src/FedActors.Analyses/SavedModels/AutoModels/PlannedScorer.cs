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

    /// <summary>Returns numbers in the label's unit or probabilities, row by row.</summary>
    public double[] Predict(PlannedRows rows)
    {
        double[] values = PredictTargets(rows);
        return rows.Simple?.Zip(values, (row, correction) => row.Correct(model.Start, correction)).ToArray() ?? values;
    }

    /// <summary>Returns the values of <see cref="ModelLoss.Predict"/>, row by row. For a forecast they are corrections.</summary>
    private double[] PredictTargets(PlannedRows rows)
    {
        int outputs = plan.Label.Outputs;
        float[][] ofTrees = _trees.Margins(new SiteData(rows.Count, rows.NameFeatures()), model.BaseMargins);
        SparseRows? design = model.Weights is [] ? null : new SparseRows(_basis, rows);
        double[]? levels = rows.Levels;
        var values = new double[rows.Count * outputs];
        for (int row = 0; row < rows.Count; row++)
        {
            Span<double> margins = values.AsSpan(row * outputs, outputs);
            for (int output = 0; output < outputs; output++)
            {
                double linear = design?.Multiply(row, model.Weights.AsSpan(output * _basis.Width, _basis.Width)) ?? 0;
                margins[output] = (levels?[row] ?? 0) + linear + ofTrees[output][row];
            }

            Loss.Predict(margins);
        }

        return values;
    }

    /// <summary>Returns the sum of the rows' measures.</summary>
    public double Measure(PlannedRows rows, double[] labels)
    {
        (double[] values, int outputs) = (PredictTargets(rows), plan.Label.Outputs);
        Numerics.OrderlessSum sum = default;
        for (int row = 0; row < rows.Count; row++)
        {
            sum.Add(Loss.Measure(values.AsSpan(row * outputs, outputs), labels[row]));
        }

        return sum.Value;
    }
}
