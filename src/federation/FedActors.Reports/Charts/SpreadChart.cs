namespace FedActors.Reports.Charts;

/// <summary>The median and the range of several runs' scores at one time.</summary>
internal readonly record struct CurvePoint(double Seconds, double Median, double Min, double Max);

/// <summary>An event on one of a chart's curves.</summary>
internal readonly record struct ChartMark(string Name, int Curve, double Seconds);

/// <summary>
/// Draws curves over time with their spread. The SVG needs no style sheet, so that it can go into a paper, and its lines differ
/// in their dashes too, for print without colour.
/// </summary>
internal sealed class SpreadChart
{
    private const double Left = 64, Right = 564, Top = 12, Bottom = 332, Below = 50;
    private const double LegendLeft = Right + 16, LegendRow = 22, SampleWidth = 34, LetterWidth = 7.5;
    private const int NameLengthMax = 48, MarkNamesMax = 12;
    private const string Ink = "#222222", TargetDashes = "2 3";

    // The Okabe-Ito palette, which colour-blind readers can tell apart.
    private static readonly string[] Colours = ["#0072b2", "#d55e00", "#009e73", "#cc79a7", "#e69f00", "#56b4e9", "#777777"];
    private static readonly string[] Dashes = ["none", "8 4", "10 3 2 3", "3 3"];

    private readonly StringBuilder _svg = new();
    private readonly IReadOnlyList<(string Name, CurvePoint[] Points)> _curves;
    private readonly double _target;
    private readonly bool _isShare;
    private readonly Axis _along;
    private readonly Axis _up;

    /// <param name="isShare">Whether the scores are shares, which are shown in per cent.</param>
    public SpreadChart(IReadOnlyList<(string Name, CurvePoint[] Points)> curves, double target, bool isShare)
    {
        (_curves, _target, _isShare) = (curves, target, isShare);
        CurvePoint[] all = [.. curves.SelectMany(curve => curve.Points)];
        double[] scores =
            [.. all.SelectMany(point => (double[])[point.Min, point.Max]).Append(target).Where(double.IsFinite).DefaultIfEmpty()];
        _along = new Axis(Left, Right, 0, all.Select(point => point.Seconds).DefaultIfEmpty(1).Max(), 6, isTight: true);
        _up = new Axis(Bottom, Top, scores.Min(), scores.Max(), 7);
    }

    /// <summary>What the legend calls the horizontal line.</summary>
    public string TargetName { get; init; } = "target";

    /// <summary>They are drawn as numbers that the legend explains. Only the earliest names get one.</summary>
    public IReadOnlyList<ChartMark> Marks { get; init; } = [];

    /// <param name="measure">The name of the score.</param>
    public string Draw(string measure, string description)
    {
        ChartMark[] marks =
            [.. Marks.Where(mark => _curves[mark.Curve].Points is [.., var last] && mark.Seconds <= last.Seconds)];
        string[] events = [.. marks.OrderBy(mark => mark.Seconds).Select(mark => mark.Name).Distinct().Take(MarkNamesMax)];
        string[] names = [.. _curves.Select(curve => curve.Name).Append(TargetName).Concat(events)
            .Select(name => ShownText.Shorten(name, NameLengthMax))];
        double width = Math.Ceiling(LegendLeft + SampleWidth + 16 + (LetterWidth * names.Max(name => name.Length)));
        double height = Math.Max(Bottom + Below, Top + (LegendRow * (names.Length + 1)));
        Add($"<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 {width} {height}' width='{width}' height='{height}'");
        Add($"  role='img' font-family='Helvetica, Arial, sans-serif' font-size='14' fill='{Ink}'>");
        Add($"<title>{ShownText.Escape($"The {measure} against time. {description}")}</title>");
        Add($"<rect width='{width}' height='{height}' fill='#ffffff'/>");
        DrawAxes(measure);
        foreach ((int index, (_, CurvePoint[] points)) in _curves.Index())
        {
            string outline = $"{Trace(points, point => point.Max)} {Trace(Enumerable.Reverse(points), point => point.Min)}";
            Add($"<polygon points='{outline}' fill='{Colours[index % Colours.Length]}' fill-opacity='0.14'/>");
        }

        foreach ((int index, (_, CurvePoint[] points)) in _curves.Index())
        {
            string pen = DescribePen(Colours[index % Colours.Length], 2, Dashes[index % Dashes.Length]);
            Add($"<polyline points='{Trace(points, point => point.Median)}' fill='none' stroke-linejoin='round' {pen}/>");
            DrawLegend(index, names[index], pen);
        }

        if (double.IsFinite(_target))
        {
            DrawLine(Left, _up[_target], Right, _up[_target], DescribePen(Ink, 1, TargetDashes));
            DrawLegend(_curves.Count, names[_curves.Count], DescribePen(Ink, 1, TargetDashes));
        }

        foreach ((int index, string name) in events.Index())
        {
            int row = _curves.Count + 1 + index;
            DrawNumber(LegendLeft + (SampleWidth / 2), FindLegendY(row), index + 1, Ink);
            DrawText(LegendLeft + SampleWidth + 8, FindLegendY(row) + 5, "start", names[row]);
            foreach (ChartMark mark in marks.Where(mark => mark.Name == name))
            {
                CurvePoint point = _curves[mark.Curve].Points.First(point => point.Seconds >= mark.Seconds);
                DrawNumber(_along[mark.Seconds], _up[point.Median], index + 1, Colours[mark.Curve % Colours.Length]);
            }
        }

        return _svg.Append("</svg>\n").ToString();
    }

