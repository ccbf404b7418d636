namespace FedActors.Reports.Charts;

/// <summary>
/// Builds an inline SVG whose colours come from the page's style sheet, so that it follows the light or dark theme.
/// </summary>
internal sealed class SvgCanvas
{
    private readonly StringBuilder _svg = new();

    /// <param name="width">The width in drawing units; the page scales the image.</param>
    /// <param name="height">The height in drawing units.</param>
    /// <param name="title">The first text that a screen reader announces.</param>
    public SvgCanvas(double width, double height, string title, string description) =>
        _svg.Append(CultureInfo.InvariantCulture,
            $"<svg viewBox=\"0 0 {width:0.##} {height:0.##}\" role=\"img\" aria-label=\"{Escape($"{title}. {description}")}\">\n");

    public void Line(double x1, double y1, double x2, double y2, string style) =>
        _svg.Append(CultureInfo.InvariantCulture,
            $"<line class=\"{style}\" x1=\"{x1:0.##}\" y1=\"{y1:0.##}\" x2=\"{x2:0.##}\" y2=\"{y2:0.##}\"/>\n");

    public void Box(double x, double y, double width, double height, string style, string? title = null) =>
        _svg.Append(CultureInfo.InvariantCulture,
            $"<rect class=\"{style}\" x=\"{x:0.##}\" y=\"{y:0.##}\" width=\"{width:0.##}\" height=\"{height:0.##}\"{Close("rect", title)}");

    public void Dot(double x, double y, double radius, string style, string? title = null) =>
        _svg.Append(CultureInfo.InvariantCulture,
            $"<circle class=\"{style}\" cx=\"{x:0.##}\" cy=\"{y:0.##}\" r=\"{radius:0.##}\"{Close("circle", title)}");

    public void Text(double x, double y, string style, string text) =>
        _svg.Append(
            CultureInfo.InvariantCulture, $"<text class=\"{style}\" x=\"{x:0.##}\" y=\"{y:0.##}\">{Escape(text)}</text>\n");

    public void Path(IEnumerable<(double X, double Y)> points, string style) =>
        _svg.Append(CultureInfo.InvariantCulture,
            $"<polyline class=\"{style}\" points=\"{string.Join(' ', points.Select(p => $"{p.X:0.##},{p.Y:0.##}"))}\"/>\n");

    /// <summary>Draws elements whose style takes its colour from the variable <c>--fill</c>.</summary>
    public void Group(string colour, Action draw)
    {
        _svg.Append(CultureInfo.InvariantCulture, $"<g style=\"--fill: {colour}\">\n");
        draw();
        _svg.Append("</g>\n");
    }

    public string Finish() => _svg.Append("</svg>\n").ToString();

    public static string Legend(IEnumerable<(string Style, string Name)> entries) =>
        $"<ul class=\"legend\">{string.Concat(entries.Select(e => $"<li><i class=\"{e.Style}\"></i>{Escape(e.Name)}</li>"))}</ul>\n";

    /// <summary>Escapes text for HTML and XML, and replaces characters that XML does not allow.</summary>
    public static string Escape(string text) => ShownText.Escape(text);

    private static string Close(string element, string? title) => title is null ? "/>\n" : $"><title>{Escape(title)}</title></{element}>\n";
}
