namespace FedActors.Cli.Screens;

/// <summary>Formats a table's columns as text, with the settings that a run needs to read the table.</summary>
internal static class TableScreen
{
    private const int NameMax = 32, ValuesMax = 6, ColumnsMax = 200;

    public static IEnumerable<string> Of(TableProfile profile, TableOptions options, IReadOnlyList<string> settings)
    {
        yield return $"{profile.Source}: {profile.Rows} rows, {profile.Columns.Count} columns";
        foreach (string note in profile.Notes)
        {
            yield return $"  {note}";
        }

        yield return "";
        ColumnProfile[] shown = [.. profile.Columns.Take(ColumnsMax)];
        ColumnProfile? label = options.Label is { } name ? profile.Find(name) : null;
        string[][] rows = [["column", "read as", "missing", "values"], .. shown.Select(column => RowOf(column, column == label))];
        int[] widths = [.. Enumerable.Range(0, 3).Select(cell => rows.Max(row => TextWidth.Measure(row[cell])))];
        foreach (string[] row in rows)
        {
            string heading = TextWidth.AlignLeft(row[0], widths[0]);
            yield return $"  {heading}  {row[1].PadRight(widths[1])}  {row[2].PadLeft(widths[2])}  {row[3]}".TrimEnd();
        }

        if (profile.Columns.Count > ColumnsMax)
        {
            yield return $"  and {profile.Columns.Count - ColumnsMax} more columns";
        }

        yield return "";
        yield return "For the run file:";
        yield return "";
        yield return "data {";
        yield return "  source = csv";
        yield return "  csv {";
        yield return $"    file = {Quoted(profile.Source)}";
        yield return options.Label is { } wanted ? $"    label = {Quoted(wanted)}" : "    label = ?   # the column to predict";
        if (options.IsRegression)
        {
            yield return "    regression = true";
        }

        foreach (string setting in settings.Where(setting => setting.StartsWith("data.csv.", StringComparison.Ordinal)
            && !setting.StartsWith("data.csv.label=", StringComparison.Ordinal)
            && !setting.StartsWith("data.csv.regression=", StringComparison.Ordinal)))
        {
            int equals = setting.IndexOf('=', StringComparison.Ordinal);
            yield return $"    {setting["data.csv.".Length..equals]} = {ValueOf(setting[(equals + 1)..])}";
        }

        yield return "  }";
        foreach ((string derived, string definition) in options.Conversions?.ToArray() ?? [])
        {
            yield return $"  derive.{Quoted(derived)} = {Quoted(definition)}";
        }

        yield return "}";
        if (options.IsRegression)
        {
            yield return "model.kind = linear";
        }

        foreach (string line in SchemaLines(profile, options))
        {
            yield return line;
        }
    }

    /// <summary>
    /// Formats the table's schema for a seed node's run file. Scales are omitted, because they are computed over all sites.
    /// </summary>
    private static IEnumerable<string> SchemaLines(TableProfile profile, TableOptions options)
    {
        if (options.Label is null || profile.Columns.Count > ColumnsMax || profile.Columns.Any(column => column.Doubt is not null))
        {
            yield break;
        }

        Schema schema = SchemaFit.Of(profile, options);
        yield return "";
        yield return "For a seed node's run file, to declare the columns of the sites' tables (optional; by default the sites "
            + "agree on a schema):";
        yield return "";
        yield return "data {";
        yield return "  source = declared";
        yield return "  schema {";
        yield return $"    label = {Quoted(schema.Label.Name)}";
        if (schema.Label.IsClass)
        {
            yield return $"    classes = [{string.Join(", ", schema.Label.Classes.Select(Quoted))}]";
        }

        if (schema.MissingWords.Count > 0)
        {
            yield return $"    missing-words = [{string.Join(", ", schema.MissingWords.Select(Quoted))}]";
        }

        yield return "    columns = [";
        foreach (SchemaColumn column in schema.Columns)
        {
            string kind = column.Kind == ColumnKind.YesNo ? "yes-no" : column.Kind.ToString().ToLowerInvariant();
            string values = column.HasCategories ? $", values = [{string.Join(", ", column.Categories.Select(Quoted))}]" : "";
            string other = column.OtherCategory is { } rest ? $", other = {Quoted(rest)}" : "";
            yield return $"      {{ name = {Quoted(column.Name)}, kind = {kind}{values}{other} }}";
        }

        yield return "    ]";
        yield return "  }";
        yield return "}";
    }

    private static string[] RowOf(ColumnProfile column, bool isLabel)
    {
        string kind = column.Kind switch { ColumnKind.YesNo => "yes/no", var other => other.ToString().ToLowerInvariant() };
        string values = column.Levels.Count > 0
            ? string.Join(", ", column.Levels.OrderByDescending(category => category.Count).Take(ValuesMax)
                .Select(category => $"{Short(category.Value)} ({category.Count})"))
                + (column.Levels.Count > ValuesMax ? $" and {column.Levels.Count - ValuesMax} more" : "")
            : column.Quantiles.Count == 0 ? ""
            : column.Kind == ColumnKind.Date ? $"{DateOf(column.Quantiles[0])} to {DateOf(column.Quantiles[^1])}"
            : $"{Figures.Value(column.Quantiles[0])} to {Figures.Value(column.Quantiles[^1])}, mean {Figures.Value(column.Mean)}";
        string read = isLabel ? $"{kind}, to predict" : column.PassedOver is not null || column.IsConstant ?
            "skipped" : column.Doubt is not null ?
            "ambiguous" : kind;
        string why = (column.Doubt ?? column.PassedOver ?? (column.IsConstant ? "it has at most one distinct "
            + "value" : null)) is { } reason && !isLabel ? $"{reason}{(values.Length > 0 && column.Doubt is null ? $": {values}" : "")}" : values;
        return [Short(column.Name), read, column.Missing == 0 ? "" : column.Missing.ToString(NumberFormatInfo.InvariantInfo), why];
    }

    private static string DateOf(double days) => DateTime.UnixEpoch.AddDays(days).ToString(days is >= 0 and < 1 ? "HH:mm" : "yyyy-MM-dd", DateTimeFormatInfo.InvariantInfo);

    private static string Short(string text) => text.Length <= NameMax ? text : $"{text[..NameMax]}...";

    private static string Quoted(string text) =>
        text.Length > 0 && text.All(c => char.IsAsciiLetterOrDigit(c) || c == '_') ? text : $"\"{string.Concat(text.Select(Escaped))}\"";

    /// <summary>
    /// Escape line breaks and control characters, so that the printed settings can be pasted into a file unchanged.
    /// </summary>
    private static string Escaped(char letter) => letter switch
    {
        '"' or '\\' => $"\\{letter}",
        '\n' => "\\n",
        _ when char.GetUnicodeCategory(letter) is UnicodeCategory.Control or UnicodeCategory.Format or UnicodeCategory.LineSeparator
            or UnicodeCategory.ParagraphSeparator => $"\\u{(int)letter:X4}",
        _ => $"{letter}",
    };

    // Quotes a value unless it is already a HOCON list, object or quoted string.
    private static string ValueOf(string value) => value is ['[' or '{' or '"', ..] ? value : Quoted(value);
}
