namespace FedActors.Reports.Tabular.Results;

/// <summary>
/// Builds HTML with numbered tables and figures. Arguments are plain text unless their name ends in <c>Html</c>.
/// </summary>
internal sealed class ResultDocument
{
    /// <summary>The placeholder for a withheld or undefined value.</summary>
    public const string Dash = "–";

    private const int ColumnsMax = 5;

    private readonly StringBuilder _html = new();
    private readonly Dictionary<int, ResultTable> _tables = [];
    private int _tableCount, _figureCount;

    /// <summary>The tables that analysis methods formatted themselves, keyed by their number on the page.</summary>
    public IReadOnlyDictionary<int, ResultTable> MethodTables => _tables;

    public static string Text(string text) => ShownText.Escape(text);

    /// <summary>Converts a formatted number to HTML, replacing the hyphen with a Unicode minus sign.</summary>
    public static string Number(string? text) => text is null ? Dash : Text(text.Replace('-', '−'));

    public static string Count(long? count) => count is { } known ? StudyNumbers.Count(known) : Dash;

    public void Append(string html) => _html.Append(html);

    /// <summary>Begins a self-contained page with its heading.</summary>
    public void Begin(string title, string css)
    {
        Append($"""
            <!doctype html>
            <html lang="en">
            <head>
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <link rel="icon" href="data:,">
            <title>{Text(title)} - FedActors</title>
            <style>{css}</style>
            </head>
            <body>
            <main class="results">

            """);
        Heading(1, title);
    }

    public void End() => Append("</main>\n</body>\n</html>\n");

    public void Heading(int level, string text) => Append($"<h{level}>{Text(text)}</h{level}>\n");

    public void Paragraph(string text, string style = "") =>
        Append($"<p{(style.Length > 0 ? $" class=\"{style}\"" : "")}>{Text(text)}</p>\n");

    public void Warnings(IEnumerable<string> sentences) =>
        _html.AppendJoin("", sentences.Select(text => $"<p class=\"warning\"><b>Warning.</b> {Text(text)}</p>\n"));

    public void Definitions(string style, IEnumerable<(string Name, string Html)> entries) =>
        _html.Append(CultureInfo.InvariantCulture, $"<dl class=\"{style}\">\n")
            .AppendJoin("", entries.Select(entry => $"<div><dt>{Text(entry.Name)}</dt><dd>{entry.Html}</dd></div>\n"))
            .Append("</dl>\n");

    public void Figure(string caption, string html) =>
        Append($"<figure>\n{html}<figcaption><b>Figure {++_figureCount}.</b> {Text(caption)}</figcaption>\n</figure>\n");

    /// <summary>Adds a table. A table that is too wide to print is split into blocks that repeat the row names.</summary>
    public void Table(ResultTable table)
    {
        int columns = table.Rows.Append(table.Header).Max(row => row.Count) - 1;
        int blocks = columns <= ColumnsMax + 1 ? 1 : (columns + ColumnsMax - 1) / ColumnsMax, width = (columns + blocks - 1) / blocks;
        Captioned(table.Title, table.Note, string.Concat(Enumerable.Range(0, blocks).Select(block => Grid(
            table.Header.Take(1).Concat(Part(table.Header, block)),
            table.Rows.Select(row => Row(row is [var name, ..] ? name : "", Part(row, block).Select(Text))), forest: null))));
        _tables[_tableCount] = table;

        IEnumerable<string> Part(IReadOnlyList<string> row, int block) => row.Skip(1 + (block * width)).Take(width);
    }

    /// <param name="rowsHtml">Rows built by <see cref="Row"/>.</param>
    /// <param name="forest">A forest plot for an extra first column without a heading, or null for none.</param>
    public void Table(string title, IEnumerable<string> heads, IEnumerable<string> rowsHtml, string? note, ForestPlot? forest = null) =>
        Captioned(title, note, Grid(heads, rowsHtml, forest));

    /// <param name="name">The row's name. A leading space indents it.</param>
    /// <param name="stripHtml">The row's part of a forest plot.</param>
    public static string Row(string name, IEnumerable<string> cellsHtml, string? stripHtml = null) =>
        $"<tr><th scope=\"row\"{(name.StartsWith(' ') ? " class=\"level\"" : "")}>{Heading(name.TrimStart())}</th>"
        + (stripHtml is null ? "" : $"<td class=\"plot\">{stripHtml}</td>")
        + $"{string.Concat(cellsHtml.Select(cell => $"<td>{cell}</td>"))}</tr>\n";

    public override string ToString() => _html.ToString();

    private void Captioned(string title, string? note, string html) =>
        Append($"<figure>\n<figcaption><b>Table {++_tableCount}.</b> {Text(title)}</figcaption>\n{html}"
            + $"{(string.IsNullOrEmpty(note) ? "" : $"<p class=\"note\">{Text(note)}</p>\n")}</figure>\n");

    private static string Grid(IEnumerable<string> heads, IEnumerable<string> rowsHtml, ForestPlot? forest)
    {
        List<string> cells = [.. heads.Select(head => $"<th scope=\"col\">{Heading(head)}</th>")];
        string foot = "";
        if (forest is not null)
        {
            foot = $"<tfoot><tr><th></th><td class=\"plot\">{forest.Scale()}</td><td colspan=\"{cells.Count - 1}\"></td></tr></tfoot>\n";
            cells.Insert(1, "<td class=\"plot\"></td>");
        }

        return $"<div class=\"scroll\"><table{(forest is null ? "" : " class=\"forest\"")}>\n"
            + $"<thead><tr>{string.Concat(cells)}</tr></thead>\n<tbody>\n{string.Concat(rowsHtml)}</tbody>\n{foot}</table></div>\n";
    }

    /// <summary>Allows line breaks after underscores and prevents them within "(n = 740)".</summary>
    private static string Heading(string text) => Text(text).Replace("_", "_<wbr>").Replace("(n = ", "(n\u00a0=\u00a0");
}
