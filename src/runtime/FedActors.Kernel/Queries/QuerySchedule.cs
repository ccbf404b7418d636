namespace FedActors.Core.Queries;

/// <summary>
/// The schedule of a computation: every round queries the same sites and needs an answer from each of them. The run waits
/// for a missing site, because sums over different sets of sites cannot be combined. An unmasked query stays open meanwhile and
/// keeps its answers, so the sites need not be online together.
/// </summary>
internal class QuerySchedule(RunMachine run, QueryOptions queries) : Schedule(run)
{
    // Sites that are online together connect within this time.
    private static readonly TimeSpan GatherTime = TimeSpan.FromSeconds(1);

    private ClientId[] _reported = [], _absent = [];
    private Instant? _gathersUntil;
    private int _failures;
    private string? _closeFailure;

    // The query for the next round. It takes effect when the current round is committed.
    private QueryTask? _next;

    // The plan of the last committed round, kept if the next round may reuse that round's masking keys.
    private RoundPlan? _keyed;

    /// <summary>The query of the next round.</summary>
    protected QueryTask? Query { get; set; }

    protected QueryOptions Queries => queries;

    /// <summary>The sites that must answer that query.</summary>
    protected virtual IReadOnlyList<ClientId> Cohort => queries.Cohort;

    /// <summary>
    /// Whether a query stays open for absent sites. Masking keys end with a node's process, and a region with a missing site
    /// leaves its parent run.
    /// </summary>
    protected virtual bool AwaitsDropouts => !queries.IsMasked;

    public override void OnStarted(Instant now, RunInput.Start start)
    {
        Query = start.Query;
        if (start.Last is { Cohort.Count: > 0, Attendance: null } last && !last.Cohort.SequenceEqual(Cohort))
        {
            Run.Stop(
                RunEndReason.Failed, $"round {last.Round} was answered by {string.Join(", ", last.Cohort)}, but the sites are "
                    + $"now {string.Join(", ", Cohort)}; to compute with different sites, use a new run name");
        }
    }

    public override void StartRound(Instant now)
    {
        ClientId[] missing = Missing();
        if (missing.Length > 0 && !MayBeginWithout(missing, now))
        {
            ReportMissing(missing);
            return;
        }

        PlannedSlot[] slots = [.. Cohort.Select(PlanSlot)];
        Sha256Digest? keys = _keyed?.Slots.SequenceEqual(slots) == true ? _keyed.Keys : null;
        RoundPlan plan = Plan(slots, now) with
        {
            Query = Query! with { Keys = keys },
            Keys = keys,
            AwaitsDropouts = AwaitsDropouts,

            // An absent site states its size only when it returns. A query's sum does not depend on that size.
            Slots = [.. slots.Select(slot => missing.Contains(slot.Client) ? slot with { ExamplesMax = long.MaxValue } : slot)],
        };
        (_reported, _absent) = ([], missing);
        Run.Begin(plan, now, missing);
        ReportMissing(missing);
    }

    public override void OnCollecting(Instant now, RoundMachine round)
    {
        if (!round.Plan.AwaitsDropouts)
        {
            return;
        }

        ClientId[] absent =
            [.. round.Slots.Where(outcome => outcome == SlotOutcome.DroppedOut).Select(slot => Cohort[slot])];
        if (absent.Length > 0 && Run.IsOutOfTime(now))
        {
            Run.StepRound(now, new RoundInput.DeadlineDue());
        }
        else if (!absent.SequenceEqual(_absent))
        {
            ReportMissing(_absent = absent);
        }
    }

    /// <summary>Begins another attempt if a site has returned with more rows than its slot allows.</summary>
    public override void OnGreeted(Instant now, ClientId client, Incarnation incarnation, TaskKey? working, bool isNew)
    {
        if (Run.Round is { Phase: RoundPhase.Collecting, Plan.AwaitsDropouts: true } open && Run.Roster.IsPresent(client)
            && open.Slots.Find(client) is { } slot && open.OutcomeOf(slot) == SlotOutcome.DroppedOut)
        {
            Run.StepRound(now, new RoundInput.DeadlineDue());
        }
    }

    public override bool TryHandle(Instant now, RunInput input)
    {
        switch (input)
        {
            case RunInput.TimerDue { Timer: RunTimer.Deadline }: OnOverdue(); return true;
            case RunInput.ForRound { Input: RoundInput.Closed closed }: _next = closed.Result.NextQuery; return false;
            case RunInput.ForRound { Input: RoundInput.CloseFailed { MayPass: false } failed }:
                _closeFailure = failed.InputError ?? failed.Reason;
                return false;
            default: return false;
        }
    }

