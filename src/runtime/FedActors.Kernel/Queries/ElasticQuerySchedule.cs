namespace FedActors.Core.Queries;

/// <summary>
/// The schedule of a computation whose sites may change. Every sum still needs its whole cohort. A change is committed first, in
/// a round that asks no site, so the computation can adapt its next query and a new leader finds the cohort in the journal.
/// </summary>
internal sealed class ElasticQuerySchedule(RunMachine run, QueryOptions queries) : QuerySchedule(run, queries)
{
    // A node that has restarted declines once, because it has lost its keys.
    private const int FaultsMax = 3;

    private readonly Readmission _readmission = new();
    private readonly Dictionary<ClientId, SiteStride> _strides = [];
    private readonly HashSet<ClientId> _asked = [];
    private RoundAttendance _attendance = new([.. queries.Cohort.Select(site => new CohortSeat(site, 1))], []);
    private Reconvening? _reconvening;
    private Instant? _checkedAt, _quorumAt;
    private int _sums;
    private bool _hasScored;

    public override bool IsAboutToEnd => Query is { IsScoring: true };

    protected override IReadOnlyList<ClientId> Cohort => [.. _attendance.Cohort.Select(seat => seat.Client)];

    protected override bool AwaitsDropouts => false;

    private IReadOnlyList<ClientId> Core => Queries.Core!;

    private int Quorum => Math.Max(Run.UploadsMin, Queries.IsMasked ? SecAggSetting.PairSize : 1);

    public override void OnTakeOver(Instant now, RoundRecord last, IReadOnlyList<RoundRecord> recent)
    {
        _attendance = last.Attendance ?? _attendance;
        _asked.UnionWith(_attendance.Served);
        _reconvening = new Reconvening(Cohort, now + Run.Options.ReconveneMax);
        Run.Effects.Add(new RoundEffect.SetTimer(RunTimer.Reconvene, Run.Options.ReconveneMax));
    }

    public override void StartRound(Instant now)
    {
        if (_reconvening?.Waits(Run.Roster, now) == true || Missing().Any(IsReconnecting))
        {
            return;
        }

        _reconvening = null;
        Run.ShiftQuorum.Review(now);
        ClientId[] ready = ListReady(now);

        // The expected sites have come once they have been asked, even if one is lost before the first commit.
        if (!Suffices(ready) || (_asked.Count == 0 && Run.Members.Responsive < Run.MembersMin))
        {
            Wait(now, ready);
            return;
        }

        CohortSeat[] seats = [.. ChooseCohort(ready).Select(site => new CohortSeat(site, ChooseStride(site)))];
        if (!seats.SequenceEqual(_attendance.Cohort))
        {
            Regroup(now, seats);
            return;
        }

        _asked.UnionWith(Cohort);
        _quorumAt = null;
        base.StartRound(now);
    }

    /// <summary>Ends an attempt that waits only for sites that the run can do without, once their time is up.</summary>
    public override void OnCollecting(Instant now, RoundMachine round)
    {
        ClientId[] late = [.. round.Slots.Open().Where(slot => !round.WaitsForOthers(slot))
            .Select(slot => round.Plan.Slots[slot].Client)];
        bool hasOthers = late.Length > 0 && late.Length < round.Plan.Slots.Count;
        if (!hasOthers || !Suffices([.. ListReady(now).Except(late)]))
        {
            return;
        }

        _quorumAt ??= now;
        Instant due = round.Plan.StartedAt + late.Max(site => ChoosePatience(site, _quorumAt.Value - round.Plan.StartedAt));
        if (now < due)
        {
            CheckAt(now, due);
            return;
        }

        Exclude(now, late, SlotOutcome.Straggler, wasted: now - round.Plan.StartedAt);
        Run.StepRound(now, new RoundInput.DeadlineDue());
    }

    public override void OnPostponed(TimeSpan delay) =>
        (_reconvening, _checkedAt, _quorumAt) = (_reconvening?.Postpone(delay), null, _quorumAt + delay);

    public override bool TryHandle(Instant now, RunInput input)
    {
        if (input is RunInput.TimerDue { Timer: RunTimer.Pace })
        {
            _checkedAt = null;
        }

        if (input is RunInput.ForRound { Input: RoundInput.Closed } && Run.Round is { Plan.IsRegrouping: false } round)
        {
            LearnTimes(round.Plan, [.. round.Times]);
        }

        return base.TryHandle(now, input);
    }

    public override void OnCommitted(Instant now, RoundPlan plan, RoundRecord record)
    {
        base.OnCommitted(now, plan, record);
        IReadOnlyList<ClientId> before = Cohort;
        _attendance = plan.Attendance!;
        if (plan.IsRegrouping)
        {
            _sums = 0;
            _readmission.NoteEntries(Cohort.Except(before));
            return;
        }

        (_sums, _hasScored) = (_sums + 1, plan.Query!.IsScoring);
        _readmission.NoteSum(Cohort);
    }

