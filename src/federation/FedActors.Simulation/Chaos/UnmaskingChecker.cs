namespace FedActors.Simulation.Chaos;

/// <summary>
/// Checks that a run ends for spent unmaskings only if a fault has wasted each of them. The evidence comes from the leaders'
/// requests and from the simulated world, and not from the sites' counters.
/// </summary>
internal sealed class UnmaskingChecker : WorldChecker
{
    private const string HasCause = "partial-has-cause";

    private readonly Dictionary<AggregatorProcess, Attempt> _open = [];
    private readonly List<Attempt> _unmasked = [];

    public UnmaskingChecker(SimulatedRun run, Action<Violation> report)
        : base(run, report)
    {
        run.Observed += (leader, _, happened) => Observe(leader, happened);
        run.Speaks += (leader, message) =>
        {
            if (message is ClientMessage.Secure { Ask.Stage: var stage } && _open.TryGetValue(leader, out Attempt? attempt)
                && stage == attempt.Plan.Masked!.Setting.ReleasingStage && !_unmasked.Contains(attempt))
            {
                _unmasked.Add(attempt);
            }
        };
        run.Ended += RequireCause;
    }

    private void Observe(AggregatorProcess leader, RunEvent happened)
    {
        if (happened is RunEvent.RoundStarted { Plan: { Masked: not null } plan })
        {
            _open[leader] = new Attempt(leader, plan, Cluster.Loop.Microseconds, Cluster.Network.Lost, ListSessions(plan));
        }
        else if (happened is RunEvent.RoundFailed failed && _open.Remove(leader, out Attempt? attempt))
        {
            attempt.HasFailed = true;
            attempt.HasWrapped = failed.HasWrapped && attempt.Plan.Masked!.Setting.Layout is { IsNarrow: true };
            attempt.WasDisturbed = Cluster.Network.Lost > attempt.LostBefore || WasStruck(attempt)
                || !ListSessions(attempt.Plan).SequenceEqual(attempt.Sessions);
        }
    }

    private SiteSession?[] ListSessions(RoundPlan plan) =>
        [.. plan.Slots.Select(slot => Cluster.YoungestOf(slot.Client)?.ClientOf(Run)?.Session)];

    /// <summary>Whether a fault of one of its sites, the seed nodes or the network lasted into the attempt.</summary>
    private bool WasStruck(Attempt attempt) => Cluster.Options.Faults.Any(fault =>
        fault.At.TotalMicroseconds <= Cluster.Loop.Microseconds && (fault.At + fault.Duration).TotalMicroseconds >= attempt.Began
        && (!fault.Kind.StrikesCentre() || attempt.Plan.Slots.Any(slot => slot.Client.Value == fault.Target)));

    private void RequireCause(RunEnd end)
    {
        if (end.Reason != RunEndReason.UnmaskingsSpent)
        {
            return;
        }

        int round = end.CommittedRounds + 1;
        List<Attempt> wasted = _unmasked.FindAll(attempt => attempt.Plan.Round.Value == round);
        int explained = wasted.Count(each => each.HasFailed ? each.HasWrapped || each.WasDisturbed : each.Leader != Run.Leader);
        bool lacksSite = wasted.Exists(attempt => attempt.HasWrapped && ListSessions(attempt.Plan).Contains(null));
        Require(
            HasCause, explained == wasted.Count && (explained >= RevealLimit.Max || lacksSite),
            $"the unmaskings are spent: round {round} was unmasked {wasted.Count} times, and faults explain {explained}");

        // A noisy or asynchronous sum cannot be formed again, so two faults can end such a run in its first round.
        Require(
            "run-has-model", round > 1 || Options is not { Privacy: null, Versions: null },
            $"the run ended without a model: {end.Detail}");
    }

    private sealed class Attempt(AggregatorProcess leader, RoundPlan plan, long began, long lostBefore, SiteSession?[] sessions)
    {
        public AggregatorProcess Leader => leader;

        public RoundPlan Plan => plan;

        public long Began => began;

        public long LostBefore => lostBefore;

        public SiteSession?[] Sessions => sessions;

        public bool HasFailed { get; set; }

        public bool HasWrapped { get; set; }

        public bool WasDisturbed { get; set; }
    }
}
