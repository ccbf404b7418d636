using FedActors.Bench.Harness;
using Shared.Deep;

namespace FedActors.Bench.Deep;

/// <summary>What slow, small and unreliable nodes cost a user's network at sites with their own classes.</summary>
internal sealed class UnequalNodesBench(BenchReport report, DeepSelection selection)
{
    public const string Slow = "slow", Dropouts = "dropouts", Departure = "departure", Memory = "memory", Consent = "consent",
        NoConsent = "no-consent";

    private const double PointsLostMax = 3;

    private readonly List<double> _faultCosts = [];

    public void Measure(Func<int, DeepTask> createTask)
    {
        DeepTrial[] draws = [.. selection.Seeds.Select(seed => new DeepTrial(createTask(seed), Situation.Classes, seed, true))];
        string name = draws[0].Task.Name;
        if (selection.HasConsent(Consent))
        {
            new Rows(report, selection, name, HasMarks: true)
                .Measure([.. draws.Select(draw => new UnequalTrial(draw, true))], _faultCosts);
        }

        if (selection.HasConsent(NoConsent))
        {
            new Rows(report, selection, $"{name} without consent", HasMarks: false)
                .Measure([.. draws.Select(draw => new UnequalTrial(draw, false))], faultCosts: []);
        }
    }

    public void Conclude()
    {
        if (_faultCosts.Count > 0)
        {
            report.Ours(
                "all faults: draws within 3 points", _faultCosts.Count(cost => cost <= PointsLostMax), $"of {_faultCosts.Count}",
                atLeast: Math.Ceiling(0.9 * _faultCosts.Count));
        }
    }

    private sealed record Rows(BenchReport Report, DeepSelection Selection, string Name, bool HasMarks)
    {
        public void Measure(UnequalTrial[] trials, List<double> faultCosts)
        {
            Add("equal machines", [.. trials.Select(trial => trial.Calm.Accuracy)], "%");
            Add("three rounds", [.. trials.Select(trial => trial.RunThreeRounds().Accuracy)], "%");
            if (Selection.HasPeers)
            {
                MeasurePeers(trials);
            }

            if (Selection.HasFault(Slow))
            {
                MeasureSlowHolder(trials);
            }

            if (Selection.HasFault(Dropouts))
            {
                double[] costs = [.. trials.Select(each => each.Calm.Accuracy - each.RunWithDropouts().Accuracy)];
                Add("30 % dropouts: cost", costs, atMost: 2);
            }

            if (Selection.HasFault(Departure))
            {
                double[] costs = [.. trials.Select(each => each.Calm.OwnClasses - each.RunWithLeavingHolder().OwnClasses)];
                Add("the holder leaves: cost for its classes", costs, atMost: 15);
            }

            if (Selection.HasFaults)
            {
                double[] costs = [.. trials.Select(each => each.Calm.Accuracy - each.RunWithAllFaults().Accuracy)];
                Add("all faults: cost", costs);
                faultCosts.AddRange(costs);
            }

            if (Selection.HasFault(Memory))
            {
                MeasureSmallHolder(trials);
            }
        }

        private void MeasurePeers(UnequalTrial[] trials)
        {
            double[] pooled = [.. trials.Select(trial => trial.TrainPooled())];
            double? plain = PlainFedAvg.Train([.. trials.Select(trial => (trial.Draw, trial.Calm.Result))])?.Average();
            Report.Peer($"{Name}, equal machines: pooled", pooled.Average(), "%");
            Report.Peer(
                $"{Name}, equal machines: plain FedAvg in PyTorch", plain, "%", plain is null ? "PyTorch is missing" : null);
            Add("equal machines: below pooled", [.. pooled.Zip(trials, (peer, trial) => peer - trial.Calm.Accuracy)], atMost: 3);
        }

        private void MeasureSlowHolder(UnequalTrial[] trials)
        {
            double[] CountCosts(UnequalTrial.Outcome[] runs) =>
                [.. trials.Zip(runs, (each, run) => each.Calm.OwnClasses - run.OwnClasses)];
            UnequalTrial.Outcome[] slowest = [.. trials.Select(trial => trial.RunWithSlowHolder(100))];
            UnequalTrial.Outcome[] slower = [.. trials.Select(trial => trial.RunWithSlowHolder(20))];
            Add("20 times slower: cost for its classes", CountCosts(slower), atMost: 5);
            Add("100 times slower: cost for its classes", CountCosts(slowest), atMost: 5);
            double[] times = [.. trials.Zip(slowest, (trial, run) => run.Seconds / trial.WaitForSlowHolder(100).Seconds)];
            Add("100 times slower: time over waiting", times, "times", atMost: 1.0 / 3);
        }

        private void MeasureSmallHolder(UnequalTrial[] trials)
        {
            UnequalTrial.Outcome[] runs = [.. trials.Select(trial => trial.RunWithSmallHolder())];
            double[] costs = [.. trials.Zip(runs, (trial, run) => trial.Calm.Accuracy - run.Accuracy)];
            Add("a third of the memory: cost", costs, atMost: 1);
            Report.Ours(
                $"{Name}, a third of the memory: rounds that count it", runs.Average(run => run.HolderShare), "%",
                atLeast: HasMarks ? 90 : null);
        }

        private void Add(string what, double[] draws, string unit = "points", double? atMost = null) => Report.Ours(
            $"{Name}, {what}", draws.Average(), unit, atMost: HasMarks ? atMost : null,
            note: string.Join(", ", draws.Select(draw => $"{draw:G3}")));
    }
}
