namespace FedActors.Simulation.Chaos;

/// <summary>
/// Checks that no combination of a run's sums isolates a site that has not agreed, and that the run has a result. A sum is
/// known as soon as the masks of the answers that have been sent cancel, even if no aggregator has received or wanted them. All
/// queries count as the same question, because consecutive ones of a real fit nearly are.
/// </summary>
internal sealed class ConsentChecker : WorldChecker
{
    public const string Invariant = "no-site-isolated-without-consent";

    private readonly ChangingComputation _computation;
    private readonly KnownSums _known = new();
    private readonly Dictionary<SumKey, Dictionary<ClientId, long>> _masks = [];

    public ConsentChecker(SimulatedRun run, ChangingComputation computation, Action<Violation> report)
        : base(run, report)
    {
        _computation = computation;
        run.Sent += (site, key, query, answer) =>
            Hear(site, key.Round, number: 0, QueryBlob.Unpack(query), MemoryMarshal.Cast<float, long>(answer.Values));
        run.FollowUps?.Answered += (site, asked, answer) =>
            Hear(site.Client, asked.Key.Round, asked.Number, asked.Query.Span, MemoryMarshal.Cast<byte, long>(answer));
        run.Ended += end => Require(
            "study-has-result", QueryOutcome.Of(end, run.Models).Result is not null, $"the run has ended early: {end.Detail}");
    }

    /// <summary>Counts what has happened to the cohort, which shows that the check had something to find.</summary>
    public Dictionary<string, long> CountChanges()
    {
        RoundRecord[] changes = [.. Run.Journal.ReadDisk().Where(record => record.IsRegrouping)];
        return new()
        {
            ["CohortChanged"] = changes.Length,
            ["StragglerLeftOut"] = changes.Sum(record => record.Stragglers.Count),
            ["WorkReduced"] = changes.Count(record => record.Attendance!.Cohort.Any(seat => seat.Stride > 1)),
            ["ConsentingSiteIsolated"] = _computation.ListSites().Count(site => _known.Isolates(site.Value)),
        };
    }

    private void Hear(ClientId site, RoundNumber round, int number, ReadOnlySpan<byte> query, ReadOnlySpan<long> answer)
    {
        if (answer.IsEmpty || !Options.Queries!.IsMasked)
        {
            return;
        }

        var key = new SumKey(round, number, Sha256Digest.Of(query), KeyTag: answer[^1]);
        _masks.TryAdd(key, []);
        Dictionary<ClientId, long> masks = _masks[key];
        masks[site] = unchecked(answer[0] - ChaosComputation.AnswerOf(site, query)[0]);
        if (masks[site] == 0)
        {
            Disclose(round, query, [site]);
        }

        if (masks.Values.Aggregate((sum, mask) => unchecked(sum + mask)) == 0)
        {
            Disclose(round, query, [.. masks.Keys]);
        }
    }

    private void Disclose(RoundNumber round, ReadOnlySpan<byte> query, ClientId[] senders)
    {
        var weights = new double[Run.Task.Centres];
        foreach (ClientId site in senders)
        {
            weights[site.Value] = 1.0 / Math.Max(1, _computation.ReadStride(query, site));
        }

        _known.Add(weights);
        foreach (ClientId site in _computation.Objectors)
        {
            Require(Invariant, !_known.Isolates(site.Value), $"the sums up to round {round} give the part of {site}");
        }
    }

    /// <param name="Number">The number of a follow-up; 0 for the round's own query.</param>
    /// <param name="KeyTag">Identifies the keys from which the masks derive.</param>
    private readonly record struct SumKey(RoundNumber Round, int Number, Sha256Digest Query, long KeyTag);
}
