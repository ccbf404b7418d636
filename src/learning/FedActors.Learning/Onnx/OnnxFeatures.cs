namespace FedActors.Learning.Onnx;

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
    /// Scales the numbers in float64, as the table reader does, because float32 cannot represent a date to the minute.
    /// </summary>
    private static string Numbers(OnnxGraph graph, SchemaColumn[] columns, string values)
    {
        string ForEach(Func<SchemaColumn, double> value) => graph.Constant([.. columns.Select(value)], 1, columns.Length);
        string isGap = graph.Node("IsNaN", [values]);
        string filled = graph.Node("Where", [isGap, ForEach(column => column.FillNumber is { } fill ? (double)(float)fill : double.NaN), values]);
        string centred = graph.Node("Sub", [filled, ForEach(column => column.Mean)]);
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

/// <summary>
/// Builds regular expressions that match all spellings that <see cref="CategoryKey"/> treats as equal to a given value.
/// </summary>
internal static class WordPattern
{
    private const string Space = @"\s\x{0B}\x{85}\p{Z}";

    public static string Of(string value, bool isYesNo)
    {
        IEnumerable<string> words = isYesNo && Wording.YesOrNo(value) is { } yes ? Wording.WordsFor(yes) : [value];
        return $"(?i)[{Space}]*(?:{string.Join('|', words.Select(Word))})[{Space}]*";
    }

    private static string Word(string value)
    {
        string key = CategoryKey.Of(value);
        var pattern = new StringBuilder();
        for (int i = 0; i < key.Length; i++)
        {
            bool isBetween = key[i] == ' ' && i > 0 && i + 1 < key.Length && char.IsLetterOrDigit(key[i - 1]) && char.IsLetterOrDigit(key[i + 1]);
            pattern.Append(isBetween ? $"[{Space}_.-]+" : char.IsAscii(key[i]) && !char.IsAsciiLetterOrDigit(key[i])
                ? $@"\x{{{(int)key[i]:X}}}" : $"{key[i]}");
        }

        // Accept a trailing ".0", which programs add to whole numbers in columns with missing values.
        return key.AsSpan().TrimStart('-').ContainsAnyExceptInRange('0', '9') ? pattern.ToString() : $@"{pattern}(?:\.0+)?";
    }
}
