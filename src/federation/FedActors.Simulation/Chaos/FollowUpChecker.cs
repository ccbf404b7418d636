namespace FedActors.Simulation.Chaos;

/// <summary>
/// Checks a computation with follow-ups against the queries that it has without any protocol. Each query hashes all earlier
/// sums, so one wrong sum shows in the next query. Also counts the follow-ups and what happened to them.
/// </summary>
internal sealed class FollowUpChecker : WorldChecker
{
    /// <summary>The prefix of the counts.</summary>
    public const string Counted = "FollowUp";

    private readonly List<byte[]> _expected;
    private readonly List<Sha256Digest> _digests;
    private readonly Dictionary<AggregatorProcess, Series> _series = [];
    private readonly Dictionary<SiteClient, TaskKey> _newest = [];
    private readonly HashSet<(ClientId, Incarnation, long)> _masks = [];
    private readonly HashSet<(int, TaskKey, int)> _arrived = [];

    public FollowUpChecker(SimulatedRun run, ChaosComputation computation, Action<Violation> report)
        : base(run, report)
    {
        _expected = computation.Expected(run.Task.Centres);
        _digests = _expected.ConvertAll(blob => ModelFile.Digest(QueryBlob.Pack(blob)));
        SimulatedFollowUps hooks = run.FollowUps!;
        hooks.Tasked += (site, key) => _newest[site] = key;
        hooks.Asked += OnAsked;
        hooks.Answered += OnAnswered;
        hooks.Arrived += OnArrived;
        hooks.Ended += OnEnded;
        run.Observed += (process, _, happened) => Observe(process, happened);
        run.Folded += Options.HidesUpdates ? OnFolded : null;
        run.Ended += end => Require(
            "same-result", QueryOutcome.Of(end, run.Models).Result?.SequenceEqual(_expected[^1]) == true,
            $"the run did not end with the fault-free result: {end.Detail}");
    }

    public Dictionary<string, long> Counts { get; } = [];

    public override void Finish()
    {
        Count("LeaderLost", _series.Values.Count(series => series.IsPending));
        foreach (RoundRecord record in Run.Journal.ReadDisk())
        {
            Require("same-result", _digests.Contains(record.NextModel), $"round {record.Round} produced an unexpected query");
        }
    }

    private void Observe(AggregatorProcess process, RunEvent happened)
    {
        if (happened is RunEvent.RoundStarted { Plan: var plan })
        {
            int firstRound = _series.GetValueOrDefault(process)?.FirstRound ?? plan.Round.Value;
            _series[process] = new Series(plan, _digests.IndexOf(plan.Model), firstRound);
        }
        else if (happened is RunEvent.RoundCommitted { Record: var record })
        {
            // Only a new leader's first round may go back, to the last checkpoint.
            Series series = _series[process];
            int reached = _digests.IndexOf(record.NextModel), expected = series.Position + series.Summed + 1;
            bool goesBack = record.Round.Value == series.FirstRound && series.Asked == 0 && reached >= 0 && reached < expected;
            Count("CheckpointReplayed", goesBack ? 1 : 0);
            Require(
                "follow-ups-are-kept", reached == expected || goesBack,
                $"round {record.Round} summed {series.Summed} follow-ups, and reached query {reached} instead of {expected}");
        }
    }

    private void OnAsked(AggregatorProcess process, int number, byte[] query)
    {
        Series series = _series[process];
        Require(
            "follow-up-sum-is-exact", _expected.ElementAtOrDefault(series.Position + number)?.SequenceEqual(query) == true,
            $"follow-up {number} of round {series.Plan.Round} is not the query that the exact sums give");
        Require(
            "series-ends", number == series.Asked + 1 && series.Summed == series.Asked && !process.HasSteppedDown
                && process.Seed.Time.Now - series.Plan.StartedAt <= TimeSpan.FromSeconds(1),
            $"round {series.Plan.Round} sent follow-up {number} after a failure, a step-down or its first second");
        (series.Asked, series.IsPending) = (number, true);
        Count(Options.HidesUpdates ? "SentMasked" : "SentPlain");
    }

    private void OnAnswered(SiteClient site, FollowUpQuery asked, byte[] values)
    {
        if (values.Length == 0)
        {
            return;
        }

        Require(
            "follow-up-is-covered", _newest.GetValueOrDefault(site) == asked.Key,
            $"{site.Client} answered a follow-up of {asked.Key}, which is not its newest task");
        long mask = MaskOf(site.Client, asked.Query.Span, BitConverter.ToInt64(values));
        Require(
            "answers-are-masked", !Options.HidesUpdates || (mask != 0 && _masks.Add((site.Client, site.Incarnation, mask))),
            $"{site.Client} answered follow-up {asked.Number} of {asked.Key} without a fresh mask");
    }

    private void OnFolded(AggregatorProcess process, FoldOrder order, IUpdateSource body)
    {
        Series series = _series[process];
        Span<long> first = stackalloc long[1];
        body.Read(0, MemoryMarshal.Cast<long, float>(first));
        long mask = MaskOf(order.Client, _expected[series.Position], first[0]);
        _masks.Add((order.Client, series.Plan.Slots.First(slot => slot.Client == order.Client).Incarnation, mask));
        Require("answers-are-masked", mask != 0, $"the answer of {order.Client} in round {order.Into} arrived unmasked");
    }

    private void OnArrived(AggregatorProcess process, RunInput.FollowUpAnswer answer)
    {
        Series series = _series[process];
        if (!_arrived.Add((process.Number, answer.Key, answer.Number)))
        {
            Count("AnswerRepeated");
        }
        else if (!series.IsPending || answer.Number != series.Asked || !series.Plan.Has(answer.Key))
        {
            Count("AnswerLate");
        }
    }

    private void OnEnded(AggregatorProcess process, FollowUpEnd end)
    {
        Series series = _series[process];
        (series.IsPending, series.Summed) = (false, series.Summed + (end == FollowUpEnd.Summed ? 1 : 0));
        Count(end.ToString());
    }

    private static long MaskOf(ClientId site, ReadOnlySpan<byte> query, long sent) =>
        unchecked(sent - ChaosComputation.AnswerOf(site, query)[0]);

    private void Count(string what, int times = 1) => Counts[what] = Counts.GetValueOrDefault(what) + times;

    /// <param name="Position">The index of the round's own query among the expected ones.</param>
    /// <param name="FirstRound">The first round of the same aggregator.</param>
    private sealed record Series(RoundPlan Plan, int Position, int FirstRound)
    {
        public int Asked { get; set; }

        public int Summed { get; set; }

        public bool IsPending { get; set; }
    }
}
