namespace FedActors.Reports.Charts;

/// <summary>
/// ROC curves of membership inference attacks, on logarithmic axes. Identifying a few training examples with almost no false
/// positives is a serious leak, which linear axes would hide.
/// </summary>
/// <remarks>N. Carlini et al., "Membership inference attacks from first principles", IEEE S&amp;P 2022, section II-C.</remarks>
internal static class RocChart
{
    private const double Width = 560, Height = 420, Left = 64, Right = 22, Top = 14, Bottom = 44;

    private static readonly string[] Styles = ["series-0", "series-1", "series-2", "series-3"];

    /// <summary>Returns the SVG with its legend.</summary>
    /// <param name="title">The first text that a screen reader announces.</param>
    /// <param name="curves">
    /// At most four curves. Each holds the true-positive rate at 0, 1, ..., n false positives, for n of at least 1.
    /// </param>
    public static string Draw(string title, IReadOnlyList<(string Name, IReadOnlyList<double> Found)> curves)
    {
        double least = 1.0 / curves.Max(curve => curve.Found.Count - 1);
        double X(double share) => Left + ((Width - Right - Left) * (1 - (Math.Log(Math.Max(share, least)) / Math.Log(least))));
        double Y(double share) => Height - Bottom - ((Height - Bottom - Top) * (1 - (Math.Log(Math.Max(share, least)) / Math.Log(least))));
        var svg = new SvgCanvas(Width, Height, title, string.Join(", ", curves.Select(curve =>
            $"{curve.Name}: {curve.Found[(curve.Found.Count - 1) / 100]:0.0 %} true positives at 1 % false positives")));
        for (double tick = 1; tick >= least * (1 - 1e-9); tick /= 10)
        {
            svg.Line(Left, Y(tick), Width - Right, Y(tick), "grid");
            svg.Line(X(tick), Top, X(tick), Height - Bottom, "grid");
            svg.Text(Left - 8, Y(tick) + 4, "tick end", $"{tick:0.### %}");
            svg.Text(X(tick), Height - Bottom + 18, "tick middle", $"{tick:0.### %}");
        }

        svg.Path([(X(least), Y(least)), (X(1), Y(1))], "axis");
        foreach (((string _, IReadOnlyList<double> found), string style) in curves.Zip(Styles))
        {
            int others = found.Count - 1;
            svg.Path(Enumerable.Range(1, others).Select(wrong => (X((double)wrong / others), Y(found[wrong]))), $"roc {style}");
        }

        svg.Text((Left + Width - Right) / 2, Height - 6, "label middle", "false-positive rate (vertical: true-positive rate; "
            + "thin line: chance)");
        return SvgCanvas.Legend(curves.Zip(Styles, (curve, style) => (style, curve.Name))) + svg.Finish();
    }
}
