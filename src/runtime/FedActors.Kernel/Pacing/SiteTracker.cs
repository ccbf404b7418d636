namespace FedActors.Core.Pacing;

/// <summary>Keeps a <see cref="FleetEstimate"/> up to date from a run's events, failed attempts included.</summary>
internal sealed class SiteTracker
{
    /// <summary>Further sites are not measured.</summary>
    public const int SitesMax = 10_000;

    private readonly Dictionary<ClientId, TrackedSite> _sites;
    private readonly SlowTasks _slowTasks;

    // The sites of an earlier leader, until this leader's first commit.
    private ClientId[] _inherited = [];

    // Those of them that this leader's first commit lacked, and when the first site joined this leader.
    private readonly HashSet<ClientId> _unreturned = [];
    private Instant? _firstJoinAt;

    // The sites that have arrived during the open round. If that round does not take them in, they join in the next one.
    private readonly HashSet<ClientId> _arrivals = [];
    private int _selected, _members;
    private bool _hasSeenAttempt;

    /// <param name="earlier">What an earlier leader measured.</param>
    public SiteTracker(FleetEstimate? earlier = null)
    {
        Fleet = earlier ?? new();
        _sites = Fleet.Sites.ToDictionary(site => new ClientId(site.Key), site => new TrackedSite(site.Value, Fleet));
        Incidents = new IncidentBook(Fleet.Incidents, Fleet.LastRound);
        Incidents.Changed += (site, incident) => Track(site)?.Follow(incident);
        _slowTasks = new SlowTasks(Incidents);
        foreach ((ClientId client, TrackedSite site) in _sites)
        {
            if (Incidents.FindOpen(client) is { } open)
            {
                site.Missed.Follow(open);
            }

            _slowTasks.Resume(client, Fleet.LastRound);
        }
    }

    public FleetEstimate Fleet { get; }

    public IncidentBook Incidents { get; }

    /// <summary>The stragglers whose updates can still count.</summary>
    public IEnumerable<(ClientId Client, TrackedTask Task)> Stragglers =>
        _sites.Where(site => site.Value.Late is not null).Select(site => (site.Key, site.Value.Late!));

    public SiteEstimate? Find(ClientId client) => _sites.GetValueOrDefault(client)?.Estimate;

    public void Hear(Instant now, RunEvent happened)
    {
        switch (happened)
        {
            case RunEvent.MemberJoined joined:
                OnArrival(joined.Client);
                OnPresence(now, joined.Client, isPresent: true, joined.Members);
                OnProcess(now, joined);
                break;
            case RunEvent.MemberLeft left: OnPresence(now, left.Client, isPresent: false, left.Members); break;
            case RunEvent.MemberSilent silent: Track(silent.Client)?.BeginSilence(now); break;
            case RunEvent.MemberHeard heard: Track(heard.Client)?.EndSilence(now); break;
            case RunEvent.MemberDescribed { Flaw: null, Capabilities: var node } member when Find(member.Client) is { } site:
                site.UploadBytesPerSecond = node.UploadBytesPerSecond ?? site.UploadBytesPerSecond;
                site.DownloadBytesPerSecond = node.DownloadBytesPerSecond ?? site.DownloadBytesPerSecond;
                break;
            case RunEvent.MemberUnfit unfit: _sites.GetValueOrDefault(unfit.Client)?.IsPresent = false; break;
            case RunEvent.RoundStarted started: OnStarted(now, started.Plan); break;
            case RunEvent.ClientsInvited invited: OnAsked(now, invited.Plan, invited.FirstSlot); break;
            case RunEvent.ClientAsked asked: Track(asked.Client)?.Open = new TrackedTask(asked.Key.Round, now, 0); break;
            case RunEvent.SlotEnded ended when _sites.TryGetValue(ended.Client, out TrackedSite? site):
                OnEnded(now, site, ended);
                break;
            case RunEvent.UpdateLate late when _sites.GetValueOrDefault(late.Client) is { Late: { } task } site
                && task.Round == late.Key.Round:
                (site.Late, site.Estimate.Limit) = (null, late.Limit ?? site.Estimate.Limit);
                site.End(now, task, late.Counted ? late.Steps : null);
                break;
            case RunEvent.StoodStill stood when Fleet.Origin is not null: Note(stood.Standstill); break;
            case RunEvent.Postponed moved: _sites.Values.ToList().ForEach(site => site.Postpone(now, moved.Delay)); break;
            case RunEvent.RoundFailed: OnAttemptEnded([], hasFailed: true); break;
            case RunEvent.RoundCommitted { Record.IsRegrouping: false } committed:
                NoteMissedDepartures(now);
                _slowTasks.Compare(committed.Record.Round.Value);
                OnCommitted(committed.Record);
                break;
        }

        Incidents.Hear(happened);
        if (happened is RunEvent.RoundCommitted { Record: { IsRegrouping: false } record } && _arrivals.Count > 0)
        {
            _arrivals.Except(record.Cohort).ToList().ForEach(Fleet.Rounds > 1 ? Incidents.PostponeJoin : NoteNewcomer);
            _arrivals.Clear();
        }
    }

