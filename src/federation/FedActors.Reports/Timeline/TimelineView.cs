namespace FedActors.Reports.Timeline;

/// <summary>A timeline with its sites' names, and the part of it that a reader has asked for.</summary>
internal sealed record TimelineView(RunTimeline Timeline, Func<int, string> NameOf)
{
    /// <summary>The view of a run whose privacy guarantee requires that nobody learns which sites were selected.</summary>
    public static TimelineView Secret { get; } = new(RunTimeline.Empty, _ => "") { IsSecret = true };

    public bool IsSecret { get; private init; }

    /// <summary>The number of most recent rounds to show; 0 for the whole run.</summary>
    public int LastRounds { get; init; }

    /// <summary>Shows only the sites whose names contain this text.</summary>
    public string Sought { get; init; } = "";

    /// <summary>The time at which the shown part begins.</summary>
    public long From
    {
        get
        {
            int before = LastRounds > 0 ? Timeline.LastRound - LastRounds : 0;
            TimelineMark commit = Timeline.Marks.LastOrDefault(mark => mark.Kind == MarkKind.Commit && mark.Round <= before);
            return Math.Max(Timeline.From, commit.At);
        }
    }
}
