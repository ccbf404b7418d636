namespace FedActors.Reports.Timeline;

/// <summary>What the sites of a run did over time. Times are in microseconds.</summary>
/// <param name="From">The start of the first round.</param>
/// <param name="IsPartial">Whether the run has more than <see cref="TimelineRecorder.SitesMax"/> sites.</param>
/// <param name="Skipped">The idle time that is left out. The leader's clock is ahead of the timeline's by this much.</param>
internal sealed record RunTimeline(
    long From, long To, long Epoch, IReadOnlyList<TimelineRow> Rows, IReadOnlyList<TimelineMark> Marks, bool IsPartial,
    long Skipped = 0)
{
    public static RunTimeline Empty { get; } = new(0, 0, 0, [], [], false);

    public int LastRound => Marks.LastOrDefault(mark => mark.Kind == MarkKind.Commit).Round;

    /// <summary>Returns what one site may see. Deadlines and failures would show that other sites did not deliver.</summary>
    public RunTimeline ForSite(ClientId? site) => this with
    {
        Rows = [.. Rows.Where(row => row.Site == site?.Value)],
        Marks = [.. Marks.Where(mark => mark.Kind is MarkKind.Commit or MarkKind.Leader)],
        IsPartial = false,
    };
}

/// <summary>One site's tasks and absences, each in order. They overlap while a silent site keeps its task.</summary>
internal sealed record TimelineRow(int Site, TimelineSpan[] Tasks, TimelineSpan[] Absences)
{
    /// <summary>Whether the site is still working for a round that has closed.</summary>
    public bool IsLate { get; init; }

    /// <summary>Adds up the row, including a task in progress.</summary>
    public TimelineSpan Total()
    {
        TimelineSpan total = default;
        foreach (TimelineSpan span in Tasks.Concat(Absences))
        {
            total.Merge(span);
        }

        total.Tasks += Tasks is [.., { Tasks: 0 }] ? 1 : 0;
        return total;
    }
}

/// <param name="Gap">For a new leader, the time since the last event that is known of its predecessor.</param>
internal readonly record struct TimelineMark(MarkKind Kind, long At, int Round, long Gap = 0);

/// <summary>The values are stored.</summary>
internal enum MarkKind
{
    Commit,

    /// <summary>A round stopped waiting before it had all the updates that it wanted.</summary>
    Deadline,
    Failure,
    Leader,
}
