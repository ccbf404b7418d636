namespace FedActors.Reports.Timeline;

/// <summary>Records one row of a timeline.</summary>
/// <param name="spansMax">Returns the row's current share of the timeline's size.</param>
internal sealed class SiteRecorder(Func<int> spansMax)
{
    private readonly List<TimelineSpan> _tasks = [], _absences = [];
    private long? _absentSince;

    public OpenTask? Open { get; private set; }

    /// <summary>See <see cref="OpenTask.Deliver"/>.</summary>
    public (double Download, double Upload) Link { get; set; }

    public void Restore(TimelineRow row, long until)
    {
        bool isAbsent = row.Absences is [.., { IsMerged: false } last] && last.To == until;
        _tasks.AddRange(row.Tasks);
        _absences.AddRange(isAbsent ? row.Absences[..^1] : row.Absences);
        _absentSince = isAbsent ? row.Absences[^1].From : null;
    }

    public void Leave(long now) => _absentSince ??= now;

    public void Return(long now)
    {
        if (_absentSince is { } since && since < now)
        {
            TimelineCompaction.Add(_absences, TimelineSpan.Of(SiteActivity.Absent, since, now), spansMax());
        }

        _absentSince = null;
    }

    public void Begin(OpenTask task)
    {
        Return(task.From);
        if (Open is { IsLate: true })
        {
            // A late update that arrives between rounds frees its site before it is counted.
            Open.Deliver(task.From, Link);
        }

        End(task.From);
        Open = task;
    }

    public void End(long now, bool isLost = false)
    {
        if (Open is { } task)
        {
            TimelineCompaction.Add(_tasks, task.Until(now) with { Tasks = 1, Lost = isLost ? 1 : 0 }, spansMax());
            Open = null;
        }
    }

    /// <summary>Ends a task of an earlier round. The site may have its next task before the update is answered.</summary>
    public void EndLate(long now, int round, bool isLost)
    {
        if (Open?.Round == round)
        {
            Open.IsLate = true;
            Open.Deliver(now, Link);
            End(now, isLost);
        }
        else if (isLost && _tasks is [.., { IsMerged: false } last] && last.Round == round)
        {
            _tasks[^1] = last with { Lost = 1 };
        }
    }

    /// <summary>Adds the part of a committed round's task that the row does not have yet.</summary>
    public void Recall(int round, long from, long to, bool isLate, bool isLost)
    {
        TimelineSpan last = _tasks.LastOrDefault();
        if (last.Round != round || last.Tasks == 0)
        {
            Return(from);
            var task = TimelineSpan.Of(isLate ? SiteActivity.Late : SiteActivity.Untimed, Math.Max(from, last.To), to);
            (task.Round, task.Tasks, task.Late, task.Lost) = (round, 1, isLate ? 1 : 0, isLost ? 1 : 0);
            TimelineCompaction.Add(_tasks, task, spansMax());
        }
    }

    public TimelineRow RowOf(int site, long now) => new(
        site,
        Open is null ? [.. _tasks] : [.. _tasks, Open.Until(now)],
        _absentSince is { } since ? [.. _absences, TimelineSpan.Of(SiteActivity.Absent, since, now)] : [.. _absences])
    {
        IsLate = Open is { IsLate: true },
    };
}
