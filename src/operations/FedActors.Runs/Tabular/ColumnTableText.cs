namespace FedActors.Runs.Tabular;

/// <summary>Formats a table of columns as a file of settings, and for the screen.</summary>
internal static class ColumnTableText
{
    // A longer table shows only the columns that are no plain features.
    private const int ShownMax = 40;

    private const string Heading = """
        # The table of columns. To correct a column, change its kind or its role.
        #   kind: number, date, category, yes-no or text
        #   role: feature, label, person, row-key, time, series or unused
        # "guess" and "given" record the role that was guessed or that another setting gave. A role that differs is your own.
        # A site applies its rule for identifiers to every feature that its owner has not stated.

        """;

    public static string FormatFile(ColumnTable table)
    {
        static string Field<T>(string name, T? value)
            where T : struct, Enum => value is { } given ? $"{name} = {SettingType.Kebab(given)}," : "";
        IEnumerable<string[]> rows = table.Entries.Select(entry => new[]
        {
            HoconText.Quoted(entry.Name), "{", Field("kind", entry.Kind), Field("role", entry.Role),
            Field("guess", entry.Guess) + Field("given", entry.Given), $"{string.Join(", ", ListDetails(entry))} }}",
        });
        string lines = string.Concat(Align(rows, " ").Select(line => $"  {line}\n"));
        return $"{Heading}data.{ColumnTableSettings.Name} {{\n{lines}}}\n";
    }

    public static IEnumerable<string> FormatLines(ColumnTable table)
    {
        ColumnEntry[] shown = [.. table.Entries
            .Where(entry => table.Entries.Count <= ShownMax || entry.Role != ColumnUse.Feature).Take(ShownMax)];
        IEnumerable<string[]> rows = shown.Select(entry => new[]
        {
            entry.Name, entry.Kind is { } kind ? SettingType.Kebab(kind) : "", SettingType.Kebab(entry.Role ?? ColumnUse.Feature),
            entry.Reason ?? "",
        });
        int others = table.Entries.Count - shown.Length;
        string[] rest = others == 0 ? [] : [$"and {Figures.Count(others, "more column")}"];
        return Align(rows.Prepend(["column", "kind", "role", "reason"]), "  ").Concat(rest)
            .Select(line => $"  {SafeText.Visible(line)}");
    }

    private static IEnumerable<string> ListDetails(ColumnEntry entry)
    {
        if (entry.Unit is { } unit)
        {
            yield return $"unit = {HoconText.Quoted(unit)}";
        }

        if (entry.Reason is { } reason)
        {
            yield return $"reason = {HoconText.Quoted(reason)}";
        }

        if (entry.Levels is { } levels)
        {
            yield return $"levels = [{string.Join(", ", levels.Select(HoconText.Quoted))}]";
        }
    }

    private static IEnumerable<string> Align(IEnumerable<string[]> cells, string gap)
    {
        string[][] rows = [.. cells];
        int[] widths = [.. rows[0].Select((_, place) => rows.Max(row => TextWidth.Measure(row[place])))];
        return rows.Select(row => string.Join(gap, row.Zip(widths, TextWidth.AlignLeft)).TrimEnd());
    }
}
