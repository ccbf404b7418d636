namespace FedActors.Reports.Pages;

/// <summary>A table of a comparison, as plain text. The first cell of a row is its heading.</summary>
internal sealed record ComparisonTable(string Title, string[] Heads, IReadOnlyList<string[]> Rows, IReadOnlyList<string> Notes)
{
    /// <summary>Returns the table in aligned columns, followed by its notes.</summary>
    public IEnumerable<string> ToLines()
    {
        string[][] rows = [Heads, .. Rows];
        int[] widths = [.. Heads.Select((_, column) => rows.Max(row => row[column].Length))];
        IEnumerable<string> lines = rows.Select(row => string.Join("  ", row.Zip(widths, (cell, width) => cell.PadRight(width))));
        return [.. lines.Select(line => line.TrimEnd()), "", .. Notes];
    }
}

/// <summary>The page of every comparison: of a sweep's trials, of policies, and of the runs in a scenario's table.</summary>
internal sealed record ComparisonPage(string Name, string Description)
{
    /// <summary>A wide chart above the tables, as SVG with its own colours; null for none.</summary>
    public (string Title, string Svg)? MainChart { get; init; }

    public required IReadOnlyList<ComparisonTable> Tables { get; init; }

    /// <summary>Small charts below the tables, as HTML.</summary>
    public IReadOnlyList<(string Title, string Html)> Charts { get; init; } = [];

    /// <summary>The data files beside the page.</summary>
    public required IReadOnlyList<(string Name, string Text)> Files { get; init; }

    /// <summary>The command that repeats the comparison; null if a program made it.</summary>
    public required string? Command { get; init; }

    public string Draw()
    {
        var page = new StringBuilder(ReportPage.Begin(Text(Name)));
        page.Append(CultureInfo.InvariantCulture, $"<header><h1>{Text(Name)}</h1><p>{Text(Description)}</p></header>\n");
        if (MainChart is var (title, svg))
        {
            page.Append(DrawSection(title, $"<div class=\"partition broad\">{svg}</div>"));
        }

        page.AppendJoin("", Tables.Select(DrawTable));
        page.Append("<div class=\"pair\">\n").AppendJoin("", Charts.Select(chart => DrawSection(chart.Title, chart.Html)));
        page.Append("</div>\n");
        if (Command is not null)
        {
            page.Append(DrawSection("Run it again", $"<p><code>{Text(Command)}</code></p>"));
        }

        string links = string.Join(", ", Files.Select(file => $"<a href=\"{file.Name}\">{file.Name}</a>"));
        page.Append(CultureInfo.InvariantCulture, $"<p class=\"soft\">Data files in this folder: {links}.</p>\n");
        return page.Append("</main>\n</body>\n</html>\n").ToString();
    }

    private static string DrawTable(ComparisonTable table)
    {
        string rows = DrawRow(table.Heads, "th") + string.Concat(table.Rows.Select(row => DrawRow(row, "td")));
        string notes = string.Concat(table.Notes.Select(note => $"<p class=\"soft\">{Text(note)}</p>\n"));
        return DrawSection(table.Title, $"{notes}<div class=\"scroll\"><table>\n{rows}</table></div>");
    }

    private static string DrawRow(string[] cells, string element) => $"<tr><th class=\"text\">{Text(cells[0])}</th>"
        + string.Concat(cells.Skip(1).Select(cell => $"<{element}>{Text(cell)}</{element}>")) + "</tr>\n";

    private static string DrawSection(string title, string html) => $"<section><h2>{Text(title)}</h2>\n{html}</section>\n";

    private static string Text(string text) => ShownText.Escape(text);
}
