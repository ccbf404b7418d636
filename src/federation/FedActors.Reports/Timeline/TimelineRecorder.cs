namespace FedActors.Reports.Timeline;

/// <summary>Builds a run's timeline from its events, in bounded memory. Not thread-safe.</summary>
internal sealed class TimelineRecorder
{
    /// <summary>Further sites are not recorded.</summary>
    public const int SitesMax = 2000;

    private const int SpansMax = 64_000, RowSpansMin = 48, RowSpansMax = 600;

    // The clock stops after this many microseconds without work, so that a long pause does not squeeze the tasks.
    private const long IdleMax = 60_000_000;

    private readonly Dictionary<int, SiteRecorder> _sites = [];
    private readonly List<TimelineMark> _marks = [];
    private readonly IncidentBook _incidents = new();
    private long? _from, _deadline, _idleSince;
    private long _now, _epoch, _skipped;
    private int _missing;
    private bool _isPartial, _isPaused;
    private RoundEncoding? _encoding;
    private Standstill? _standstill;

    /// <param name="earlier">What earlier leaders recorded.</param>
    public TimelineRecorder(RunTimeline? earlier = null)
    {
        _incidents.Changed = Correct;
        if (earlier is { Rows.Count: > 0 })
        {
            (_from, _now, _epoch, _isPartial) = (earlier.From, earlier.To, earlier.Epoch, earlier.IsPartial);
            (_idleSince, _skipped) = (_now, earlier.Skipped);
            _marks.AddRange(earlier.Marks);
            foreach (TimelineRow row in earlier.Rows)
            {
                Site(new ClientId(row.Site))?.Restore(row, _now);
            }
        }
    }

    /// <summary>Whether a transport sends <see cref="TaskSignal"/>s. Without one, a task is all training.</summary>
    public bool HasTransfers { get; set; }

    /// <summary>Whether the signals come from real nodes, which may wait for a core before they take up a task.</summary>
    public bool HasRealNodes { get; init; }

    /// <summary>The sizes of a model and an update in transit; 0 if the signals are exact.</summary>
    public (double Download, double Upload) Bytes { get; init; }

    /// <summary>Notes that an aggregator starts, which ends the tasks of its predecessor.</summary>
    /// <param name="sitesRejoin">Whether sites are absent until they join this aggregator.</param>
    public void Lead(Instant now, Epoch epoch, bool sitesRejoin = true)
    {
        long before = _now;
        Advance(now);
        if (_from is not null && epoch.Value != _epoch)
        {
            TimelineCompaction.Add(_marks, new TimelineMark(MarkKind.Leader, _now, 0, _now - before));
        }

        (_epoch, _deadline, _isPaused) = (epoch.Value, null, false);
        foreach (SiteRecorder site in _sites.Values)
        {
            site.End(before, isLost: site.Open is { IsLate: true });
            if (sitesRejoin)
            {
                site.Leave(_now);
            }
        }
    }

    public void Hear(Instant now, TaskSignal signal)
    {
        Advance(now);
        _sites.GetValueOrDefault(signal.Client.Value)?.Open?.Hear(_now, signal);
    }

    /// <summary>Leaves a standstill of the seed node out of the clock, so that it is not drawn as the sites' work.</summary>
    public void Skip(Instant now, Standstill standstill)
    {
        if (standstill != _standstill && _from is not null)
        {
            _skipped += Math.Clamp(now.Microseconds - _skipped - _now, 0, (long)standstill.Length.TotalMicroseconds);
        }

        _standstill = standstill;
    }