    /// <summary>Adds the rounds that an earlier leader committed after it last stored its measurements.</summary>
    /// <param name="selectsAll">Whether a site that is neither selected nor straggling must have been absent.</param>
    public void Recall(IEnumerable<RoundRecord> records, bool selectsAll)
    {
        HashSet<ClientId> late = [.. _sites.Where(site => site.Value.Estimate.OverdueSeconds > 0).Select(site => site.Key)];
        foreach (RoundRecord record in records.Where(record => !record.IsRegrouping))
        {
            Fleet.Origin ??= record.StartedAt.Microseconds;
            HashSet<ClientId> seen = [.. record.Cohort, .. record.Accepted.Select(update => update.Client)];
            late.ExceptWith(seen);
            foreach (ClientId client in seen.Union(_sites.Keys).ToArray())
            {
                bool stays = Find(client)?.Presence.Count % 2 == 1 && (!selectsAll || late.Contains(client));
                OnPresence(record.StartedAt, client, seen.Contains(client) || stays, members: 0);
            }

            IEnumerable<ClientId> In(IReadOnlyList<int> slots) => record.Cohort.Where((_, slot) => slots.Contains(slot));
            late.UnionWith(In(record.Stragglers));
            SetOutcome(late, SlotOutcome.Straggler);
            SetOutcome(In(record.Dropouts), SlotOutcome.DroppedOut);
            SetOutcome(In(record.Refused), SlotOutcome.Refused);
            (_selected, _members) = (selectsAll ? int.MaxValue : seen.Count, _sites.Values.Count(site => site.IsPresent));
            OnCommitted(record);
            Incidents.Skip(record);
        }

        ChangeLeader();
    }

    /// <summary>Notes that no site has joined the new leader yet.</summary>
    public void ChangeLeader()
    {
        (_hasSeenAttempt, _firstJoinAt) = (false, null);
        _sites.Values.ToList().ForEach(site => site.IsPresent = false);
        _inherited = [.. _sites.Keys];
    }

    /// <summary>A site that died while there was no leader was never reported as having left.</summary>
    private void NoteMissedDepartures(Instant now)
    {
        foreach (ClientId client in _inherited.Where(client => !_sites[client].IsPresent))
        {
            OnPresence(now, client, isPresent: false, _members);
            if (Incidents.FindOpen(client) is null)
            {
                _unreturned.Add(client);
            }

            if (Incidents.FindOpen(client) is not { Kind: IncidentKind.Dropout })
            {
                Incidents.Lose(client, IncidentCause.Silence);
            }
        }

        _inherited = [];
    }

    /// <summary>A process that has only taken longer than the others to find the new leader was never silent.</summary>
    private void OnProcess(Instant now, RunEvent.MemberJoined joined)
    {
        _firstJoinAt ??= now;
        SiteEstimate? site = Find(joined.Client);
        bool isSameProcess = site?.Process == joined.Incarnation.Value;
        if (_unreturned.Remove(joined.Client) && isSameProcess && now - _firstJoinAt <= Standstill.ReturnMax)
        {
            Incidents.Withdraw(joined.Client);
        }

        site?.Process = joined.Incarnation.Value;
    }

