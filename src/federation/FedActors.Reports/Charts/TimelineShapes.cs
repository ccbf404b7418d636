namespace FedActors.Reports.Charts;

/// <summary>Draws the inside of a timeline's rows for one period, in units that the page stretches to its width.</summary>
internal sealed class TimelineShapes(long from, long to)
{
    public const int Width = 4000, Height = 20;

    // More bars than this are too thin to read, so the row shows shares of time instead.
    private const int BarsMax = 160;
    private const int Columns = 100, ColumnWidth = Width / Columns, TicksMax = 200;

    /// <summary>The activities and marks that have been drawn, for the legend.</summary>
    public HashSet<string> Styles { get; } = [];

    public bool HasShares { get; private set; }

    public static string StyleOf<T>(T value)
        where T : struct, Enum => $"t-{value}".ToLowerInvariant();

    public int X(long time) => (int)Math.Round(Width * Share(time));

    public double Share(long time) => Math.Clamp((double)(time - from) / Math.Max(1, to - from), 0, 1);

    public bool Shows(TimelineSpan span) => span.To > from;

    public string Row(TimelineRow row, bool hasTitles)
    {
        TimelineSpan[] tasks = Array.FindAll(row.Tasks, Shows), absences = Array.FindAll(row.Absences, Shows);
        return Draw(tasks) + Draw(absences) + Ticks("t-lost", tasks.Where(task => task.Lost > 0).Select(task => task.To));

        string Draw(TimelineSpan[] spans) => spans.Length > BarsMax || Array.Exists(spans, span => span.IsMerged)
            ? Shares(spans, sites: 1) : Bars(spans) + (hasTitles ? string.Concat(spans.Select(Title)) : "");
    }

    /// <summary>Stacks the share of the sites' time that each activity took. Absence hangs from the top.</summary>
    public string Shares(IEnumerable<TimelineSpan> spans, int sites)
    {
        HasShares = true;
        double[][] shares = Spread(spans, sites);
        var stacked = new double[Columns];
        string paths = "";
        foreach (SiteActivity activity in Enum.GetValues<SiteActivity>().Where(each => shares[(int)each].Max() > 0))
        {
            double[] own = shares[(int)activity];
            stacked = [.. stacked.Zip(own, (below, share) => below + share)];
            paths = activity == SiteActivity.Absent ? paths + Path(StyleOf(activity), Steps(own, 0, sites))
                : Path(StyleOf(activity), Steps(stacked, Height, sites)) + paths;
        }

        return paths;
    }

    /// <summary>Draws vertical lines, and omits those that would touch another.</summary>
    public string Ticks(string style, IEnumerable<long> times) =>
        Path(style, string.Concat(times.Select(X).DistinctBy(x => x * TicksMax / Width).Select(x => $"M{x} 0v{Height}")));

    public string Path(string style, string outline)
    {
        if (outline.Length == 0)
        {
            return "";
        }

        Styles.Add(style);
        return $"<path class='{style}' d='{outline}'/>";
    }

    public string Box(long start, long end, int top = 0) =>
        X(end) > X(start) ? $"M{X(start)} {top}H{X(end)}V{Height}H{X(start)}" : "";

    private static string Steps(double[] shares, int baseline, int sites)
    {
        var outline = new StringBuilder($"M0 {baseline}");
        double level = 0, steps = sites > 1 ? 5 * Height : Height;
        foreach ((int column, double share) in shares.Append(0).Index())
        {
            // Rare work must not look like none.
            double next = Math.Clamp(Math.Round(share * steps), share > 0 ? 1 : 0, steps) * Height / steps;
            outline.Append(next == level ? "" : $"H{column * ColumnWidth}V{Math.Abs(baseline - next):0.#}");
            level = next;
        }

        return outline.ToString();
    }

    private double[][] Spread(IEnumerable<TimelineSpan> spans, int sites)
    {
        double[][] shares = [.. Enumerable.Range(0, ActivityTimes.Count).Select(_ => new double[Columns])];
        foreach (TimelineSpan span in spans)
        {
            long at = span.From;
            for (int i = 0; i < ActivityTimes.Count; at += span.Times[i++])
            {
                if (span.Times[i] == 0)
                {
                    continue;
                }

                (long start, long end) = span.IsMerged ? (span.From, span.To) : (at, at + span.Times[i]);
                double left = Columns * Share(start), right = Columns * Share(end);
                double height = (double)span.Times[i] / (end - start) / sites;
                for (int column = (int)left; column < right; column++)
                {
                    shares[i][column] += height * (Math.Min(right, column + 1) - Math.Max(left, column));
                }
            }
        }

        return shares;
    }

    private string Bars(TimelineSpan[] spans)
    {
        StringBuilder[] outlines = [.. Enumerable.Range(0, ActivityTimes.Count).Select(_ => new StringBuilder())];
        foreach (TimelineSpan span in spans)
        {
            long at = span.From;
            for (int i = 0; i < ActivityTimes.Count; at += span.Times[i++])
            {
                // A shortened task is also lower, so that it can be told without its colour.
                outlines[i].Append(Box(at, at + span.Times[i], i == (int)SiteActivity.Shortened ? Height * 2 / 5 : 0));
            }
        }

        // A task can be late without any training, so all of it is underlined.
        string late = string.Concat(spans.Where(span => span.Late > 0).Select(span => Box(span.From, span.To, Height * 4 / 5)));
        return string.Concat(outlines.Select((outline, i) => Path(StyleOf((SiteActivity)i), outline.ToString())))
            + Path(StyleOf(SiteActivity.Late), late);
    }

    private string Title(TimelineSpan span) => $"<rect x='{X(span.From)}' width='{X(span.To) - X(span.From)}' height='{Height}'>"
        + $"<title>{TimelineText.Describe(span)}</title></rect>";
}
