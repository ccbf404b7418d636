namespace FedActors.Simulation.Chaos;

/// <summary>
/// Checks that a round with narrow masks moves the model by the weighted mean of its updates, within the rounding error, and that
/// a leader unmasks a wrapped sum again only once, in a wide ring and for the same sites.
/// </summary>
internal sealed class NarrowSumChecker : WorldChecker
{
    private readonly Dictionary<(ClientId, RoundNumber), float[]> _updates = [];
    private readonly Dictionary<AggregatorProcess, Attempt> _open = [];
    private readonly Dictionary<RoundNumber, List<Attempt>> _attempts = [];
    private readonly Dictionary<(AggregatorProcess, RoundNumber), Attempt> _wrapped = [];

    public NarrowSumChecker(SimulatedRun run, Action<Violation> report)
        : base(run, report)
    {
        run.Trained += (client, task, _, update) =>
        {
            if (Array.TrueForAll(update.Values, float.IsFinite))
            {
                _updates[(client, task.Round)] = update.Values;
            }
        };
        run.Observed += (leader, _, happened) =>
        {
            switch (happened)
            {
                case RunEvent.RoundStarted { Plan: var plan }: OnStarted(leader, plan); break;
                case RunEvent.SlotEnded { Outcome: SlotOutcome.Counted } ended: _open[leader].Sites.Add(ended.Client); break;
                case RunEvent.RoundFailed { HasWrapped: true } failed when !_open[leader].IsKnown:
                    _wrapped.TryAdd((leader, failed.Round), _open[leader]);
                    break;
                case RunEvent.RoundCommitted { Record: var record }: OnCommitted(leader, record); break;
            }
        };
    }

    public int Repetitions => _wrapped.Count;

    /// <summary>The rounds that could only repeat a sum which sites had unmasked before.</summary>
    public int Recoveries => _attempts.Values.Count(round => round.Exists(attempt => attempt.IsKnown));

    private void OnStarted(AggregatorProcess leader, RoundPlan plan)
    {
        RingLayout layout = plan.Masked!.Setting.Layout!;
        bool isKnown = plan.Masked.Setting.Repeats is not null;
        Require(
            "repetition-is-wide", !layout.IsNarrow || isKnown || !_wrapped.ContainsKey((leader, plan.Round)),
            $"round {plan.Round} uses a narrow ring again after its sum wrapped");
        _open[leader] = new Attempt(layout.Parts[0], Run.Models.Find(plan.Model)?.Values.ToArray(), [], isKnown);
        _attempts.TryAdd(plan.Round, []);
        _attempts[plan.Round].Add(_open[leader]);
    }

    private void OnCommitted(AggregatorProcess leader, RoundRecord record)
    {
        (RingPart part, float[]? before, HashSet<ClientId> sites, bool isKnown) = _open[leader];
        Attempt? first = _wrapped.GetValueOrDefault((leader, record.Round));
        Require(
            "repetition-has-same-sites", isKnown || first?.Sites.SetEquals(sites) != false,
            $"round {record.Round} was unmasked for {string.Join(' ', first!.Sites)}, and then for {string.Join(' ', sites)}");
        Require(
            "repeated-sum-is-known",
            !isKnown || _attempts[record.Round].Exists(old => !old.IsKnown && old.Part == part && old.Sites.SetEquals(sites)),
            $"round {record.Round} repeats a sum of {string.Join(' ', sites)} that no earlier attempt has formed");
        if (before is null || Run.Models.Find(record.NextModel) is not { } next)
        {
            // A paused leader hears of its commit after the model has left the store.
            return;
        }

        double weight = record.Accepted.Sum(update => update.Weight);
        double[] errors = [.. before.Zip(next.Values.ToArray(), (from, to) => (double)to - from)];
        foreach (AcceptedUpdate update in record.Accepted)
        {
            float[] values = _updates[(update.Client, record.Round)];
            for (int i = 0; i < errors.Length; i++)
            {
                errors[i] -= values[i] * (update.Weight / weight);
            }
        }

        // A site's rounding has a variance of at most a quarter of a squared step. A few values may wrap by the ring's size.
        double wraps = part.IsNarrow ? 4.0 * (1L << (2 * part.Bits)) / errors.Length : 0;
        double error = Math.Sqrt(errors.Average(each => each * each));
        double allowed = (Math.Sqrt((sites.Count / 4.0) + wraps) * part.Step / weight)
            + (1e-6 * before.Concat(next.Values.ToArray()).Max(Math.Abs));
        Require(
            "sum-within-rounding", error <= allowed,
            $"round {record.Round}: the model differs from the mean update by {error}; {part.Bits} bits allow {allowed}");
    }

    /// <param name="IsKnown">Whether the attempt claims to repeat a sum that sites have unmasked before.</param>
    private sealed record Attempt(RingPart Part, float[]? Model, HashSet<ClientId> Sites, bool IsKnown);
}