    public void Hear(Instant now, RunEvent happened)
    {
        if (happened is RunEvent.StoodStill stood)
        {
            Skip(now, stood.Standstill);
        }

        Advance(now);
        _incidents.Hear(happened);
        switch (happened)
        {
            case RunEvent.MemberJoined joined: Site(joined.Client, absentSince: _from)?.Return(_now); break;
            case RunEvent.MemberDescribed { Flaw: null, Capabilities: var node } described:
                Site(described.Client)?.Link = (
                    1e6 * Bytes.Download / node.DownloadBytesPerSecond ?? 0, 1e6 * Bytes.Upload / node.UploadBytesPerSecond ?? 0);
                break;
            case RunEvent.MemberHeard heard: Site(heard.Client)?.Return(_now); break;
            case RunEvent.MemberSilent silent: Site(silent.Client)?.Leave(_now); break;
            case RunEvent.MemberLeft left when Site(left.Client) is { } site:
                site.End(_now, isLost: true);
                site.Leave(_now);
                break;
            case RunEvent.RoundStarted started:
                (_missing, _deadline, _idleSince) = (started.Plan.UploadsWanted, null, null);
                Ask(started.Plan, 0);
                break;
            case RunEvent.ClientsInvited invited: Ask(invited.Plan, invited.FirstSlot); break;
            case RunEvent.ClientAsked asked: Ask(asked.Client, new OpenTask(_now, asked.Key.Round.Value, null)); break;
            case RunEvent.SlotReopened again: Ask(again.Client, new OpenTask(_now, again.Key.Round.Value, null)); break;
            case RunEvent.SlotEnded ended: OnEnded(ended); break;
            case RunEvent.FollowUpAnswered answered: OnFollowUp(answered); break;
            case RunEvent.UpdateLate late: Site(late.Client)?.EndLate(_now, late.Key.Round.Value, !late.Counted); break;
            case RunEvent.Paused or RunEvent.Resumed: _isPaused = happened is RunEvent.Paused; break;
            case RunEvent.RoundFailed failed: EndAttempt(MarkKind.Failure, failed.Round); break;
            case RunEvent.RoundCommitted committed:
                EndAttempt(MarkKind.Commit, committed.Record.Round);
                _encoding = committed.Record.Encoding;
                break;
        }
    }

    /// <summary>Adds a committed round whose events were not recorded. Each task spans the whole round.</summary>
    public void Recall(RoundRecord record, Instant started, Instant closed)
    {
        if (record.Epoch.Value != _epoch)
        {
            Lead(started, record.Epoch, sitesRejoin: false);
        }

        Advance(started);
        long from = started.Microseconds - _skipped;
        (_from, _idleSince) = (_from ?? from, null);
        Advance(closed);
        foreach (AcceptedUpdate carried in record.Accepted.Where(update => update.Key.Round != record.Round))
        {
            _sites.GetValueOrDefault(carried.Client.Value)?.MarkCounted(carried.Key.Round.Value);
        }

        HashSet<int> late = [.. record.Stragglers], lost = [.. record.Dropouts, .. record.Refused];
        foreach ((int slot, ClientId client) in record.Cohort.Index())
        {
            // A transport reports every join, so a site without a row had not joined yet.
            Site(client, absentSince: HasTransfers ? _from : null)
                ?.Recall(record.Round.Value, from, _now, late.Contains(slot), lost.Contains(slot));
        }

        EndAttempt(MarkKind.Commit, record.Round);
    }

    /// <summary>Returns a copy that reaches to the given time, or to the last event if that is later.</summary>
    public RunTimeline Snapshot(Instant now = default)
    {
        long skipped = SkippedAt(now), to = Math.Max(_now, now.Microseconds - skipped);
        return _from is not { } from ? RunTimeline.Empty : new(
            from, to, _epoch, [.. _sites.Select(site => site.Value.RowOf(site.Key, to))], [.. _marks], _isPartial, skipped);
    }

    private void Correct(ClientId site, Incident incident)
    {
        if (incident.Kind != IncidentKind.Straggler && incident.Cause != IncidentCause.Unanswered)
        {
            _sites.GetValueOrDefault(site.Value)?.Excuse(incident.FirstRound);
        }
    }

    private void Advance(Instant now)
    {
        // The clock of a new leader may be behind that of its predecessor.
        _skipped = SkippedAt(now);
        _now = Math.Max(_now, now.Microseconds - _skipped);
        _idleSince = _idleSince < _now - IdleMax ? _now - IdleMax : _idleSince;
    }

