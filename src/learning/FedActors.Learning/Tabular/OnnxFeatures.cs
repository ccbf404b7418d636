namespace FedActors.Learning.Tabular;

/// <summary>
/// Builds the part of a graph that encodes raw columns according to a <see cref="Schema"/>: it fills missing values, scales
/// numbers and one-hot encodes categories.
/// </summary>
internal static class OnnxFeatures
{
    /// <summary>Returns float32[rows, features], with NaN for a missing value without a fill value.</summary>
    /// <param name="values">The result of <see cref="OnnxColumns.Add"/>.</param>
    public static string Add(OnnxGraph graph, Schema schema, string[] values)
    {
        SchemaColumn[] columns = [.. schema.Columns];
        List<string> parts = [];
        for (int start = 0, end; start < columns.Length; start = end)
        {
            // Adjacent numeric columns are scaled together.
            for (end = start + 1; end < columns.Length && !columns[start].HasCategories && !columns[end].HasCategories; end++)
            {
            }

            string joined = graph.Join(values[start..end]);
            parts.Add(columns[start].HasCategories
                ? Category(graph, columns[start], joined)
                : Numbers(graph, columns[start..end], joined));
        }

        return graph.Join(parts);
    }

    /// <summary>
    /// Rounds the numbers to float32 and scales them in float64, as the table reader does. An input can be float64, because
    /// another part of the model needs that.
    /// </summary>
    private static string Numbers(OnnxGraph graph, SchemaColumn[] columns, string values)
    {
        string ForEach(Func<SchemaColumn, double> value) => graph.Constant([.. columns.Select(value)], 1, columns.Length);
        float[] fills = [.. columns.Select(column => (float)(column.FillNumber ?? double.NaN))];
        string rounded = graph.Cast(values, OnnxType.Float), isGap = graph.Node("IsNaN", [values]);
        string filled = graph.Node("Where", [isGap, graph.Constant(fills, 1, fills.Length), rounded]);
        string centred = graph.Node("Sub", [graph.Cast(filled, OnnxType.Double), ForEach(column => column.Mean)]);
        string scaled = graph.Node("Div", [centred, ForEach(column => column.Deviation)]);
        if (columns.Any(column => column.Limit is not null))
        {
            // Comparisons with NaN are always false, so a missing value stays missing after clipping.
            string above = ForEach(column => column.Limit ?? double.PositiveInfinity), below = ForEach(column => -column.Limit ?? double.NegativeInfinity);
            scaled = graph.Node("Where", [graph.Node("Greater", [scaled, above]), above, scaled]);
            scaled = graph.Node("Where", [graph.Node("Less", [scaled, below]), below, scaled]);
        }

        return graph.Node("Cast", [scaled], ("to", (long)OnnxType.Float));
    }

    private static string Category(OnnxGraph graph, SchemaColumn column, string level)
    {
        string known = graph.Cast(graph.Apply("Equal", level, graph.Row([.. Enumerable.Range(0, column.Width)])), OnnxType.Float);
        float[] missing = [.. column.Categories.Select(value => column.FillCategory is null ? float.NaN : value == column.FillCategory ? 1f : 0f)];
        return graph.Node("Where", [graph.Apply("IsNaN", level), graph.Constant(missing, 1, missing.Length), known]);
    }
}
