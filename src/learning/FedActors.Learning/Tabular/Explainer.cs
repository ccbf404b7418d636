namespace FedActors.Learning.Tabular;

/// <summary>
/// Divides a row's prediction, or the margins of its classes, among the columns, and lists the main reasons for each outcome.
/// </summary>
internal sealed class Explainer(TableModel model)
{
    // Adverse action notices for consumer credit usually list at most four reasons.
    private const int ReasonsMax = 4;

    // Over a smaller change of the margin, the link's slope would be lost in rounding.
    private const double StepMin = 1e-9;

    private readonly IReadOnlyList<string> _classes = model.Schema.Label.Classes;

    public ExplanationNames Names => field ??= new(
        model.Features.Sources, _classes is [_, var second] ? [second] : _classes,
        _classes is [] ? ["lower", "higher"] : _classes);

    /// <summary>Says what the numbers mean.</summary>
    public IEnumerable<string> Notes
    {
        get
        {
            string sum = _classes switch
            {
                [] => "the prediction",
                [_, var second] => $"the log odds of {model.Schema.Label.Name} = {second}",
                _ => "each class's margin; the probabilities are the softmax of the margins",
            };
            string? scaling = model.Link switch
            {
                { Kind: MarginKind.Logarithm } =>
                    "they are computed for its logarithm and scaled in proportion, so they are not exact SHAP values",
                { Bounds: not null } => "where the prediction is raised to zero, they are scaled in proportion",
                _ => null,
            };
            string?[] notes = [$"the SHAP values and the bias add up to {sum}", scaling];
            return notes.Concat(model.Parts.Select(part => part.ExplanationNote)).OfType<string>().Distinct();
        }
    }

    public Explanation Explain(InputBlock rows, int row)
    {
        double[][] sums = [.. Enumerable.Range(0, model.Link.Margins).Select(_ => new double[Names.Columns.Count + 1])];
        foreach (IModelPart part in model.Parts)
        {
            part.AddContributions(rows, row, sums);
        }

        if (sums is [var first, var second])
        {
            sums = [[.. second.Zip(first, (own, other) => own - other)]];
        }

        if (model.Link is { Kind: MarginKind.Logarithm } or { Bounds: not null })
        {
            sums = [ScaleToPrediction(sums[0])];
        }

        Reason[] ListReasons(double[] parts, int sign) =>
        [
            .. Enumerable.Range(0, Names.Columns.Count).Where(column => sign * parts[column] > 0)
                .OrderByDescending(column => sign * parts[column]).Take(ReasonsMax)
                .Select(column => new Reason(Names.Columns[column], Describe(rows, row, column), sign * parts[column])),
        ];
        return sums is [var only]
            ? new Explanation(sums, [ListReasons(only, -1), ListReasons(only, 1)])
            : new Explanation(sums, [.. sums.Select(parts => ListReasons(parts, 1))]);
    }

    private static string? Format(SchemaColumn column, double value) => column switch
    {
        _ when double.IsNaN(value) => null,
        { HasCategories: true } => column.Categories[(int)value],
        { Kind: ColumnKind.Date } when value is > -700_000 and < 2_900_000 => DateTime.UnixEpoch.AddDays(value)
            .ToString(double.IsInteger(value) ? "yyyy-MM-dd" : "s", CultureInfo.InvariantCulture),
        { Unit: { } unit } => $"{value:G15} {unit}",
        _ => $"{value:G15}",
    };

    /// <summary>The rescale rule of DeepLIFT (Shrikumar, Greenside and Kundaje, 2017).</summary>
    private double[] ScaleToPrediction(double[] parts)
    {
        double bias = parts[^1], change = parts[..^1].Sum(), step = Math.Abs(change) < StepMin ? StepMin : change;
        double[] ends = model.Link.Apply([bias, bias + step]);
        return [.. parts[..^1].Select(part => part * (ends[1] - ends[0]) / step), ends[0]];
    }

    private string? Describe(InputBlock rows, int row, int column)
    {
        if (column < model.Schema.Columns.Count)
        {
            return Format(model.Schema.Columns[column], rows.GetValues(row)[column]);
        }

        if (Names.Columns[column] == model.Schema.Label.Name)
        {
            return "its earlier values";
        }

        string text = rows.Written[row][Array.IndexOf(model.Features.WrittenColumns, Names.Columns[column])];
        return text is "" ? null : Quote.Shorten(text);
    }
}
