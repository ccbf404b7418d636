namespace FedActors.Reports.Timeline;

/// <summary>Records one row of a timeline. A task that ends without an answer is lost until its update is counted.</summary>
/// <param name="spansMax">Returns the row's current share of the timeline's size.</param>
internal sealed class SiteRecorder(Func<int> spansMax)
{
    private readonly List<TimelineSpan> _tasks = [], _absences = [];
    private long? _absentSince;
    private OpenTask? _replaced;

    // The round of the task that was in progress when the row was stored.
    private int? _interruptedRound;

    public OpenTask? Open { get; private set; }

    /// <summary>See <see cref="OpenTask.Deliver"/>.</summary>
    public (double Download, double Upload) Link { get; set; }

    public void Restore(TimelineRow row, long until)
    {
        bool isAbsent = row.Absences is [.., { IsMerged: false } last] && last.To == until;
        _tasks.AddRange(row.Tasks);
        _absences.AddRange(isAbsent ? row.Absences[..^1] : row.Absences);
        _absentSince = isAbsent ? row.Absences[^1].From : null;
        if (_tasks is [.., { Tasks: 0 } open])
        {
            (_tasks[^1], _interruptedRound) = (open with { Tasks = 1, Lost = open.Late }, open.Round);
        }
    }

    public void Leave(long now) => _absentSince ??= now;

    /// <summary>Corrects the tasks from a round on, for which the site turns out not to have been late but gone.</summary>
    public void Excuse(int firstRound)
    {
        for (int i = _tasks.Count - 1; i >= 0 && _tasks[i] is { IsMerged: false } task && task.Round >= firstRound; i--)
        {
            task.Times[(int)SiteActivity.Untimed] += task[SiteActivity.Late];
            (task.Times[(int)SiteActivity.Late], task.Late) = (0, 0);
            _tasks[i] = task;
        }

        if (Open is { } open && open.Round >= firstRound)
        {
            open.IsUnanswered = true;
        }
    }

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
        _replaced = Open;
        End(task.From, isLost: Open is { IsLate: true } || Open?.Round != task.Round);
        Open = task;
    }

    public void End(long now, bool isLost)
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
        else if (!isLost)
        {
            MarkCounted(round);
        }
    }

    /// <summary>Notes that the update of a task that has already ended was counted after all.</summary>
    public void MarkCounted(int round)
    {
        int index = _tasks.FindLastIndex(task => task.Round <= round);
        if (index < 0 || _tasks[index] is not { IsMerged: false, Lost: 1 } span || span.Round != round)
        {
            return;
        }

        if (_replaced?.From == span.From)
        {
            _replaced.Deliver(span.To, Link);
            span = _replaced.Until(span.To);
        }

        _tasks[index] = span with { Tasks = 1, Lost = 0 };
    }

    /// <summary>Adds the part of a committed round's task that the row does not have yet.</summary>
    public void Recall(int round, long from, long to, bool isLate, bool isLost)
    {
        TimelineSpan last = _tasks.LastOrDefault();
        if (_interruptedRound == round && last.Round == round)
        {
            _tasks[^1] = last = last with { Tasks = 0, Late = 0, Lost = 0 };
        }

        if (last.Round != round || last.Tasks == 0)
        {
            Return(from);
            var task = TimelineSpan.Of(isLate ? SiteActivity.Late : SiteActivity.Untimed, Math.Max(from, last.To), to);
            (task.Round, task.Tasks, task.Late, task.Lost) = (round, 1, isLate ? 1 : 0, isLate || isLost ? 1 : 0);
            TimelineCompaction.Add(_tasks, task, spansMax());
        }
    }

    public TimelineRow RowOf(int site, long now) => new(
        site,
        Open is null ? [.. _tasks] : [.. _tasks, Open.Until(now)],
        _absentSince is { } since ? [.. _absences, TimelineSpan.Of(SiteActivity.Absent, since, now)] : [.. _absences])
    {
        IsLate = Open is { IsLate: true, IsUnanswered: false },
    };
}
