using FedActors.Bench.Harness;
using FedActors.Bench.Rounds;
using FedActors.Reports.Summaries;
using FedActors.Simulation.Scenarios;

namespace FedActors.Bench.Learning;

/// <summary>
/// FedAvg on Synthetic(1,1). An independent implementation gave 0.625 to 0.865 on four data sets, with a mean of 0.738. That is a
/// standard deviation of about 0.10, or 0.05 for a mean of four. This draws four other sets: each must be near that range, and
/// the mean within two standard errors.
/// </summary>
internal static class SyntheticBench
{
    public static void Run(BenchReport report)
    {
        double[] accuracies = [.. Enumerable.Range(1, 4).Select(seed => MeasureAccuracy(report, seed))];
        report.Ours("Synthetic(1,1), mean of the four data sets", accuracies.Average(), "accuracy", atLeast: 0.66, atMost: 0.84);
    }

    private static double MeasureAccuracy(BenchReport report, int seed)
    {
        var log = new RunLog(() => 0);
        var overrides = new ScenarioOverrides { Settings = [$"seed={seed}"] };
        var scenario = Scenario.Load(Repository.Find("hocon/scenarios/synthetic.conf"), overrides);
        RunSummary run = ScenarioRun.Run(scenario, log, CancellationToken.None).Summary;

        double accuracy = log.Rows.TakeLast(10).Average(row => row.EvaluatedAccuracy!.Value);
        report.Ours($"Synthetic(1,1), random seed {seed}, last ten rounds", accuracy, "accuracy", atLeast: 0.55, atMost: 0.92);
        report.Ours($"random seed {seed}, counted updates", run.ClientUpdates, "updates", atLeast: 2000, atMost: 2000);
        report.Ours($"random seed {seed}, stragglers", run.Stragglers, "updates", atMost: 0);
        return accuracy;
    }
}
