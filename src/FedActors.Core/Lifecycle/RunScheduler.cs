namespace FedActors.Core.Lifecycle;

/// <summary>
/// The pure state machine for all of a leader's runs. A run takes a place only while it computes. Places go to runs in the
/// order of submission, and the queued runs share one place. A run that loses its place finishes its open round first.
/// </summary>
/// <param name="placesMax">The number of runs that may compute at once.</param>
internal sealed class RunScheduler(int placesMax)
{
    /// <summary>The number of runs that may be offered at once. Each costs every node a thread and a connection.</summary>
    public const int OpenMax = 256;

    private readonly List<RunLifecycle> _runs = [];
    private SiteRoster _roster = SiteRoster.Empty;

    /// <summary>Processes one input and appends the resulting effects to <paramref name="effects"/>.</summary>
    public void Take(Instant now, LifecycleInput input, List<LifecycleEffect> effects)
    {
        switch (input)
        {
            case LifecycleInput.Submitted submitted:
                // A run can be reopened as soon as it is archived, which is before the host reports that it is closed.
                _runs.RemoveAll(run => run.IsClosing && submitted.Runs.Any(again => again.Record.Name == run.Name));
                _runs.AddRange(submitted.Runs.Select(run => new RunLifecycle(run, now)));
                _runs.Sort((first, second) => first.Order.CompareTo(second.Order));
#if FEDACTORS_PLANTED_BUG
                if (PlantedBugs.Selected == PlantedBug.NewestRunFirst) _runs.Reverse();
#endif
                break;
            case LifecycleInput.RosterChanged changed:
                _roster = changed.Roster;
                break;
            case LifecycleInput.Closed closed:
                _runs.RemoveAll(run => run.IsClosing && run.Name == closed.Run);
                break;
            case LifecycleInput.OfRun addressed:
                _runs.Find(run => run.Name == addressed.Run)?.Take(now, addressed);
                break;
        }

        // A new state can start a time-out or free a place, so repeat until nothing changes.
        LifecycleClock clock;
        int before, passes = 0;
        do
        {
            Invariant.Require(++passes < 100 + _runs.Count, "The states of the runs must settle.");
            (clock, before) = (new LifecycleClock(now), effects.Count);
            Schedule(clock, effects);
        }
        while (effects.Count > before);
#if FEDACTORS_PLANTED_BUG
        if (PlantedBugs.Selected == PlantedBug.TimerNotRestarted && input is LifecycleInput.TimerFired) return;
#endif

        if (clock.NextDue is { } due)
        {
            effects.Add(new LifecycleEffect.StartTimer(due));
        }
    }

    private void Schedule(LifecycleClock clock, List<LifecycleEffect> effects)
    {
        _runs.ForEach(run => run.Review(clock, _roster));
        foreach (IGrouping<string?, RunLifecycle> sharing in _runs
            .Where(run => run is { Plan.Population: not null, Record.End: null }).GroupBy(run => run.Plan.Population))
        {
            AssignTurn([.. sharing]);
        }

        (int places, bool isQueueBusy) = (placesMax, false);
#if FEDACTORS_PLANTED_BUG
        if (PlantedBugs.Selected == PlantedBug.OnePlaceTooMany) places++;
#endif
        foreach (RunLifecycle run in _runs)
        {
            bool isBehind = places == 0 || (isQueueBusy && !run.Record.IsConcurrent);
            bool mayBegin = !isBehind && run.BudgetHolder is null;
            RunAddress address = run.IsOpen ? run.Record.Address : AddressFor(run, mayBegin);

            // A new run gets the place for a moment even without its sites, which may be starting.
            bool isNew = run is { IsOpen: false, IsEnding: false, IsPaused: false, Record.State: LifecycleState.Queued };
            bool hasPlace = (run.WantsPlace || isNew) && mayBegin && address != RunAddress.None;
            places -= hasPlace ? 1 : 0;
            isQueueBusy |= hasPlace && !run.Record.IsConcurrent;
#if FEDACTORS_PLANTED_BUG
            if (PlantedBugs.Selected == PlantedBug.WaitingRunBlocksQueue) isQueueBusy |= run.Wait is not null;
#endif
            run.Proceed(clock, new Grant(hasPlace, isBehind, address), effects);
        }
    }

    /// <summary>Returns the address at which to offer a run now, or none if the run must not be offered yet.</summary>
    private RunAddress AddressFor(RunLifecycle run, bool mayBegin)
    {
        RunRecord record = run.Record;
#if FEDACTORS_PLANTED_BUG
        if (PlantedBugs.Selected == PlantedBug.DefaultAddressShared && mayBegin) return RunAddress.Default;
#endif
        bool IsDefaultFree() => !_runs.Exists(other =>
            other != run && other.Record.Address == RunAddress.Default && (other.IsOpen || other.Order > run.Order));

        // A run that has been offered before is offered again at once, because nodes discard the files of an unknown run.
        if (record.Address != RunAddress.None)
        {
            return record.Address == RunAddress.Default && IsDefaultFree() ? RunAddress.Default : RunAddress.Named;
        }

        // During an outage, only the first of the queued runs is offered.
        return !mayBegin || run.IsEnding || run.IsPaused || _runs.Count(other => other.IsOpen) >= OpenMax ? RunAddress.None
            : !record.IsConcurrent && IsDefaultFree() ? RunAddress.Default
            : record.IsConcurrent || run.WantsPlace ? RunAddress.Named
            : RunAddress.None;
    }

    /// <summary>
    /// Decides which run may spend a privacy budget. A run reads the ledger only when a step begins, so the turn passes on only
    /// after the previous run's step has ended.
    /// </summary>
    private static void AssignTurn(RunLifecycle[] sharing)
    {
#if FEDACTORS_PLANTED_BUG
        if (PlantedBugs.Selected == PlantedBug.PrivacyTurnsIgnored) return;
#endif
        RunLifecycle next = sharing.MaxBy(run => (run.Claim, run.HasTurn))!;
        RunLifecycle? previous = Array.Find(sharing, run => run != next && run.IsInStep);
        foreach (RunLifecycle run in sharing)
        {
            (run.HasTurn, run.BudgetHolder) = (run == next, run == next ? previous?.Name : next.Name);
        }
    }
}
