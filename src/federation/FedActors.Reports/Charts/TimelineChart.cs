namespace FedActors.Reports.Charts;

/// <summary>
/// Draws a timeline as HTML, a page of sites at a time. The reports and the dashboard show the same markup, which needs
/// <see cref="TimelineStyle"/> and no script.
/// </summary>
internal sealed class TimelineChart
{
    public const int PageSize = 25;

    // Limits for what would crowd the chart or inflate the page: lines across all rows, and tooltips.
    private const int LinesMax = 60, TitlesMax = 600;

    private readonly TimelineView _view;
    private readonly RunTimeline _timeline;
    private readonly long _from;
    private readonly (TimelineRow Row, TimelineSpan Total)[] _sites;
    private readonly ILookup<MarkKind, TimelineMark> _marks;

    public TimelineChart(TimelineView view)
    {
        (_view, _timeline, _from) = (view, view.Timeline, view.From);
        _marks = _timeline.Marks.Where(mark => mark.At > _from).ToLookup(mark => mark.Kind);
        _sites =
        [
            .. _timeline.Rows.Where(row => view.NameOf(row.Site).Contains(view.Sought, StringComparison.OrdinalIgnoreCase))
                .Select(row => (Row: row, Total: row.Total()))
                .OrderByDescending(site => IsCrowded ? Missed(site.Total) : 0).ThenBy(site => site.Row.Site),
        ];
    }

    public int Pages => Math.Max(1, (_sites.Length + PageSize - 1) / PageSize);

    /// <summary>Whether the run has more sites than fit on one page.</summary>
    public bool IsCrowded => _timeline.Rows.Count > PageSize;

    private long Length => Math.Max(1, _timeline.To - _timeline.From);

    public string RangeOf(int page) => $"Sites {Figures.Count((page * PageSize) + 1)} to "
        + $"{Figures.Count(Math.Min(_sites.Length, (page + 1) * PageSize))} of {Figures.Count(_sites.Length)}";

    /// <param name="page">The page, counted from 0.</param>
    public string Draw(int page = 0)
    {
        if (_timeline.Rows.Count == 0)
        {
            return $"<p class='soft'>{(_view.IsSecret ? TimelineText.Secret : "No task has been recorded.")}</p>";
        }

        var shapes = new TimelineShapes(_from, _timeline.To);
        (TimelineRow Row, TimelineSpan Total)[] shown = [.. _sites.Skip(page * PageSize).Take(PageSize)];
        bool hasTitles = Pages == 1 && shown.Sum(site => site.Row.Tasks.Count(shapes.Shows)) <= TitlesMax;
        string rows = MarkRow(shapes, "commits", MarkKind.Commit, MarkKind.Failure)
            + MarkRow(shapes, "deadlines", MarkKind.Deadline) + (IsCrowded && page == 0 ? AllSites(shapes) : "")
            + string.Concat(shown.Select(site => Row(
                "t-site", _view.NameOf(site.Row.Site), shapes.Row(site.Row, hasTitles),
                TimelineText.Summarise(site.Total, Length))));
        return $"<div class='timeline'>{RoundAxis(shapes)}<div class='t-rows'>{rows}{Lines(shapes)}</div>{TimeAxis(shapes)}"
            + SvgCanvas.Legend(TimelineText.Legend.Where(entry => shapes.Styles.Contains(entry.Style)))
            + $"<p class='soft'>{string.Join(' ', Notes(shapes, page))}</p></div>";
    }

    private static string Row(string style, string name, string shapes, string note)
    {
        string text = SvgCanvas.Escape(name);
        return $"<div class='t-row {style}'><b title='{text}'>{text}</b>{Stretched(text, shapes)}<small>{note}</small></div>";
    }

    private static string Stretched(string label, string shapes) => $"<svg role='img' aria-label='{label}' "
        + $"viewBox='0 0 {TimelineShapes.Width} {TimelineShapes.Height}' preserveAspectRatio='none'>{shapes}</svg>";