    /// <summary>The aggregators before and after a standstill can both report it.</summary>
    private void Note(Standstill standstill) =>
        Fleet.Standstills = [.. (Fleet.Standstills ?? []).Union([standstill]).TakeLast(Standstill.KeptMax)];

    private void NoteNewcomer(ClientId client) => Incidents.Note(client, IncidentCause.Newcomer, Fleet.LastRound + 1);

    private void OnArrival(ClientId client)
    {
        if (Fleet.Origin is null || Find(client) is not (null or { Presence: [], Counted: 0 }))
        {
            return;
        }

        if (Fleet.Rounds > 0)
        {
            NoteNewcomer(client);
        }

        if ((Fleet.Rounds == 0 || Incidents.IsRoundOpen) && _arrivals.Count < SitesMax)
        {
            _arrivals.Add(client);
        }
    }

    private void SetOutcome(IEnumerable<ClientId> clients, SlotOutcome outcome)
    {
        foreach (TrackedSite site in clients.Select(Track).OfType<TrackedSite>().Where(site => site.IsPresent))
        {
            site.Outcome = outcome;
        }
    }

    private static long Disclosed(long examples, long otherwise) =>
        examples is <= 1 or UpdateNote.ExamplesOpen or long.MaxValue ? otherwise : examples;

    private TrackedSite? Track(ClientId client) =>
        _sites.TryGetValue(client, out TrackedSite? site) || _sites.Count > SitesMax ? site
            : _sites[client] = new TrackedSite(Fleet.Sites[client.Value] = new SiteEstimate(), Fleet);

    private void OnPresence(Instant now, ClientId client, bool isPresent, int members)
    {
        _members = members;
        if (Track(client) is not { Estimate: var estimate } site)
        {
            return;
        }

        site.Abandon(now);
        site.EndSilence(now);

        // The time of an interrupted task includes the outage, which would pass for a delay of every task.
        site.Open = site.Open is { } open ? open with { IsTimed = false } : null;
        (site.IsPresent, estimate.OverdueSeconds) = (isPresent, isPresent ? 0 : estimate.OverdueSeconds);
        if (estimate.Presence.Count % 2 == (isPresent ? 0 : 1) && estimate.Presence.Count <= SiteEstimate.ChangesMax)
        {
            estimate.Presence = [.. estimate.Presence, Fleet.ToSeconds(now)];
        }
    }

    private void OnStarted(Instant now, RoundPlan plan)
    {
        OnAsked(now, plan, first: 0);
        foreach (TrackedSite site in _sites.Values)
        {
            site.HasMissedStart = !site.IsPresent;
        }
    }

    private void OnAsked(Instant now, RoundPlan plan, int first)
    {
        (Fleet.Origin, _selected) = (Fleet.Origin ?? now.Microseconds, plan.HasRoom ? int.MaxValue : plan.Slots.Count);
        FollowTaskLength(plan.Control);
        foreach ((ClientId leaver, SlotOutcome cause) in plan.Leavers)
        {
            Track(leaver)?.Exclusion = cause;
        }

        foreach (PlannedSlot slot in plan.Slots.Skip(first))
        {
            if (Track(slot.Client) is { } site && slot.Deferred is null)
            {
                (site.IsPresent, site.Estimate.Examples) = (true, Disclosed(slot.ExamplesMax, site.Estimate.Examples));
                site.Exclusion = null;
                site.Open = new TrackedTask(plan.Round, now, plan.Local.StepsOn(site.Estimate.Examples))
                {
                    IsSized = slot.Local is not null,
                    Pace = plan.Pace,
                    Share = plan.MeasureWork(slot.Client),

                    // After a failed attempt or a failover, the work may have been done before the task was sent.
                    IsTimed = plan is { Attempt: 1, AsksForSums: false } && (_hasSeenAttempt || plan.Round.Value == 1),
                };
            }
        }
    }

