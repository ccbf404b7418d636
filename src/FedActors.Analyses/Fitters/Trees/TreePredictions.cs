using FedActors.Analyses.Fitters.Boosting;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Trees;

/// <summary>Predicts a site's held-out rows with a model from the seed node.</summary>
internal static class TreePredictions
{
    /// <summary>
    /// Returns the model without node statistics (Hessian sums and gains), because they would disclose information about other
    /// sites' rows.
    /// </summary>
    public static JsonElement ForSites(TreeModel model) =>
        (model with { Trees = TreeCodec.Decode(TreeCodec.ForSites(model.Trees)) }).ToJson();

    /// <summary>
    /// Returns each row's prediction: a number for regression, the probability of the second class for two classes, or one
    /// probability per class otherwise.
    /// </summary>
    public static Predicted Of(TreeModel model, ISiteData data, int[] rows)
    {
        float[][] margins = [.. model.BaseMargins.Select(margin => Enumerable.Repeat(margin, rows.Length).ToArray())];
        SiteMargins.Add(model.Trees, model.Features, data, rows, margins);
        double[] values = new double[rows.Length * model.Outputs], outcomes = new double[rows.Length];
        var probabilities = new double[model.Label.Levels?.Count ?? 0];
        ReadOnlySpan<double> labels = data[model.Label.Name];
        for (int at = 0; at < rows.Length; at++)
        {
            outcomes[at] = labels[rows[at]];
            if (probabilities.Length == 0)
            {
                values[at] = model.IsNonNegative ? Math.Max(0, margins[0][at]) : margins[0][at];
                continue;
            }

            TestMetrics.Probabilities(margins, at, probabilities);
            probabilities.AsSpan(^model.Outputs..).CopyTo(values.AsSpan(at * model.Outputs));
        }

        return new Predicted(values, outcomes);
    }
}
