namespace FedActors.Reports.Pages;

/// <summary>A self-contained report of a privacy attack, with inline SVG images.</summary>
/// <param name="source">A description of the attacked data.</param>
internal sealed class AttackPage(string attack, string source)
{
    private readonly StringBuilder _body = new();

    public void AddTable(IEnumerable<string> head, IEnumerable<string[]> rows, string note) =>
        Section("Figures", $"{ReportPage.Table(head.Select(Text), rows.Select(row => row.Select(Text)))}<p class=\"soft\">{Text(note)}</p>\n");

    /// <summary>
    /// Adds the ROC curves of the likelihood-ratio attack on several models. The loss-threshold attack is omitted, because it
    /// identifies no training examples at low false-positive rates.
    /// </summary>
    public void AddCurves(string title, IReadOnlyList<MembershipRow> rows) =>
        Section(title, RocChart.Draw(title, [.. rows.Select(row => (row.Setting, row.ByLikelihoodRatio.Found))]));

    /// <summary>Adds a row of square greyscale images, with each image's reconstruction below it.</summary>
    public void AddPictures(string title, IReadOnlyList<float[]> truth, IReadOnlyList<float[]> found) => Section(
        title, $"<p class=\"soft\">Top: the original images. Bottom: their reconstructions.</p>\n{Row(truth)}{Row(found)}");

    /// <summary>Writes <c>attack.html</c> atomically.</summary>
    public string Write(string directory)
    {
        Directory.CreateDirectory(directory);
        string file = Path.Combine(directory, "attack.html");
        ResultFiles.Write(file, $"{ReportPage.Begin($"Attack: {attack}")}<h1>Attack: {attack}</h1>\n<p>On {Text(source)}.</p>\n{_body}</main>\n</body>\n</html>\n");
        return file;
    }

    private void Section(string title, string body) =>
        _body.Append(CultureInfo.InvariantCulture, $"<section>\n<h2>{Text(title)}</h2>\n{body}</section>\n");

    private static string Row(IReadOnlyList<float[]> pictures) => $"<div class=\"pictures\">{string.Concat(pictures.Select(Picture))}</div>\n";

    private static string Picture(float[] pixels)
    {
        int edge = (int)Math.Sqrt(pixels.Length);
        var svg = new StringBuilder($"<svg viewBox=\"0 0 {edge} {edge}\" shape-rendering=\"crispEdges\"><rect width=\"{edge}\" height=\"{edge}\"/>");
        for (int i = 0; i < edge * edge; i++)
        {
            int grey = float.IsNaN(pixels[i]) ? 0 : (int)(255 * Math.Clamp(pixels[i], 0, 1));
            if (grey > 0)
            {
                svg.Append(CultureInfo.InvariantCulture,
                    $"<rect x=\"{i % edge}\" y=\"{i / edge}\" width=\"1\" height=\"1\" fill=\"#{grey:x2}{grey:x2}{grey:x2}\"/>");
            }
        }

        return svg.Append("</svg>").ToString();
    }

    private static string Text(string text) => SvgCanvas.Escape(text);
}
