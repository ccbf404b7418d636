namespace FedActors.Simulation.Chaos;

/// <summary>
/// Checks that a computation commits exactly the same queries and result as it would without faults. With secure aggregation,
/// also checks that no answer reaches an aggregator unmasked and that no site reuses a mask.
/// </summary>
internal sealed class ResultChecker : WorldChecker
{
    private const string SameResult = "same-result";

    private readonly List<byte[]> _expected;
    private readonly Dictionary<long, int> _roundOfMask = [];

    public ResultChecker(SimulatedRun run, ChaosComputation computation, Action<Violation> report)
        : base(run, report)
    {
        _expected = computation.Expected(run.Task.Centres);
        run.Folded += Options.Queries!.IsMasked ? (_, order, body) => RequireMask(order, body) : null;
        run.Ended += end => Require(
            SameResult, QueryOutcome.Of(end, run.Models).Result?.SequenceEqual(_expected[^1]) == true,
            $"the run did not end with the fault-free result: {end.Detail}");
    }

    public override void Finish()
    {
        foreach (RoundRecord record in Run.Journal.ReadDisk())
        {
            Sha256Digest? expected = _expected.ElementAtOrDefault(record.Round.Value) is { } blob
                ? ModelFile.Digest(QueryBlob.Pack(blob)) : null;
            Require(
                SameResult, record.NextModel == expected,
                $"round {record.Round} produced {record.NextModel.Short}; without faults it produces "
                + $"{expected?.Short ?? "nothing"}");
        }
    }

    private void RequireMask(FoldOrder order, IUpdateSource body)
    {
        int round = order.Into.Value;
        Span<long> first = stackalloc long[1];
        body.Read(0, MemoryMarshal.Cast<long, float>(first));
        long mask = unchecked(first[0] - ChaosComputation.AnswerOf(order.Client, _expected[round - 1])[0]);
        Require("answers-are-masked", mask != 0, $"the answer of {order.Client} in round {round} arrived unmasked");
        Require(
            "answers-are-masked", _roundOfMask.TryAdd(mask, round) || _roundOfMask[mask] == round,
            $"{order.Client} used the mask of round {_roundOfMask[mask]} again in round {round}");
    }
}
