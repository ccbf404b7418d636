using FedActors.Core.Aggregation;
using FedActors.Core.Clients;
using FedActors.Core.Execution;
using FedActors.Core.Identity;
using FedActors.Core.Protocol;
using FedActors.Core.Rounds;
using FedActors.Core.Selection;
using FedActors.Core.Vectors;

namespace FedActors.Core.Tests.Execution;

/// <summary>
/// Tests that the kernel can run work other than training through its extension point alone. The work finds the median of the
/// sites' values by bisection: each round counts the values up to the midpoint of an interval.
/// </summary>
public sealed class OwnAggregationTests
{
    private static readonly int[][] Values = [[3, 90, 41], [7, 12, 100, 55], [64, 38]];

    private readonly RoundExecutorBench _stores = new();
    private readonly Dictionary<Sha256Digest, float[]> _intervals = [];

    [Fact]
    public void An_aggregation_of_ones_own_runs_until_its_rules_end_the_run()
    {
        RunEnd end = Lead(roundsMax: 100);

        Assert.Equal((RunEndReason.TargetReached, 7), (end.Reason, _stores.Records.Count));
        Assert.Equal([41, 41], _intervals[end.Model]);
        Assert.All(_stores.Records, record => Assert.Equal(("median", 3), (record.Strategy, record.Accepted.Count)));
    }

    [Fact]
    public void Another_leader_continues_it_from_the_journal()
    {
        Assert.Equal(RunEndReason.RoundsDone, Lead(roundsMax: 3).Reason);

        Assert.Equal([41, 41], _intervals[Lead(roundsMax: 100).Model]);
        Assert.Equal(7, _stores.Records.Count);
    }

    private RunEnd Lead(int roundsMax)
    {
        RunEnd? end = null;
        var started = new Queue<RoundPlan>();
        var options = new MedianOptions(_intervals) { RunId = "median", Seed = 1, RoundsMax = roundsMax, CohortSize = 3, UploadsMin = 3 };
        var ports = new RoundPorts
        {
            Lead = () => new Epoch(1),
            Journal = _stores,
            UpdateStore = _stores,
            Links = _stores,
            Clock = () => default,
            Observe = (_, happened) =>
            {
                if (happened is RunEvent.RoundStarted round)
                {
                    started.Enqueue(round.Plan);
                }
            },
            Ended = ended => end = ended,
        };
        var bisection = new Bisection(options.Sum.CreateWork(new SumPorts(_stores, null, null, null, null)), _intervals);
        var executor = new RoundExecutor(new RunMachine(options, bisection, new UniformSampler(), default), ports, bisection);
        ExecutorKit<RunInput> kit = null!;
        kit = new() { Take = input => executor.Take(input, kit) };
        kit.Turn(() => executor.Begin(kit));
        kit.RunUntilIdle();
        kit.Tell(new RunInput.Population(Values.Length, client => Values[client.Value].Length));
        for (kit.RunUntilIdle(); started.TryDequeue(out RoundPlan? plan); kit.RunUntilIdle())
        {
            for (int slot = 0; slot < plan.Slots.Count; slot++)
            {
                kit.Tell(Answer(plan, slot));
            }
        }

        return end!;
    }

    private RunInput.FromClient Answer(RoundPlan plan, int slot)
    {
        ClientId client = plan.Slots[slot].Client;
        var task = new TrainingTask(1, plan.Round, client, plan.Local);
        var interval = new ModelVector(ModelShape.Flat(2), _intervals[plan.Model]);
        var update = (LocalUpdate.Ready)new Counting(Values[client.Value]).Run(task, interval, CancellationToken.None);
        _stores.UpdateStore.Put(client, update.Note.Body, update.Values);
        return new RunInput.FromClient(client, new Incarnation(1), new AggregatorMessage.UpdateReady(plan.KeyOf(slot), update.Note));
    }

    private static float Middle(ReadOnlySpan<float> interval) => MathF.Floor((interval[0] + interval[1]) / 2);

    private sealed class Counting(int[] values) : ISiteWork
    {
        public LocalUpdate Run(TrainingTask task, ModelVector model, CancellationToken cancellation)
        {
            float middle = Middle(model.Values);
            float[] counts = [values.Count(value => value <= middle), values.Length];
            return new LocalUpdate.Ready(counts, new UpdateNote(Sha256Digest.Of(counts), values.Length, 0, null, null, null));
        }

        public void Settle(RoundNumber round)
        {
        }
    }

    private sealed class Bisection(ISumWork sum, Dictionary<Sha256Digest, float[]> intervals) : IAggregation, IUpdateWeighting
    {
        private float[] _interval = [0, 127];

        public string Name => "median";

        public IReadOnlyList<string> SharedNumbers => [];

        public double SharedNumberMax => 1;

        public ISumWork Sum => sum;

        public int Dimension => 2;

        public long WeightOf(long examples) => 1;

        public void Open(RoundRecord? last) => _interval = last is null ? _interval : intervals[last.NextModel];

        public Sha256Digest StoreModel() => Store(_interval);

        public void OpenSum(RoundEffect.OpenSum attempt) => sum.Open(attempt, Dimension, []);

        public CloseResult Close(RoundPlan plan, Func<IClosedSum> total)
        {
            var counts = new double[2];
            total().MeanInto(counts, 0, divisor: 1);
            float middle = Middle(_interval);
            float[] next = 2 * counts[0] >= counts[1] ? [_interval[0], middle] : [middle + 1, _interval[1]];
            return new CloseResult(Store(next), total().Digest(), 0, null);
        }

        public void Keep(RoundRecord committed)
        {
        }

        public void Advance(RoundRecord committed) => _interval = intervals[committed.NextModel];

        private Sha256Digest Store(float[] interval)
        {
            intervals[Sha256Digest.Of(interval)] = interval;
            return Sha256Digest.Of(interval);
        }
    }

    private sealed record MedianOptions(Dictionary<Sha256Digest, float[]> Intervals) : RoundOptions
    {
        internal override RoundRules CreateRules() => new MedianRules(this);
    }

    private sealed class MedianRules(MedianOptions options) : RoundRules(options)
    {
        public override (RunEndReason Reason, string Detail)? EndAfter(RoundRecord record) =>
            options.Intervals[record.NextModel] is [var low, var high] && low == high
                ? (RunEndReason.TargetReached, $"the median is {low}")
                : base.EndAfter(record);
    }
}
