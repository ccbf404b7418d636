namespace FedActors.Simulation.Chaos;

/// <summary>
/// Checks that a run commits rounds once all faults have ended, regardless of the other runs, and that no other run causes it
/// to end.
/// </summary>
internal sealed class LivenessChecker : WorldChecker
{
    private const string Independent = "runs-are-independent";

    // Whether each site's last update exceeded the run's bound on a value.
    private readonly Dictionary<ClientId, bool> _isOutOfRange = [];
    private int _from;
    private int _goal;

    // Whether training has diverged, which can happen because simulations with concurrent runs last many rounds. The run then
    // keeps refusing the same update, which is correct behaviour.
    private bool _hasDiverged;

    public LivenessChecker(SimulatedRun run, Action<Violation> report)
        : base(run, report)
    {
        run.Trained += (site, _, _, update) =>
            _isOutOfRange[site] = !Array.TrueForAll(update.Values, value => Math.Abs(value) <= Options.UpdateValueMax);
        run.Observed += (_, _, happened) =>
        {
            Committed += happened is RunEvent.RoundCommitted ? 1 : 0;
            _hasDiverged = happened switch
            {
                RunEvent.RoundCommitted => false,
                RunEvent.SlotEnded { Outcome: SlotOutcome.Refused } refused => _isOutOfRange.GetValueOrDefault(refused.Client),
                _ => _hasDiverged,
            };
        };
        run.Ended += end => Require(
            Independent, !Cluster.HasConcurrentRuns || IsOwnReason(end.Reason),
            $"run {run.Name} ended for a reason unrelated to that run: {end.Detail}");
    }

    public int Committed { get; private set; }

    /// <summary>Whether spent unmaskings have ended the run. <see cref="UnmaskingChecker"/> demands a cause for that.</summary>
    public bool IsSpent => Run.End is { Reason: RunEndReason.UnmaskingsSpent };

    /// <summary>
    /// Whether the run can be expected to make progress: it is not paused, it is not waiting for another run with the same
    /// privacy budget, and its trainer works.
    /// </summary>
    public bool CanAdvance => Run is { DesiredState: not RunWish.Pause, IsTrainerBroken: false, WaitsFor: null };

    public bool IsSatisfied =>
        Options is { Queries: null, Automatic: null } ? Committed >= _goal || Run.IsClosed : Run.End is not null;

    public void Expect(int rounds) => (_from, _goal, _hasDiverged) = (Committed, Committed + rounds, false);

    public void RequireProgress(TimeSpan limit)
    {
        SimulatedRun? resting =
            Cluster.Runs.FirstOrDefault(other => other != Run && (other.IsClosed || other.DesiredState != RunWish.Run));
        string name = Cluster.HasConcurrentRuns ? $"run {Run.Name}: " : "";
        string beside = resting is null ? "" : $"; run {resting.Name} is paused or has ended";
        Require(
            resting is null ? "liveness" : Independent, IsSatisfied || IsSpent || (_hasDiverged && Cluster.HasConcurrentRuns),
            $"{name}only {Committed - _from} of {_goal - _from} rounds were committed within {(int)limit.TotalSeconds} s after "
            + $"all faults ended; end: {Run.End?.Detail ?? "none"}{beside}");
    }

    private bool IsOwnReason(RunEndReason reason) => reason switch
    {
        RunEndReason.Stopped => Run.DesiredState == RunWish.Stop,
        RunEndReason.Failed => Options.AttemptsMax != int.MaxValue,
        RunEndReason.UnmaskingsSpent => Options.HidesUpdates,
        RunEndReason.BudgetSpent => Options.Privacy?.EpsilonMax < double.MaxValue,
        _ => Run.Journal.LastRound == Options.RoundsMax,
    };
}