    public override void OnCommitted(Instant now, RoundPlan plan, RoundRecord record) =>
        (Query, _keyed, _failures) = (_next, plan.Slots.Count > 0 ? plan : _keyed, 0);

    /// <summary>
    /// Handles a failed attempt. If a site disconnected, the attempt is not counted as a failure, and the next attempt starts
    /// when the site reconnects.
    /// </summary>
    public override void OnFailed(Instant now, RoundMachine failed)
    {
        string? final = _closeFailure ?? RefusalsOf(failed);
        (_keyed, _closeFailure) = (null, null);
        int[] faulty = [.. failed.Slots.Where(outcome => outcome is SlotOutcome.Declined or SlotOutcome.Refused)];
        if (final is not null)
        {
            Fail(final);
        }
        else if (faulty is [var slot, ..])
        {
            string reason = $"{queries.NameOf(Cohort[slot])} gave no usable answer: {failed.Slots.DetailOf(slot)}";
            if (++_failures < Run.Options.AttemptsMax)
            {
                Run.RetryAfter(_failures);
            }
            else
            {
                Fail($"round {failed.Plan.Round} {ShownText.Failed(_failures)}; {reason}");
                _failures = 0;
            }
        }
    }

    protected void DiscardKeys() => _keyed = null;

    protected virtual void Fail(string reason) => Run.Stop(RunEndReason.Failed, reason);

    protected virtual RoundPlan Plan(PlannedSlot[] slots, Instant now) =>
        RoundPlanner.Plan(Run.Setting, slots, Run.NextAttempt(), Run.Model, now, Run.Options.Deadline)
            with { Query = Query };

    protected ClientId[] Missing() => [.. Cohort.Where(client => !Run.Roster.IsPresent(client))];

    private PlannedSlot PlanSlot(ClientId client) => Run.Roster.IsPresent(client)
        ? RoundPlanner.SlotOf(Run.Roster, client) : new PlannedSlot(client, Run.Roster.IncarnationOf(client), ExamplesMax: 1);

    private bool MayBeginWithout(ClientId[] missing, Instant now)
    {
        if (!AwaitsDropouts || missing.Length == Cohort.Count)
        {
            return false;
        }

        if (_gathersUntil is null)
        {
            _gathersUntil = now + GatherTime;
            Run.Effects.Add(new RoundEffect.SetTimer(RunTimer.Reconvene, GatherTime));
        }

        return now >= _gathersUntil;
    }

    protected string? RefusalsOf(RoundMachine failed)
    {
        string[] refusals = [.. failed.Slots.Where(outcome => outcome == SlotOutcome.Declined)
            .Select(slot => (Name: queries.NameOf(Cohort[slot]), Reason: RefusalOf(failed.Slots.DetailOf(slot)!)))
            .Where(site => site.Reason is not null)
            .GroupBy(site => site.Reason, site => site.Name)
            .Select(sites => $"{string.Join(", ", sites)} refused the query of round {failed.Plan.Round}: {sites.Key}")];
        return refusals.Length == 0 ? null : string.Join("; ", refusals);
    }

    /// <summary>A site refuses the tasks of a stale leader, which must not end the run because of that.</summary>
    private static string? RefusalOf(string reason) =>
        TaskRefusal.Decode(reason) is not { } refusal || refusal == TaskRefusal.Chain ? null
        : refusal.IsOfPolicy ? reason : refusal.Detail;

    /// <summary>Reports the sites that have not answered by the deadline. The round stays open.</summary>
    private void OnOverdue()
    {
        if (Run.Round is { Phase: RoundPhase.Collecting } open)
        {
            ReportMissing(
                [.. open.Slots.Where(outcome => outcome is SlotOutcome.Asked or SlotOutcome.Training or SlotOutcome.DroppedOut)
                .Select(slot => Cohort[slot])]);
            Run.Effects.Add(new RoundEffect.SetTimer(RunTimer.Deadline, Run.Options.Deadline));
        }
    }

    protected void ReportMissing(ClientId[] missing)
    {
        if (missing.Length > 0 && !missing.SequenceEqual(_reported))
        {
            int needed = Cohort.Count;
            Run.Effects.Add(
                new RoundEffect.Report(new RunEvent.WaitingForMembers(needed - missing.Length, needed) { Missing = missing }));
        }

        _reported = missing;
    }
}
