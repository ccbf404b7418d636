namespace FedActors.Seed.Runs;

/// <summary>
/// Tells the life cycle when a run's step lacks sites and when it moves on, without repeating itself. Thread-safe.
/// </summary>
internal sealed class StallReporter(string run, Lane lane, SiteDecisions decisions, Action<LifecycleInput> tell)
{
    private readonly Lock _gate = new();
    private Func<SiteNeed?>? _ofAggregator;
    private SiteNeed? _told;
    private bool _isUnderWay;

    // Whether the life cycle knows of a commit since the last stall.
    private bool _hasCommitted;

    /// <summary>Called when a step begins or ends.</summary>
    public void Reset() => _gate.Read(() => (_ofAggregator, _told, _isUnderWay, _hasCommitted) = (null, null, false, false));

    /// <summary>Reports what a step needs while it has no aggregator.</summary>
    public void Stall(SiteNeed need)
    {
        lock (_gate)
        {
            _ofAggregator = null;
            Tell(need);
        }
    }

    /// <summary>Counts the members again. An aggregator reports that it is waiting only once, while sites come and go.</summary>
    public void Refresh()
    {
        lock (_gate)
        {
            Tell(_ofAggregator?.Invoke());
        }
    }

    /// <summary>Returns the observer for a new aggregator.</summary>
    /// <param name="isMain">False for a sub-run, without whose cohort the run can still continue.</param>
    public Action<Instant, RunEvent> Watch(QueryOptions? cohort, bool isMain)
    {
        HashSet<ClientId> members = [], unfit = [], empty = [], small = [], failing = [];
        SiteNeed? retrying = null;
        return (_, happened) =>
        {
            using Lock.Scope turn = _gate.EnterScope();
            if (happened is RunEvent.SlotEnded { Task.LacksMemory: true } declined)
            {
                small.Add(declined.Client);
            }

            switch (happened)
            {
                case RunEvent.MemberJoined joined:
                    members.Add(joined.Client);
                    small.Remove(joined.Client);
                    decisions.Join(lane.NameOf(joined.Client));
                    break;
                case RunEvent.MemberLeft left: Array.ForEach([members, unfit, empty], each => each.Remove(left.Client)); break;
                case RunEvent.MemberUnfit member: unfit.Add(member.Client); break;
                case RunEvent.MemberDescribed member:
                    unfit.Remove(member.Client);
                    if (isMain && cohort is not null)
                    {
                        bool consents = member.Capabilities.PermitsChangedSites;
                        tell(new LifecycleInput.ConsentStated(run, lane.NameOf(member.Client), consents));
                    }

                    break;
                case RunEvent.MemberEmpty { Reason: null } member: empty.Remove(member.Client); break;
                case RunEvent.MemberEmpty member: empty.Add(member.Client); break;
                case RunEvent.WaitingForMembers { Served: { } served }:
                    Stall(new SiteNeed([.. served.Select(lane.NameOf)]) { AwaitsShift = true });
                    break;
                case RunEvent.WaitingForMembers waiting:
                    // A training round with enough members only waits for stragglers, which its own time-outs handle. A query
                    // waits without limit for a member that is overdue.
                    ClientId[] overdue = [.. members.Intersect(waiting.Missing ?? [])];
                    SiteNeed need = DescribeNeed(cohort, waiting, isMain);
                    _ofAggregator = () =>
                        members.Except([.. unfit, .. empty, .. small, .. overdue]).Select(lane.NameOf).ToArray() is var ready
                        && (ready.Length < waiting.Needed || need.Core.Except(ready).Any()) ? need with { Ready = ready } : null;
                    Refresh();
                    break;
                case RunEvent.SlotEnded { Outcome: SlotOutcome.Counted } slot when failing.Remove(slot.Client):
                    decisions.Join(lane.NameOf(slot.Client));
                    break;
                case RunEvent.SlotEnded { Outcome: not SlotOutcome.Counted } slot when cohort is null:
                    failing.Add(slot.Client);
                    if (isMain && slot.Outcome == SlotOutcome.Declined && RefusesRun(TaskRefusal.Decode(slot.Detail ?? "")))
                    {
                        decisions.Hear(new(lane.NameOf(slot.Client), Acceptance.Declined, DeclineCause.Policy, slot.Detail));
                    }

                    break;
                case RunEvent.RoundFailed { Attempt: > 1 } when failing.Count > 0:
                    // Retries can go on for minutes, so the run waits for the failing sites until a round commits.
                    Stall(retrying = new SiteNeed([.. failing.Select(lane.NameOf)]) { Obstacle = WaitReason.Sites });
                    break;
                case RunEvent.RoundStarted { Plan.Attempt: > 1 } when retrying is not null:
                    Stall(retrying);
                    break;
                case RunEvent.RoundStarted { Plan.IsRegrouping: true } or RunEvent.RoundCommitted { Record.IsRegrouping: true }:
                    // Only a sum is progress. Otherwise a site that keeps leaving and returning would keep the run alive.
                    break;
                case RunEvent.SlotReopened when cohort is not null:
                case RunEvent.RoundStarted or RunEvent.RoundCommitted or RunEvent.WaitingForAbove:
                    (_isUnderWay ? null : tell)?.Invoke(new LifecycleInput.Progressed(run));
                    (_ofAggregator, _told, _isUnderWay, retrying) = (null, null, true, null);
                    if (happened is RunEvent.RoundCommitted && !_hasCommitted)
                    {
                        _hasCommitted = true;
                        tell(new LifecycleInput.RoundCommitted(run));
                    }

                    break;
            }
        };
    }

    /// <summary>Whether the refusal of a task concerns the whole run. The other rules limit a site that takes part.</summary>
    private static bool RefusesRun(TaskRefusal? refusal) =>
        refusal is { IsOfPolicy: true, Detail: not ("chain" or "rounds-per-day" or "total-epsilon-max" or "approval") };

    private SiteNeed DescribeNeed(QueryOptions? cohort, RunEvent.WaitingForMembers waiting, bool isMain)
    {
        if (cohort?.Core is { } core)
        {
            return new SiteNeed([]) { Core = cohort.NamesOf(core) };
        }

        IReadOnlyList<string> names = cohort?.Names ?? [];
        string[] answered = cohort is { IsMasked: false } && waiting.Missing is { } missing
            ? [.. names.Except(missing.Select(lane.NameOf))] : [];
        return new SiteNeed([]) { Required = isMain ? names : [], Awaited = isMain ? [] : names, Answered = answered };
    }

    private void Tell(SiteNeed? need)
    {
        if (need is not null && !(_told is { } told && (told.SitesMin, told.Obstacle) == (need.SitesMin, need.Obstacle)
            && told.Ready.SequenceEqual(need.Ready) && told.Awaited.SequenceEqual(need.Awaited)
            && told.Core.SequenceEqual(need.Core)
            && told.Required.SequenceEqual(need.Required) && told.Answered.SequenceEqual(need.Answered)))
        {
            (_told, _isUnderWay, _hasCommitted) = (need, false, false);
            tell(new LifecycleInput.Stalled(run, need));
        }
    }
}
