namespace FedActors.Simulation.Chaos;

/// <summary>
/// Checks that a run commits rounds once all faults have ended, regardless of the other runs, and that no other run causes it
/// to end.
/// </summary>
internal sealed class LivenessChecker : WorldChecker
{
    private const string Independent = "runs-are-independent";

    private RoundPlan? _plan;
    private int _from;
    private int _goal;

    // Whether training has diverged, which can happen because simulations with concurrent runs last many rounds. The run then
    // keeps refusing the same update, which is correct behaviour.
    private bool _hasDiverged;

    public LivenessChecker(SimulatedRun run, Action<Violation> report)
        : base(run, report)
    {
        run.Observed += (_, _, happened) =>
        {
            Committed += happened is RunEvent.RoundCommitted ? 1 : 0;
            _plan = happened is RunEvent.RoundStarted started ? started.Plan : _plan;
            _hasDiverged = happened switch
            {
                RunEvent.RoundCommitted => false,
                RunEvent.SlotEnded { Outcome: SlotOutcome.Refused, Detail: { } why } =>
                    why.Contains("run.update-value-max", StringComparison.Ordinal),
                _ => _hasDiverged,
            };
        };
        run.Ended += end => Require(
            Independent, !Cluster.HasConcurrentRuns || IsOwnReason(end.Reason),
            $"run {run.Name} ended for a reason unrelated to that run: {end.Detail}");
    }

    public int Committed { get; private set; }

    /// <summary>
    /// Whether the run has stalled permanently because the sites have reached their limit on unmasking attempts for one round.
    /// </summary>
    public bool IsSpent { get; private set; }

    /// <summary>
    /// Whether the run can be expected to make progress: it is not paused, it is not waiting for another run with the same
    /// privacy budget, and its trainer works.
    /// </summary>
    public bool CanAdvance => Run is { DesiredState: not RunWish.Pause, IsTrainerBroken: false, WaitsFor: null };

    public bool IsSatisfied => Options.Queries is not null ? Run.End is not null : Committed >= _goal || Run.IsClosed;

    public void Expect(int rounds) => (_from, _goal, _hasDiverged) = (Committed, Committed + rounds, false);

    public void RequireProgress(TimeSpan limit)
    {
        IsSpent = (!IsSatisfied || Run.End is { Reason: RunEndReason.Failed }) && HasReachedRevealLimit();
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
        RunEndReason.Failed => Options.AttemptsMax != int.MaxValue || HasReachedRevealLimit(),
        RunEndReason.BudgetSpent => Options.Privacy?.EpsilonMax < double.MaxValue,
        _ => Run.Journal.LastRound == Options.RoundsMax,
    };

    /// <summary>
    /// Whether too few sites can still help to unmask the open round's sum. Each site helps to unmask a round only a limited
    /// number of times. Repeated leader crashes between unmasking and commit can exhaust this limit. The repetition of a
    /// wrapped sum needs every one of its sites, and no other site can stand in.
    /// </summary>
    private bool HasReachedRevealLimit()
    {
        if (_plan is not { Masked.Setting: var setting } || Cluster.Options.OnDemand)
        {
            return false;
        }

        IEnumerable<ClientId> sites = _plan.IsRepetition ? _plan.Slots.Select(slot => slot.Client)
            : Enumerable.Range(0, Cluster.Centres).Select(centre => new ClientId(centre));
        int left = sites.Count(site => Run.DiskOf(site).Seen.RevealFlaw(setting.RunId, _plan.Round, setting.Model) is null);
        return left < (_plan.IsRepetition ? _plan.Slots.Count : Math.Max(setting.ParticipantsMin, _plan.UploadsMin));
    }
}
