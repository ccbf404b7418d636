using FedActors.Analyses.TreeModels;

namespace FedActors.Analyses.TreeInference;

/// <summary>Explains a row's prediction with SHAP values, and lists the columns that contribute most to each outcome.</summary>
internal sealed class TreeExplainer(TreeModel model)
{
    // The maximum number of reasons listed for a prediction. Adverse action notices for consumer credit usually list at
    // most four.
    private const int ReasonsMax = 4;

    private readonly TreeShap _shap = new(model);

    public ExplanationNames Names { get; } = new(
        [.. model.Features.Select(column => column.Name)],
        model.Objective == TreeObjective.Logistic ? [model.Label.Levels![1]] : model.Label.Levels ?? [],
        model.Label.Levels ?? ["lower", "higher"]);

    public string Meaning => "the SHAP values and the bias add up to " + model.Objective switch
    {
        TreeObjective.Logistic => $"the log odds of {model.Label.Name} = {model.Label.Levels![1]}",
        TreeObjective.Softmax => "each class's margin; the probabilities are the softmax of the margins",
        _ => "the prediction",
    };

    /// <param name="values">For each feature, a number, a level index, or NaN for a missing value.</param>
    public Explanation Explain(double[] values)
    {
        double[][] contributions = _shap.Of(Array.ConvertAll(values, TreeModel.FeatureValue));
        Reason[] Strongest(double[] margin, int sign) =>
        [
            .. Enumerable.Range(0, values.Length).Where(feature => sign * margin[feature] > 0)
                .OrderByDescending(feature => sign * margin[feature]).Take(ReasonsMax)
                .Select(feature => new Reason(Names.Columns[feature], TextOf(feature, values[feature]), sign * margin[feature])),
        ];
        return new Explanation(contributions, contributions is [var only]
            ? [Strongest(only, -1), Strongest(only, 1)] : [.. contributions.Select(margin => Strongest(margin, 1))]);
    }

    private string? TextOf(int feature, double value) => double.IsNaN(value) ? null : model.Features[feature] switch
    {
        { Levels: { } levels } => levels[(int)value],
        { IsDate: true } when value is > -700_000 and < 2_900_000 =>
            DateTime.UnixEpoch.AddDays(value)
                .ToString(double.IsInteger(value) ? "yyyy-MM-dd" : "s", CultureInfo.InvariantCulture),
        { Unit: { } unit } => $"{value:G15} {unit}",
        _ => $"{value:G15}",
    };
}