    private static string DescribePen(string colour, int width, string dashes = "none") =>
        $"stroke='{colour}' stroke-width='{width}' stroke-dasharray='{dashes}'";

    private static string Format(double value, int decimals) => value.ToString($"F{decimals}", CultureInfo.InvariantCulture);

    private static double FindLegendY(int row) => Top + 10 + (LegendRow * row);

    private void DrawNumber(double x, double y, int number, string colour)
    {
        Add($"<circle cx='{x:0.##}' cy='{y:0.##}' r='8' fill='#ffffff' {DescribePen(colour, 2)}/>");
        Add($"<text x='{x:0.##}' y='{y + 4:0.##}' text-anchor='middle' font-size='11'>{number}</text>");
    }

    private void DrawAxes(string measure)
    {
        foreach (double tick in _up.Ticks)
        {
            DrawLine(Left, _up[tick], Right, _up[tick], DescribePen("#e4e4e4", 1));
            string text = _isShare ? Format(100 * tick, Math.Max(0, _up.Decimals - 2)) : Format(tick, _up.Decimals);
            DrawText(Left - 8, _up[tick] + 5, "end", text);
        }

        foreach (double tick in _along.Ticks)
        {
            DrawLine(_along[tick], Bottom, _along[tick], Bottom + 5, DescribePen(Ink, 1));
            DrawText(_along[tick], Bottom + 21, "middle", Format(tick, _along.Decimals));
        }

        DrawLine(Left, Top, Left, Bottom, DescribePen(Ink, 1));
        DrawLine(Left, Bottom, Right, Bottom, DescribePen(Ink, 1));
        DrawText((Left + Right) / 2, Bottom + 42, "middle", "virtual time (s)");
        Add($"<g transform='rotate(-90)'>");
        DrawText(-(Top + Bottom) / 2, 16, "middle", _isShare ? $"{measure} (%)" : measure);
        Add($"</g>");
    }

    private void DrawLegend(int row, string name, string pen)
    {
        double y = FindLegendY(row);
        DrawLine(LegendLeft, y, LegendLeft + SampleWidth, y, pen);
        DrawText(LegendLeft + SampleWidth + 8, y + 5, "start", name);
    }

    private void DrawLine(double x1, double y1, double x2, double y2, string pen) =>
        Add($"<line x1='{x1:0.##}' y1='{y1:0.##}' x2='{x2:0.##}' y2='{y2:0.##}' {pen}/>");

    private void DrawText(double x, double y, string anchor, string text) =>
        Add($"<text x='{x:0.##}' y='{y:0.##}' text-anchor='{anchor}'>{ShownText.Escape(text)}</text>");

    private string Trace(IEnumerable<CurvePoint> points, Func<CurvePoint, double> score) =>
        string.Join(' ', points.Select(point => $"{Format(_along[point.Seconds], 1)},{Format(_up[score(point)], 1)}"));

    private void Add(FormattableString line) => _svg.Append(line.ToString(CultureInfo.InvariantCulture)).Append('\n');
}
