namespace FedActors.Simulation.Chaos;

/// <summary>
/// Checks the leadership invariants: each epoch has at most one leader; a leader steps down in time according to its own clock;
/// an aggregator sends and commits nothing after its seed node steps down; and every leader resumes after the last committed
/// round.
/// </summary>
internal sealed class LeaderChecker : WorldChecker
{
    private readonly Dictionary<long, SeedIncarnation> _leaderOfEpoch = [];

    public LeaderChecker(SimulatedRun run, Action<Violation> report)
        : base(run, report)
    {
        Cluster.SeedObserved += (seed, happened) =>
        {
            if (happened is LeadershipEvent.Led { Epoch: var epoch })
            {
                Require(
                    "one-leader-per-epoch", _leaderOfEpoch.TryAdd(epoch.Value, seed.Self),
                    $"epoch {epoch} has two leaders: first {_leaderOfEpoch[epoch.Value]}, and now {seed.Self}");
            }
        };
        run.Speaks += (process, message) => RequireNotStale(process, "sends", message.GetType().Name);
        run.Observed += (process, _, happened) =>
        {
            switch (happened)
            {
                case RunEvent.RoundStarted started: OnStarted(process, started.Plan); break;
                case RunEvent.RoundCommitted committed: RequireNotStale(process, "reports round", committed.Record.Round); break;
            }
        };
    }

    /// <summary>
    /// After a step-down, an aggregator may still process inputs that were already queued, but only within the same instant of
    /// virtual time.
    /// </summary>
    private void RequireNotStale(AggregatorProcess process, string does, object what) => Require(
        "stepped-down-is-silent", Cluster.Loop.Microseconds <= process.SteppedDownAt,
        $"aggregator {process.Number} {does} {what} although its seed node has stepped down in epoch {process.Epoch}");

    private void OnStarted(AggregatorProcess process, RoundPlan plan)
    {
        int last = Run.Journal.LastRound;
        Require(
            "goes-on-after-the-last-round", process.Epoch != Cluster.Store.Lease.Epoch || plan.Round.Value == last + 1,
            $"aggregator {process.Number}, the leader in epoch {process.Epoch}, started round {plan.Round}, but the journal "
            + $"ends with round {last}");
        if (IsOverdue(process))
        {
            // After a clock jump or a process pause, a leader steps down within the same instant of virtual time, but possibly
            // after this code has run. The check therefore runs one microsecond later.
            Cluster.Loop.After(TimeSpan.FromMicroseconds(1), () => Require(
                "leader-stops-in-time", !IsOverdue(process),
                $"aggregator {process.Number} started round {plan.Round} in epoch {process.Epoch} at {process.Seed.Time.Now}; "
                + $"its seed node's leadership was valid only until {process.Seed.LeadsUntil}"));
        }
    }

    private static bool IsOverdue(AggregatorProcess process) =>
        process is { IsAlive: true, HasSteppedDown: false, Seed: { IsAlive: true, IsPaused: false } seed }
        && (seed.LeadsUntil is not { } until || seed.Time.Now > until);
}
