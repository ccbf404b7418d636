namespace FedActors.Simulation.Chaos;

/// <summary>
/// Checks that a round with narrow masks moves the model by the weighted mean of its updates, within the rounding error, and that
/// a leader unmasks a wrapped sum again only once, in a wide ring and for the same sites.
/// </summary>
internal sealed class NarrowSumChecker : WorldChecker
{
    private readonly Dictionary<(ClientId, RoundNumber), float[]> _updates = [];
    private readonly Dictionary<AggregatorProcess, Attempt> _open = [];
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
                case RunEvent.RoundCommitted { Record: var record }: OnCommitted(leader, record); break;
            }
        };
    }

    public int Repetitions => _wrapped.Count;

    private void OnStarted(AggregatorProcess leader, RoundPlan plan)
    {
        if (plan.IsRepetition)
        {
            _wrapped.TryAdd((leader, plan.Round), _open[leader]);
        }

        RingLayout layout = plan.Masked!.Setting.Layout!;
        Require(
            "repetition-is-wide", !layout.IsNarrow || !_wrapped.ContainsKey((leader, plan.Round)),
            $"round {plan.Round} uses a narrow ring again after its sum wrapped");
        _open[leader] = new Attempt(layout.Parts[0], Run.Models.Find(plan.Model)?.Values.ToArray(), []);
    }

    private void OnCommitted(AggregatorProcess leader, RoundRecord record)
    {
        (RingPart part, float[]? before, HashSet<ClientId> sites) = _open[leader];
        Attempt? first = _wrapped.GetValueOrDefault((leader, record.Round));
        Require(
            "repetition-has-same-sites", first?.Sites.SetEquals(sites) != false,
            $"round {record.Round} was unmasked for {string.Join(' ', first!.Sites)}, and then for {string.Join(' ', sites)}");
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

    private sealed record Attempt(RingPart Part, float[]? Model, HashSet<ClientId> Sites);
}