    private static string AxisRow(string name, IEnumerable<(double Share, string Text)> labels) =>
        $"<div class='t-row t-axis'><b>{name}</b><svg role='img' aria-label='{name}'>"
        + string.Concat(labels.Select(label => $"<text x='{100 * label.Share:0.#}%' y='13'>{label.Text}</text>"))
        + "</svg></div>";

    /// <summary>Estimates the share of its work that a site has missed. A late or shortened task counts half.</summary>
    private double Missed(TimelineSpan total) => Math.Round((double)total[SiteActivity.Absent] / Length, 2)
        + ((total.Lost + (0.5 * (total.Late + total.Shortened))) / Math.Max(1, total.Tasks));

    private string AllSites(TimelineShapes shapes)
    {
        int sites = _timeline.Rows.Count;
        string shares = shapes.Shares(_timeline.Rows.SelectMany(row => row.Tasks.Concat(row.Absences)), sites);
        return Row("t-all", $"{Figures.Count(sites)} sites", shares, "");
    }

    private string MarkRow(TimelineShapes shapes, string name, params MarkKind[] kinds) =>
        Ticks(shapes, kinds) is { Length: > 0 } ticks ? Row("t-marks", name, ticks, "") : "";

    private string Ticks(TimelineShapes shapes, IEnumerable<MarkKind> kinds) =>
        string.Concat(kinds.Select(kind => shapes.Ticks(TimelineShapes.StyleOf(kind), _marks[kind].Select(mark => mark.At))));

    private string Lines(TimelineShapes shapes) => Stretched(
        "commits, deadlines and changes of leader",
        shapes.Path("t-gap", string.Concat(_marks[MarkKind.Leader].Select(mark => shapes.Box(mark.At - mark.Gap, mark.At))))
        + Ticks(shapes, Enum.GetValues<MarkKind>().Where(kind => kind == MarkKind.Leader || _marks[kind].Count() <= LinesMax)));

    private string RoundAxis(TimelineShapes shapes)
    {
        List<(double Share, string Text)> labels = [];
        foreach (TimelineMark commit in _marks[MarkKind.Commit].Reverse())
        {
            if (labels.Count == 0 || labels[^1].Share - shapes.Share(commit.At) > 0.09)
            {
                labels.Add((shapes.Share(commit.At), $"{commit.Round}"));
            }
        }

        return labels.Count == 0 ? "" : AxisRow("round", labels);
    }

    private string TimeAxis(TimelineShapes shapes)
    {
        (double unit, string name) = ((_timeline.To - _from) / 1e6) switch
        {
            > 4 * 3600 => (3600e6, "hours"),
            > 600 => (60e6, "minutes"),
            _ => (1e6, "seconds"),
        };
        var axis = new Axis(0, 1, (_from - _timeline.From) / unit, Length / unit, 10, isTight: true);
        return AxisRow(name, axis.Ticks.Select(
            tick => (shapes.Share(_timeline.From + (long)(tick * unit)),
                tick.ToString($"F{axis.Decimals}", CultureInfo.InvariantCulture))));
    }

    private IEnumerable<string> Notes(TimelineShapes shapes, int page)
    {
        if (_marks[MarkKind.Leader].ToArray() is [.., var last] changes)
        {
            yield return $"A new leader took over {(changes.Length > 1 ? $"{changes.Length} times, last " : "")}at "
                + $"{TimelineText.Duration(last.At - _timeline.From)}.";
        }

        if (_timeline.Skipped > 0)
        {
            yield return $"The times leave out {TimelineText.Duration(_timeline.Skipped)} in which the run stood still.";
        }

        if (IsCrowded)
        {
            yield return _sites.Length == 0 ? "No site has such a name."
                : $"{RangeOf(page)}; those that missed the most work come first.";
        }

        if (_timeline.IsPartial)
        {
            yield return $"Only the first {Figures.Count(TimelineRecorder.SitesMax)} sites of the run were recorded.";
        }

        if (shapes.HasShares)
        {
            yield return "Where tasks are too many to draw, a colour's height is its share of the time.";
        }

        if (_from > _timeline.From)
        {
            yield return "The counts cover the whole run.";
        }
    }
}
