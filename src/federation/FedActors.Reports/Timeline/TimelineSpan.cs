namespace FedActors.Reports.Timeline;

/// <summary>What a site spends its time on. The values are stored, and a task passes through them in ascending order.</summary>
internal enum SiteActivity
{
    /// <summary>The node has not taken up its task yet, because the task is in transit or a process waits for a core.</summary>
    Starting,
    Downloading,
    Training,

    /// <summary>Training for a task that was given less than the full work.</summary>
    Shortened,

    /// <summary>Training for a round that closed without the update.</summary>
    Late,

    /// <summary>A task that is known only from its round's record, or whose site was lost at an unknown time.</summary>
    Untimed,
    Uploading,
    Absent,
}

/// <summary>The microseconds spent on each <see cref="SiteActivity"/>.</summary>
[InlineArray(Count)]
internal struct ActivityTimes
{
    public const int Count = (int)SiteActivity.Absent + 1;

    private long _first;
}

/// <summary>One task or absence of a site, or the totals of several. Times are in microseconds.</summary>
internal struct TimelineSpan
{
    public long From, To;
    public ActivityTimes Times;

    /// <summary>The round of the last task.</summary>
    public int Round;

    /// <summary>The tasks that have ended, and how many of them were shortened, were late or gave no usable update.</summary>
    public int Tasks, Shortened, Late, Lost;

    /// <summary>Whether the span holds totals, so that the order of its activities is unknown.</summary>
    public bool IsMerged;

    public readonly long this[SiteActivity activity] => Times[(int)activity];

    public static TimelineSpan Of(SiteActivity activity, long from, long to)
    {
        var span = new TimelineSpan { From = from, To = Math.Max(from, to) };
        span.Times[(int)activity] = span.To - from;
        return span;
    }

    public void Merge(in TimelineSpan later)
    {
        (To, Round, IsMerged) = (later.To, later.Round, true);
        (Tasks, Shortened, Late, Lost) = (Tasks + later.Tasks, Shortened + later.Shortened, Late + later.Late, Lost + later.Lost);
        for (int i = 0; i < ActivityTimes.Count; i++)
        {
            Times[i] += later.Times[i];
        }
    }
}
