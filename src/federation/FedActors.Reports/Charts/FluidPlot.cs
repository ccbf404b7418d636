namespace FedActors.Reports.Charts;

/// <summary>
/// An inline SVG that stretches to its box while text and strokes keep their size, so that it is readable on a phone.
/// Coordinates are percentages of the box; labels lie in its margins.
/// </summary>
internal sealed class FluidPlot
{
    private readonly StringBuilder _svg = new();

    /// <param name="description">The text for screen readers, or null if the adjacent text already describes the plot.</param>
    public FluidPlot(string style, string? description) => _svg.Append(CultureInfo.InvariantCulture, $"<svg class=\"{style}\" ")
        .Append(description is null ? "aria-hidden=\"true\">" : $"role=\"img\" aria-label=\"{SvgCanvas.Escape(description)}\">");

    public void Line(double x1, double y1, double x2, double y2, string style) =>
        _svg.Append(CultureInfo.InvariantCulture,
            $"<line class=\"{style}\" x1=\"{x1:0.##}%\" y1=\"{y1:0.##}%\" x2=\"{x2:0.##}%\" y2=\"{y2:0.##}%\"/>");

    public void Dot(double x, double y, string style) =>
        _svg.Append(CultureInfo.InvariantCulture, $"<circle class=\"{style}\" cx=\"{x:0.##}%\" cy=\"{y:0.##}%\" r=\"4\"/>");

    /// <summary>Draws an arrowhead at the left or right edge.</summary>
    public void Arrow(bool isLeft, double y, string style) =>
        _svg.Append(CultureInfo.InvariantCulture, $"<svg x=\"{(isLeft ? 0 : 100)}%\" y=\"{y:0.##}%\"><path class=\"{style}\" ")
            .Append(CultureInfo.InvariantCulture, $"d=\"M0 0l{(isLeft ? 7 : -7)} -4v8z\"/></svg>");

    /// <param name="dx">The horizontal offset in pixels.</param>
    public void Text(double x, double y, int dx, int dy, string style, string text) => _svg.Append(
        CultureInfo.InvariantCulture,
            $"<text class=\"{style}\" x=\"{x:0.##}%\" y=\"{y:0.##}%\" dx=\"{dx}\" dy=\"{dy}\">{SvgCanvas.Escape(text)}</text>");

    public void Path(IEnumerable<(double X, double Y)> points, string style) =>
        _svg.Append(CultureInfo.InvariantCulture,
            $"\n<svg viewBox=\"0 0 100 100\" preserveAspectRatio=\"none\"><polyline class=\"{style}\" points=\"")
            .AppendJoin(' ', points.Select(point => $"{point.X:0.##},{point.Y:0.##}")).Append("\"/></svg>");

    /// <summary>Draws both axes with their ticks, and the title of the horizontal axis.</summary>
    public void Axes(IEnumerable<(double At, string Label)> along, IEnumerable<(double At, string Label)> across, string name)
    {
        foreach ((double y, string label) in across)
        {
            Line(0, y, 100, y, "grid");
            Text(0, y, -8, 4, "end", label);
        }

        foreach ((double x, string label) in along)
        {
            Line(x, 100, x, 101.5, "axis");
            Text(x, 100, 0, 20, "middle", label);
        }

        Line(0, 0, 0, 100, "axis");
        Line(0, 100, 100, 100, "axis");
        Text(50, 100, 0, 39, "middle", ShownText.Shorten(name, 40));
    }

    public string Finish() => _svg.Append("</svg>").ToString();

    /// <summary>Returns the plot with its margins and the title of the vertical axis.</summary>
    public string Framed(string name) => $"<div class=\"frame\"><span>{SvgCanvas.Escape(name)}</span>{Finish()}</div>\n";

    /// <summary>Returns a row of names, each after a line in its style.</summary>
    public static string DrawLegend(IEnumerable<(string Style, string Name)> entries)
    {
        var legend = new StringBuilder("<p class=\"keys\">");
        foreach ((string style, string name) in entries)
        {
            var key = new FluidPlot("key", description: null);
            key.Line(0, 50, 100, 50, style);
            legend.Append(CultureInfo.InvariantCulture, $"<span>{key.Finish()}{SvgCanvas.Escape(name)}</span>");
        }

        return legend.Append("</p>\n").ToString();
    }

    /// <summary>Returns ticks with short labels that differ, such as 1.25M and 1.3M.</summary>
    public static IEnumerable<(double At, string Label)> AbbreviateTicks(Axis axis)
    {
        (double unit, string suffix) = Math.Max(-axis.Min, axis.Max) switch
        {
            >= 1e12 => (1e12, "T"),
            >= 1e9 => (1e9, "B"),
            >= 1e6 => (1e6, "M"),
            >= 1e4 => (1e3, "k"),
            _ => (1, ""),
        };
        return axis.Ticks.Select(tick => (axis[tick], tick == 0 ? "0" : $"{tick / unit:G8}{suffix}"));
    }

    public static IEnumerable<(double At, string Label)> TicksOf(Axis axis) =>
        axis.Ticks.Select(tick =>
            (axis[tick], tick.ToString(Math.Abs(tick) >= 1e5 ? "0.#e0" : $"F{axis.Decimals}", CultureInfo.InvariantCulture)));
}
