namespace FedActors.Sites.Records;

/// <summary>
/// Exports a site's log as CSV, one line per entry with all fields. Cells that look like spreadsheet formulas are escaped.
/// </summary>
internal static class SiteLogCsv
{
    private const string Noise = "noise", Contents = "contents";

    private static readonly (string Name, Func<SiteLogEntry, string?> Cell)[] Columns =
    [
        ("time", entry => entry.Time == default ? null : entry.Time.UtcDateTime.ToString("O", CultureInfo.InvariantCulture)),
        ("event", entry => SettingType.Kebab(entry.Event)),
        ("kind", entry => entry.Kind),
        ("run", entry => entry.Run),
        ("data_set", entry => entry.DataSet),
        ("round", entry => entry.Round?.ToString(CultureInfo.InvariantCulture)),
        ("decision", entry => entry.Decision),
        ("summary", entry => entry.Summary),
        ("bytes", entry => entry.Bytes?.ToString(CultureInfo.InvariantCulture)),
        ("digest", entry => entry.Digest),
        ("masked", entry => entry.Masked is { } masked ? masked ? "true" : "false" : null),
        ("values", entry => entry.Values is { } values ? SiteText.Json(values) : null),
        ("project", entry => entry.Project),
        ("by", entry => entry.By),
        (Noise, entry => entry.Noise is { } noise ? SettingType.Kebab(noise) : null),
        (Contents, entry => string.Join("; ", entry.Contents ?? [])),
    ];

    /// <summary>Returns the header and the entries, each with its line terminator.</summary>
    /// <param name="withNoise">False for a seed node's audit log, whose entries are no releases of a site.</param>
    public static IEnumerable<string> Lines(IEnumerable<SiteLogEntry> entries, bool withNoise = true)
    {
        var columns = Array.FindAll(Columns, column => withNoise || column.Name is not (Noise or Contents));
        return entries.Select(entry => Line(columns.Select(column => column.Cell(entry))))
            .Prepend(Line(columns.Select(column => column.Name)));
    }

    private static string Line(IEnumerable<string?> cells) =>
        $"{string.Join(',', cells.Select(cell => CsvText.Cell(SafeText.Visible(cell ?? ""))))}\n";
}
