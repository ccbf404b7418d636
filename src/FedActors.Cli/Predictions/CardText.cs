namespace FedActors.Cli.Predictions;

/// <summary>Formats the columns and classes recorded in a model file as text.</summary>
internal static class CardText
{
    private const int ColumnsMax = 20, ValuesMax = 10;

    public static IEnumerable<string> Lines(ModelCard card)
    {
        if (card.Architecture is { } model)
        {
            string hidden = model.Kind != "mlp" ? "" : $", {Word(model.Activation)}{(model.Normalisation == Normalisation.None ? "" : $" after {Word(model.Normalisation)} normalisation")}";
            yield return $"model: {model.Kind}{hidden}";
        }

        if (card.Settings is not (null or ModelOptions.NoSettings))
        {
            yield return $"model.settings: {card.Settings}";
        }

        if (card.Schema is not { } schema)
        {
            yield break;
        }

        SchemaLabel label = schema.Label;
        yield return label.IsClass ? $"predicts {label.Name}: {Some(label.Classes)}" : $"predicts {label.Name}: a number, {Scale(label.Mean, label.Deviation)}";
        if (schema.Picture is { } picture)
        {
            yield return $"from images of shape {picture} (channels, height, width)";
            yield break;
        }

        yield return $"from {Figures.Count(schema.Columns.Count, "column")}, {Figures.Count(schema.FeatureCount, "feature")}:";
        foreach (SchemaColumn column in schema.Columns.Take(ColumnsMax))
        {
            string values = column.HasCategories ? Some(column.Categories) : $"{Word(column.Kind)}, {Scale(column.Mean, column.Deviation)}";
            string? fill = column.FillCategory ?? (column.FillNumber is { } number ? Number(number) : null);
            yield return $"  {column.Name}: {values}{(fill is null ? "" : $"; missing values count as {fill}")}";
        }

        if (schema.Columns.Count > ColumnsMax)
        {
            yield return $"  and {schema.Columns.Count - ColumnsMax} more";
        }

        if (schema.MissingWords.Count > 0)
        {
            yield return $"{(schema.MissingWords.Contains("") ? "the only" : "additional")} markers for missing values: "
                + $"{Some(schema.MissingWords)}";
        }
    }

    private static string Word<TEnum>(TEnum value)
        where TEnum : struct, Enum => $"{value}".ToLowerInvariant();

    private static string Scale(double mean, double deviation) => mean == 0 && deviation == 1 ?
        "unscaled" : $"mean {Number(mean)}, standard deviation {Number(deviation)}";

    private static string Number(double value) => $"{value:0.####}";

    public static string Some(IReadOnlyList<string> values) => string.Join(", ", values.Take(ValuesMax)) + (values.Count > ValuesMax ? $" and {values.Count - ValuesMax} more" : "");
}
