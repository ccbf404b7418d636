namespace FedActors.Learning.Tabular;

/// <summary>A coefficient of a trained linear model, in the original units of its column.</summary>
/// <param name="Coefficients">
/// The change in the predicted value or, for classification, in the log odds of each other class relative to the first class.
/// </param>
internal sealed record LinearTerm(string Name, IReadOnlyList<double> Coefficients)
{
    /// <summary>
    /// Returns the terms for the intercept, each numeric column, and each category level relative to the category's first
    /// level. Returns null if the model is not linear in the columns of a table.
    /// </summary>
    public static IReadOnlyList<LinearTerm>? AllOf(TrainedModel model)
    {
        if (model.Card.Schema is not { Picture: null } schema || model.Spec.Sizes.Count != 2)
        {
            return null;
        }

        double[][] rows = Rows(model.ResolveScarceLevels(), schema.Label);
        double[] intercept = [.. rows.Select(row => row[^1])];
        List<LinearTerm> terms = [new("(Intercept)", intercept)];
        for (int index = 0, first = 0; index < schema.Columns.Count; first += schema.Columns[index++].Width)
        {
            (SchemaColumn column, int at) = (schema.Columns[index], first);
            for (int row = 0; row < rows.Length; row++)
            {
                intercept[row] += rows[row][at] * (column.HasCategories ? 1 : -column.Mean / column.Deviation);
            }

            terms.AddRange(column.HasCategories
                ? column.Categories.Index().Skip(1).Select(level => new LinearTerm(
                    $"{column.Name}: {level.Item} vs {column.Categories[0]}",
                    [.. rows.Select(row => row[at + level.Index] - row[at])]))
                : [new LinearTerm(NameOf(column), [.. rows.Select(row => row[at] / column.Deviation)])]);
        }

        return terms;
    }

    private static string NameOf(SchemaColumn column) =>
        (column.Kind == ColumnKind.Date ? "day" : column.Unit) is { } unit ? $"{column.Name}, per {unit}" : column.Name;

    /// <summary>Returns, for each reported output, its weights for the scaled features followed by its bias.</summary>
    private static double[][] Rows(TrainedModel model, SchemaLabel label)
    {
        (int features, IReadOnlyList<TensorShape> tensors) = (model.Spec.Features, model.Spec.Shape.Tensors);
        (float[] weights, float[] biases) = (model.Parameters[tensors[0]].ToArray(), model.Parameters[tensors[1]].ToArray());
        double[][] rows =
            [.. biases.Select((bias, row) => weights.Skip(row * features).Take(features).Append(bias).Select(w => (double)w).ToArray())];
        if (!model.IsClassifier)
        {
            return [[.. rows[0].Select((weight, at) => (weight * label.Deviation) + (at == features ? label.Mean : 0))]];
        }

        return rows.Length == 1 ? rows : [.. rows.Skip(1).Select(row => row.Zip(rows[0], (own, first) => own - first).ToArray())];
    }
}