    private void OnEnded(Instant now, TrackedSite site, RunEvent.SlotEnded ended)
    {
        TrackedTask? task = site.TakeOpenTask() is { } open ? open with { TrainUntil = ended.Task.TrainUntil } : null;
        SlotOutcome outcome = ended.Task.IsCalledOff ? SlotOutcome.GoesOn : ended.Outcome;
        (site.Outcome, site.WasTransferring) = (outcome, ended.Task.WasTransferring);
        site.Estimate.Limit = ended.Task.Limit ?? site.Estimate.Limit;
        site.Estimate.LacksMemory |= ended.Task.LacksMemory;
        site.Estimate.LacksExamples = outcome == SlotOutcome.Declined ? ended.Task.LacksExamples : site.Estimate.LacksExamples;
        if (ended.Task.MayArrive)
        {
            site.Abandon(now);
            site.Late = task;
            site.Estimate.OverdueSeconds = Math.Max(site.Estimate.OverdueSeconds, (now - (task?.AskedAt ?? now)).TotalSeconds);
        }
        else if (task is not null)
        {
            site.End(now, task, ended.Outcome == SlotOutcome.Counted ? ended.Task.Steps : null);

            // A site's first task includes its start-up.
            if (ended.Outcome == SlotOutcome.Counted && task.IsTimed && site is { Estimate.TimedTasks: > 1, Work: > 0 })
            {
                _slowTasks.Add(ended.Client, (now - task.AskedAt).TotalSeconds / site.Work, site.Estimate.Examples);
            }
        }
    }

    private void OnCommitted(RoundRecord record)
    {
        HashSet<TrackedSite> counted = [];
        foreach (AcceptedUpdate update in record.Accepted)
        {
            if (Track(update.Client) is { } site && counted.Add(site))
            {
                site.Estimate.Examples = Disclosed(update.Examples, site.Estimate.Examples);
            }
        }

        double total = counted.Sum(site => site.Rows);
        foreach (TrackedSite site in counted)
        {
            site.Estimate.Counted++;
            site.Estimate.CountedSums += record.Control?.LastLayer?.SummedIn == record.Round.Value ? 1 : 0;
            site.Estimate.Work += site.Work;
            site.Estimate.Share += site.Rows / total;
        }

        (Fleet.Rounds, Fleet.LastRound) = (Fleet.Rounds + 1, record.Round.Value);
        Fleet.BestRound = record.Best?.Round.Value;
        Fleet.UploadBitsSum += counted.Count * (record.Encoding?.UploadBits ?? 0);
        Fleet.DownloadBitsSum += record.Cohort.Count * (Fleet.DownloadBits ?? 32);
        (Fleet.UploadBits, Fleet.DownloadBits) = (record.Encoding?.UploadBits, record.Encoding?.DownloadBits);
        FollowTaskLength(record.Control);
        OnAttemptEnded(counted, hasFailed: false);
    }

    private void FollowTaskLength(TrainingControl? control)
    {
        int? steps = control?.LongSteps ?? control?.OwnEpochs ?? control?.OwnSteps;
        if (Fleet.LongSteps == steps)
        {
            return;
        }

        Fleet.LongSteps = steps;
        foreach (TrackedSite site in _sites.Values)
        {
            site.Estimate.ForgetTimes();
        }
    }

    private void OnAttemptEnded(HashSet<TrackedSite> counted, bool hasFailed)
    {
        double chance = Math.Min(1, (double)_selected / Math.Max(1, _members));
        (Fleet.Opportunities, _hasSeenAttempt) = (Fleet.Opportunities + chance, true);
        Fleet.FailedOpportunities += hasFailed ? chance : 0;
        foreach (TrackedSite site in _sites.Values)
        {
            double missedBefore = site.Estimate.MissedAttempts;
            switch (counted.Contains(site) ? SlotOutcome.Counted : site.Outcome ?? site.Exclusion)
            {
                case SlotOutcome.Declined or SlotOutcome.Refused: site.Estimate.Refused++; break;
                case SlotOutcome.DroppedOut: site.Missed.AddAbsence(1); break;
                case null when !site.IsPresent || site.IsSilent || site.HasMissedStart: site.Missed.AddAbsence(chance); break;
                case SlotOutcome.Straggler:
                case null when (site.Late ?? site.Open) is not null:
                    site.Missed.AddOverdue(site.WasTransferring);
                    break;
            }

            site.Estimate.InFailedAttempts += hasFailed ? site.Estimate.MissedAttempts - missedBefore : 0;
            (site.Outcome, site.HasMissedStart) = (null, false);
        }
    }
}