    /// <summary>A site that has been there from the start ends the run by refusing it, so that the operator learns why.</summary>
    public override void OnFailed(Instant now, RoundMachine failed)
    {
        ClientId[] ListSites(params SlotOutcome[] outcomes) =>
            [.. failed.Slots.Where(outcome => outcomes.Contains(outcome)).Select(slot => failed.Plan.Slots[slot].Client)];
        ClientId[] faulty = ListSites(SlotOutcome.Declined, SlotOutcome.Refused), lost = ListSites(SlotOutcome.DroppedOut);
        bool AreDispensable(ClientId[] sites) => sites.Length > 0 && Suffices([.. ListReady(now).Except(sites)]);
        TimeSpan wasted = now - failed.Plan.StartedAt;
        bool isRepeated = failed.Plan.Attempt >= Math.Min(FaultsMax, Run.Options.AttemptsMax);

        // A needed site that keeps restarting is kept out too. The run then waits, and that wait can expire.
        if (isRepeated || AreDispensable(lost))
        {
            Exclude(now, lost, SlotOutcome.DroppedOut, wasted);
        }

        bool givesUp = RefusalsOf(failed) is null ? isRepeated : faulty.All(_readmission.HasEnteredLate);
        if (!givesUp || !AreDispensable(faulty))
        {
            base.OnFailed(now, failed);
            return;
        }

        DiscardKeys();
        Exclude(now, faulty, SlotOutcome.Refused, wasted);
    }

    protected override RoundPlan Plan(PlannedSlot[] slots, Instant now) => base.Plan(slots, now) with
    {
        UploadsMin = slots.Length,
        HasRoom = true,
        Attendance = _attendance with { Served = [.. _asked.Except(Run.Turns.Handover.CutOff).Order()] },
    };

    private bool IsReconnecting(ClientId site) =>
        Run.Roster.IsMember(site, Run.Roster.IncarnationOf(site)) && !Run.Roster.ListUnable().Contains(site);

    private ClientId[] ListReady(Instant now) =>
        [.. Run.Roster.ListPresent().Where(site => Queries.Admits(site) && _readmission.FindBar(site, now) is null)];

    private bool Suffices(ClientId[] sites) => sites.Length >= Quorum && Core.All(sites.Contains);

    /// <summary>
    /// Each change costs the computation some work, so a site that returns waits for a few sums or for another change. Scores
    /// begin again after a change, so only a site that has not had its turn interrupts them.
    /// </summary>
    private ClientId[] ChooseCohort(ClientId[] ready)
    {
        ClientId[] staying = [.. ready.Intersect(Cohort)];
        bool changesAnyway = staying.Length < _attendance.Cohort.Count || !Suffices(staying) || !ready.All(_asked.Contains);
        bool isDue = IsAboutToEnd ? !_hasScored : _sums >= Readmission.StayMin;
        return changesAnyway || isDue ? ready : staying;
    }

    private int ChooseStride(ClientId site)
    {
        if (!Run.Options.IsAutoPaced || Core.Contains(site))
        {
            return 1;
        }

        int present = _attendance.Cohort.FirstOrDefault(seat => seat.Client == site)?.Stride ?? 1;
        return Query!.IsSampled ? _strides.GetValueOrDefault(site)?.Choose() ?? present : present;
    }

    private void LearnTimes(RoundPlan plan, SlotTime[] times)
    {
        if (times.Length == 0)
        {
            return;
        }

        double pace = PacingPolicy.ChooseSumPace([.. times.Select(time => time.Taken)], Run.Options.DeadlineMin).TotalSeconds;
        foreach (SlotTime time in times)
        {
            CohortSeat seat = plan.Attendance!.Cohort[time.Slot];
            if (seat.Stride == 1 || plan.Query!.IsSampled)
            {
                _strides.TryAdd(seat.Client, new SiteStride());
                _strides[seat.Client].Learn(seat.Stride, time.Taken.TotalSeconds, pace);
            }
        }
    }

    /// <param name="others">The time in which a quorum has answered. Queries differ in size, so earlier ones say little.</param>
    private TimeSpan ChoosePatience(ClientId site, TimeSpan others) => Run.Options.IsAutoPaced
        ? PacingPolicy.ChoosePatience(Run.Sites.Find(site), Run.Options.DeadlineMax, others)
        : Run.Deadlines.Next();

    private void Regroup(Instant now, CohortSeat[] seats)
    {
        ClientId[] leavers = [.. Cohort.Except(seats.Select(seat => seat.Client)).Where(_asked.Contains)];
        Exclude(now, leavers, SlotOutcome.DroppedOut, wasted: TimeSpan.Zero);
        RoundPlan plan = Plan([], now);
        plan = plan with
        {
            Query = Query! with { Purpose = "changing the sites" },
            Attendance = plan.Attendance! with { Cohort = seats },
            Leavers = [.. leavers.Select(site => (site, _readmission.FindCause(site)))],
        };
        Run.Begin(plan, now);
    }

    /// <summary>The others work for longer than they have waited, before these sites can make them wait again.</summary>
    private void Exclude(Instant now, ClientId[] sites, SlotOutcome cause, TimeSpan wasted) =>
        Array.ForEach(sites, site => _readmission.Exclude(site, cause, now, wasted + Run.Options.RetryDelay));

    private void Wait(Instant now, ClientId[] ready)
    {
        if (Run.Roster.ListPresent().Min(site => _readmission.FindBar(site, now) - now) is { } left)
        {
            CheckAt(now, now + left);
        }

        ClientId[] indispensable = [.. Core.Except(ready)];
        if (indispensable.Length > 0)
        {
            ReportMissing(indispensable);
            return;
        }

        Run.ReportWaiting(ready.Length);
    }

    private void CheckAt(Instant now, Instant due)
    {
        if (_checkedAt is { } pending && pending <= due)
        {
            return;
        }

        _checkedAt = due;
        Run.Effects.Add(new RoundEffect.SetTimer(RunTimer.Pace, due - now));
    }
}