    // During a pause, a late task stays open because no round takes its update.
    private long SkippedAt(Instant now) => now.Microseconds - _idleSince - IdleMax is { } skipped && skipped > _skipped
        && (_isPaused || _sites.Values.All(site => site.Open is null)) ? skipped : _skipped;

    private void Ask(RoundPlan plan, int firstSlot)
    {
        foreach (PlannedSlot slot in plan.Slots.Skip(firstSlot))
        {
            SiteRecorder? site = Site(slot.Client);
            if (slot.Deferred is not null && site?.Open is { } trained)
            {
                trained.Round = plan.Round.Value;
            }
            else if (site is not null)
            {
                Ask(slot.Client, new OpenTask(_now, plan.Round.Value, plan.Model)
                {
                    FullSteps = slot.ExamplesMax == UpdateNote.ExamplesOpen ? 0 : plan.Local.StepsOn(slot.ExamplesMax),
                    IsShortened = slot.Local is not null || plan.MeasureWork(slot.Client) < 1,
                });
            }
        }
    }

    private void Ask(ClientId client, OpenTask task)
    {
        _from ??= _now;
        (task.Encoding, task.StartsOnArrival) = (_encoding, !HasRealNodes);
        Site(client)?.Begin(task);
        if (!HasTransfers)
        {
            task.Hear(_now, new TaskSignal(client, TaskSignalKind.Accepted));
        }
    }

    /// <summary>No signal shows a follow-up's transfers, so all of its time counts as training.</summary>
    private void OnFollowUp(RunEvent.FollowUpAnswered answered)
    {
        var task = new OpenTask(_now - (long)answered.Took.TotalMicroseconds, answered.Plan.Round.Value, model: null)
        {
            IsShortened = answered.Plan.MeasureWork(answered.Client) < 1,
        };
        task.Hear(task.From, new TaskSignal(answered.Client, TaskSignalKind.Accepted));
        SiteRecorder? site = Site(answered.Client);
        site?.Begin(task);
        site?.End(_now, isLost: false);
    }

    private void OnEnded(RunEvent.SlotEnded ended)
    {
        bool isCounted = ended.Outcome == SlotOutcome.Counted, isLate = ended.Outcome == SlotOutcome.Straggler;
        _missing -= isCounted ? 1 : 0;
        _deadline ??= isLate && _missing > 0 ? _now : null;
        if (Site(ended.Client) is not { Open: { } task } site || task.Round != ended.Key.Round.Value)
        {
            (isCounted ? Site(ended.Client) : null)?.MarkCounted(ended.Key.Round.Value);
            return;
        }

        if (isCounted)
        {
            task.Deliver(_now, site.Link);
        }

        task.IsLate = isLate && !ended.Task.IsCalledOff;
        task.IsShortened |= ended.Task is { Steps: > 0 and var steps, TrainUntil: { } limit }
            && steps < task.FullSteps && _now + _skipped >= limit.Microseconds;
        if (!ended.Task.MayArrive)
        {
            site.End(_now, isLost: !isCounted);
        }
    }

    // A region's abandoned round also leaves stragglers, so a deadline is marked only when its attempt has an outcome.
    private void EndAttempt(MarkKind outcome, RoundNumber round)
    {
        if (_deadline is { } at)
        {
            TimelineCompaction.Add(_marks, new TimelineMark(MarkKind.Deadline, at, round.Value));
        }

        (_deadline, _idleSince) = (null, _now);
        TimelineCompaction.Add(_marks, new TimelineMark(outcome, _now, round.Value));
    }

    /// <param name="absentSince">When the absence of a site that is new to the timeline began.</param>
    private SiteRecorder? Site(ClientId client, long? absentSince = null)
    {
        if (_sites.TryGetValue(client.Value, out SiteRecorder? site) || _sites.Count == SitesMax)
        {
            _isPartial |= site is null;
            return site;
        }

        site = _sites[client.Value] = new SiteRecorder(() => Math.Clamp(SpansMax / _sites.Count, RowSpansMin, RowSpansMax));
        if (absentSince is { } since)
        {
            site.Leave(since);
        }

        return site;
    }
}
