using System.Numerics.Tensors;

namespace FedActors.Learning.Tabular;

/// <summary>
/// Any model of a table, in memory: features, then parts whose margins add up, then a link. Prediction, the warnings about new
/// rows, explanations and ONNX export know only this form. It is thread-safe.
/// </summary>
internal sealed record TableModel(ModelCard Card, ModelFeatures Features, IModelPart[] Parts, OutputLink Link)
{
    public Schema Schema => Features.Schema;

    /// <summary>What the model's file reveals about the values that it was trained on.</summary>
    public TrainedRanges Ranges { get; init; } = TrainedRanges.None;

    /// <inheritdoc cref="IPredictor.IsFloat64"/>
    public bool IsFloat64 { get; init; }

    /// <inheritdoc cref="IPredictor.FurtherScores"/>
    public IReadOnlyList<string> FurtherScores { get; init; } = [];

    /// <summary>Warnings that hold for any rows.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>Notes that hold for any rows.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>The metadata that an export has beside the card.</summary>
    public IEnumerable<KeyValuePair<string, string>> Metadata { get; init; } = [];

    /// <summary>The index of the class that each result of <see cref="Score"/> is for; null for the schema's order.</summary>
    public int[]? ScoreOrder { get; init; }

    /// <summary>Returns the same number of scores for each row, and records the problem of a row that has none.</summary>
    /// <param name="rows">At least one row.</param>
    public double[] Score(InputBlock rows)
    {
        Features.Prepare(rows);
        double[] scores = Link.Apply(ComputeMargins(rows));
        for (int at = 0; at < scores.Length; at++)
        {
            if (!double.IsFinite(scores[at]))
            {
                int row = at / (scores.Length / rows.Count);
                rows.Problems[row] ??= Features.DescribeFailure(rows, row);
            }
        }

        return ScoreOrder is { } order
            ? [.. scores.Chunk(order.Length).SelectMany(row => order.Select(index => row[index]))]
            : scores;
    }

    /// <inheritdoc cref="IModelPart.ComputeMargins"/>
    public double[] ComputeMargins(InputBlock rows)
    {
        double[] margins = Parts[0].ComputeMargins(rows);
        foreach (IModelPart part in Parts.AsSpan(1))
        {
            TensorPrimitives.Add(margins, part.ComputeMargins(rows), margins);
        }

        return margins;
    }
}

/// <summary>A summand of a model's margins: linear terms, trees or layers.</summary>
internal interface IModelPart
{
    /// <summary>Says how the part is explained; null if it gives exact SHAP values over the training rows.</summary>
    string? ExplanationNote { get; }

    /// <summary>Returns a new array with the margins, row by row.</summary>
    double[] ComputeMargins(InputBlock rows);

    /// <summary>Divides a row's margins among the columns.</summary>
    /// <param name="sums">For each margin, a sum for each of <see cref="ModelFeatures.Sources"/>, and then the bias.</param>
    void AddContributions(InputBlock rows, int row, double[][] sums);

    /// <summary>Adds the nodes that compute the margins as float64[rows, margins].</summary>
    /// <param name="features">The result of <see cref="ModelFeatures.Export"/>.</param>
    string Export(OnnxGraph graph, string[] features);
}
