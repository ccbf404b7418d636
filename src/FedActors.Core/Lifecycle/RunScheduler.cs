namespace FedActors.Core.Lifecycle;

/// <summary>
/// The pure state machine for all of a leader's runs. A run takes a place only while it computes. Places go to runs in the
/// order of submission, and the queued runs share one place. A run that loses its place finishes its open round first.
/// </summary>
/// <param name="placesMax">The number of runs that may compute at once.</param>
internal sealed class RunScheduler(int placesMax)
{
    /// <summary>The number of runs that may be offered to sites at once. Each costs every node a thread and a connection.</summary>
    public const int OpenMax = 256;

    private readonly List<RunLifecycle> _runs = [];

    // A run reads its population's ledger only when a step begins, so one run at a time may spend each privacy budget.
    private readonly Dictionary<string, RunLifecycle> _budgetHolders = new(StringComparer.Ordinal);
    private SiteRoster _roster = SiteRoster.Empty;

    /// <summary>The runs that are not closed yet, in the order of submission.</summary>
    public IReadOnlyList<RunLifecycle> Runs => _runs;

    /// <summary>Processes one input and appends the resulting effects to <paramref name="effects"/>.</summary>
    public void Take(Instant now, LifecycleInput input, List<LifecycleEffect> effects)
    {
        switch (input)
        {
            case LifecycleInput.Submitted submitted:
                _runs.AddRange(submitted.Runs.Select(run => new RunLifecycle(run, now)));
                _runs.Sort((first, second) => first.Order.CompareTo(second.Order));
                break;
            case LifecycleInput.RosterChanged changed:
                _roster = changed.Roster;
                break;
            case LifecycleInput.Closed closed:
                _runs.RemoveAll(run => run.Name == closed.Run);
                break;
            case LifecycleInput.OfRun addressed:
                _runs.Find(run => run.Name == addressed.Run)?.Take(now, addressed);
                break;
        }

        // A new state can start a time-out or free a place, so repeat until nothing changes.
        LifecycleClock clock;
        int before;
        do
        {
            (clock, before) = (new LifecycleClock(now), effects.Count);
            Schedule(clock, effects);
        }
        while (effects.Count > before);

        if (clock.NextDue is { } due)
        {
            effects.Add(new LifecycleEffect.StartTimer(due));
        }
    }

    private void Schedule(LifecycleClock clock, List<LifecycleEffect> effects)
    {
        _runs.ForEach(run => run.Review(clock, _roster));
        (int places, bool isQueueBusy) = (placesMax, false);
        foreach (RunLifecycle run in _runs)
        {
            bool isBehind = places == 0 || (isQueueBusy && !run.Record.IsConcurrent);
            RunLifecycle? holder = OtherBudgetHolder(run, isBehind);
            RunAddress address = run.IsOpen ? run.Record.Address : AddressFor(run, mayBegin: !isBehind && holder is null);

            // A run that is offered for the first time gets the place for a moment even without its sites, which may be starting.
            bool wants = run.WantsPlace || (!run.IsOpen && !run.IsEnding && !run.IsPaused && run.Record.State is LifecycleState.Queued);
            bool hasPlace = wants && !isBehind && holder is null && address != RunAddress.None;
            places -= hasPlace ? 1 : 0;
            isQueueBusy |= hasPlace && !run.Record.IsConcurrent;
            if (holder is null && address != RunAddress.None && run.Plan.Population is { } population)
            {
                _budgetHolders[population] = run;
            }

            run.Proceed(clock, new Grant(hasPlace, isBehind, address, holder?.Name), effects);
        }
    }

    /// <summary>Returns the address at which to offer a run now, or none if the run must not be offered yet.</summary>
    private RunAddress AddressFor(RunLifecycle run, bool mayBegin)
    {
        RunRecord record = run.Record;
        bool IsDefaultFree() =>
            !_runs.Exists(other => other != run && other.Record.Address == RunAddress.Default && (other.IsOpen || other.Order > run.Order));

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
    /// Returns the other run whose turn it is to spend this run's privacy budget. A run that has begun to spend keeps its turn
    /// until it ends. Before that, a run that cannot proceed gives way to one that can.
    /// </summary>
    private RunLifecycle? OtherBudgetHolder(RunLifecycle run, bool isBehind)
    {
        if (run.Plan.Population is not { } population)
        {
            return null;
        }

        RunLifecycle[] sharing = [.. _runs.Where(other => other.Plan.Population == population)];
        RunLifecycle? holder = sharing.FirstOrDefault(other => other == _budgetHolders.GetValueOrDefault(population))
            ?? sharing.FirstOrDefault(other => other is { HasRounds: true, Record.Address: not RunAddress.None });
        bool givesWay = holder is { HasRounds: false, WantsPlace: false, IsEnding: false };
        return holder == run ? (givesWay ? sharing.FirstOrDefault(other => other is { WantsPlace: true, IsEnding: false }) : null)
            : givesWay && !holder!.IsInStep && run.WantsPlace && !isBehind ? null
            : holder;
    }
}
