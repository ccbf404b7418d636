namespace FedActors.Learning.Onnx;

/// <summary>
/// Builds the part of a graph that encodes raw columns according to a <see cref="Schema"/>: it fills missing values, scales
/// numbers and one-hot encodes categories.
/// </summary>
internal static class OnnxFeatures
{
    /// <summary>
    /// Adds one input per column, and the nodes that encode them as float32[rows x features]. The result is NaN for a missing
    /// value without a fill value, and for a row with no values.
    /// </summary>
    public static string Add(OnnxGraph graph, Schema schema)
    {
        IReadOnlyList<SchemaColumn> columns = schema.Columns;
        var cells = new Cells(schema.MissingWords);
        double[] missing = cells.Numbers;
        List<string> parts = [], present = [];
        for (int start = 0, end; start < columns.Count; start = end)
        {
            // Adjacent numeric columns are scaled together.
            for (end = start + 1; end < columns.Count && !columns[start].HasCategories && !columns[end].HasCategories; end++)
            {
            }

            parts.Add(columns[start].HasCategories ? Category(graph, columns[start], cells, present) : Numbers(graph, [.. columns.Skip(start).Take(end - start)], missing, present));
        }

        // A row with no values gets NaN, unless all columns are tick-mark columns. In that case an empty row is valid and means
        // "no" in each column.
        string features = Joined(graph, parts);
        return columns.All(IsTick) ? features : graph.Node("Where", [Any(graph, Joined(graph, present)), features, graph.Constant([float.NaN], 1, 1)]);
    }

    private static bool IsTick(SchemaColumn column) => column is { Kind: ColumnKind.YesNo, FillCategory: { } fill } && Wording.YesOrNo(fill) == false;

    /// <summary>Reduces bool[rows, flags] to bool[rows, 1]: whether any flag of the row is set.</summary>
    private static string Any(OnnxGraph graph, string flags) => graph.Node(
        "Cast", [graph.Node("ReduceMax", [graph.Node("Cast", [flags], ("to", (long)OnnxType.Float)), graph.Constant([1L], 1)])], ("to", (long)OnnxType.Bool));

    private static string Joined(OnnxGraph graph, IReadOnlyList<string> parts) => parts.Count == 1 ? parts[0] : graph.Node("Concat", parts, ("axis", 1L));

    /// <summary>
    /// Scales the numbers in float64, as the table reader does, because float32 cannot represent a date to the minute.
    /// </summary>
    private static string Numbers(OnnxGraph graph, SchemaColumn[] columns, double[] missing, List<string> present)
    {
        string ForEach(Func<SchemaColumn, double> value) => graph.Constant([.. columns.Select(value)], 1, columns.Length);
        string raw = Joined(graph, [.. columns.Select(column => graph.Input(column.Name, OnnxType.Float, 1))]);
        string values = graph.Node("Cast", [raw], ("to", (long)OnnxType.Double));
        foreach (double number in missing)
        {
            // Numeric missing-value markers do not apply to dates, so compare dates with NaN, which never matches.
            string isMissing = graph.Node("Equal", [values, ForEach(column => column.Kind == ColumnKind.Number ? (float)number : double.NaN)]);
            values = graph.Node("Where", [isMissing, ForEach(_ => double.NaN), values]);
        }

        string isGap = graph.Node("IsNaN", [values]);
        present.Add(graph.Node("Not", [isGap]));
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

    private static string Category(OnnxGraph graph, SchemaColumn column, Cells cells, List<string> present)
    {
        string text = graph.Input(column.Name, OnnxType.Text, 1);
        string[] matches = [.. column.Categories.Select(value =>
            graph.Node("RegexFullMatch", [text], ("pattern", WordPattern.Of(value, column.Kind == ColumnKind.YesNo))))];
        if (column.OtherCategory is { } other)
        {
            int place = column.Categories.ToList().IndexOf(other);
            string isListed = Any(graph, Joined(graph, [.. matches, graph.Node("RegexFullMatch", [text], ("pattern", cells.MissingPattern()))]));
            matches[place] = graph.Node("Or", [matches[place], graph.Node("Not", [isListed])]);
        }

        string flags = Joined(graph, matches), known = graph.Node("Cast", [flags], ("to", (long)OnnxType.Float)), isKnown = Any(graph, flags);
        present.Add(isKnown);
        float[] missing = [.. column.Categories.Select(value => column.FillCategory is null ? float.NaN : value == column.FillCategory ? 1f : 0f)];
        return graph.Node("Where", [isKnown, known, graph.Constant(missing, 1, missing.Length)]);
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
