namespace FedActors.Reports.Charts;

/// <summary>
/// A timeline with one panel per attempt and one bar per selected site, shortest first. Each bar spans the time from sending a
/// task until its outcome. If there are too many attempts or sites, an evenly spaced sample is drawn.
/// </summary>
internal static class TimelineChart
{
    /// <summary>The maximum number of attempts drawn.</summary>
    public const int PanelsMax = 24;

    /// <summary>The maximum number of sites drawn per attempt.</summary>
    public const int BarsMax = 30;

    private const double Width = 1140, Gap = 22, TitleHeight = 20, AxisHeight = 18, LabelWidth = 44;
    // The maximum number of bars that are labelled with site numbers. With more bars, each is too thin for a label.
    private const int LabelledMax = 20;
    private const int Columns = 4, LabelLengthMax = 7;
    private const double OneScaleRatioMax = 4;

    /// <summary>
    /// Returns the SVG, the number of attempts shown and in total, and whether the panels share a scale. Returns null if there
    /// are no bars.
    /// </summary>
    public static (string Svg, int Shown, int Attempts, bool HasOneScale)? Draw(
        IReadOnlyList<TimelineBar> bars, IReadOnlyList<(int Round, int Attempt, string Reason)> failures,
        Func<int, string?> nameOf)
    {
        TimelineBar[][] attempts = [.. bars.GroupBy(bar => (bar.Round, bar.Attempt)).OrderBy(group => group.Key).Select(group => group.ToArray())];
        if (attempts.Length == 0)
        {
            return null;
        }

        TimelineBar[][] shown = [.. Figures.Spread(attempts.Length, PanelsMax).Select(i => Thin(attempts[i]))];
        int most = shown.Max(panel => panel.Length);
        double row = most <= LabelledMax ? 12 : 7;
        double panelHeight = TitleHeight + (most * row) + AxisHeight, panelWidth = (Width - ((Columns - 1) * Gap)) / Columns;
        int lines = (shown.Length + Columns - 1) / Columns;
        double[] lengths = [.. shown.Select(panel => panel.Max(bar => bar.EndedSeconds - bar.StartedSeconds))];
        double longest = lengths.Max();
        // A shared time scale makes rounds comparable, but is not used if one long round would make all the other bars too
        // short to read.
        bool hasOneScale = longest <= OneScaleRatioMax * lengths.Order().ElementAt(lengths.Length / 2);
        var svg = new SvgCanvas(Width, (lines * (panelHeight + Gap)) - Gap, "Timeline of the selected sites",
            $"{shown.Length} of {attempts.Length} attempts; each bar starts when the task is sent and ends when the update "
            + "arrives, the site drops out or the round closes");
        HashSet<(int, int)> failed = [.. failures.Select(failure => (failure.Round, failure.Attempt))];
        for (int i = 0; i < shown.Length; i++)
        {
            double end = hasOneScale ? longest : lengths[i];
            double x = i % Columns * (panelWidth + Gap), y = i / Columns * (panelHeight + Gap);
            TimelineBar first = shown[i][0];
            string title = $"round {first.Round}" + (first.Attempt > 1 ? $", attempt {first.Attempt}" : "");
            bool isFailed = failed.Contains((first.Round, first.Attempt));
            svg.Text(x + LabelWidth, y + 13, isFailed ? "panel bad" : "panel", isFailed ? $"{title}: failed" : title);
            var time = new Axis(x + LabelWidth, x + panelWidth - 22, 0, end > 0 ? end : 1, 3, isTight: true);
            DrawPanel(svg, shown[i], time, y + TitleHeight, row, nameOf);
        }

        return (svg.Finish(), shown.Length, attempts.Length, hasOneScale);
    }

    private static void DrawPanel(SvgCanvas svg, TimelineBar[] bars, Axis time, double top, double row, Func<int, string?> nameOf)
    {
        double bottom = top + (bars.Length * row);
        foreach (double tick in time.Ticks)
        {
            svg.Line(time[tick], top, time[tick], bottom, "grid");
            svg.Text(time[tick], bottom + 13, "tick small middle", $"{tick.ToString($"F{time.Decimals}")}{(tick > 0 ? " s" : "")}");
        }

        for (int i = 0; i < bars.Length; i++)
        {
            TimelineBar bar = bars[i];
            double y = top + (i * row), length = Math.Max(1.5, time[bar.EndedSeconds - bar.StartedSeconds] - time[0]);
            string detail = bar.Detail is null ? "" : $". {bar.Detail}", name = nameOf(bar.Client) ?? $"{bar.Client}";
            svg.Box(time[0], y + 1, length, row - 2, OutcomeText.Key(bar.Outcome),
                $"site {name}: {OutcomeText.Name(bar.Outcome)} after "
                + $"{Figures.Seconds(bar.EndedSeconds - bar.StartedSeconds)}{detail}");
            if (row >= 12)
            {
                svg.Text(time[0] - 5, y + row - 2.5, "tick small end", name.Length <= LabelLengthMax ? name : $"{bar.Client}");
            }
        }
    }

    private static TimelineBar[] Thin(TimelineBar[] bars)
    {
        TimelineBar[] sorted = [.. bars.OrderBy(bar => bar.Outcome == SlotOutcome.Counted ? 0 : 1)
            .ThenBy(bar => bar.EndedSeconds - bar.StartedSeconds).ThenBy(bar => bar.Slot)];
        return [.. Figures.Spread(sorted.Length, BarsMax).Select(i => sorted[i])];
    }
}
