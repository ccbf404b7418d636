using System.Globalization;
using FedActors.Bench.Harness;
using FedActors.Bench.Rounds;
using FedActors.Reports.Summaries;
using FedActors.Simulation.Scenarios;

namespace FedActors.Bench.Learning;

/// <summary>Measures learning with malicious sites and with slow sites, using the bundled scenarios.</summary>
internal static class WorldBench
{
    private const double PointsLostMax = 5;

    /// <summary>
    /// Reports the accuracy that each rule loses if a fifth of the sites use a sign-flip or model-replacement attack. The note
    /// gives the rule's accuracy without attackers.
    /// </summary>
    public static void Malicious(BenchReport report)
    {
        string path = Repository.Find("hocon/scenarios/byzantine.conf");
        var overrides = new ScenarioOverrides { Settings = ["table.columns.values=[none, sign-flip, model-replacement]"] };
        ComparedRun[] runs = [.. ScenarioTable.Find(path, overrides)!.Run(path, overrides, CancellationToken.None)];
        foreach (IGrouping<string, ComparedRun> rule in runs.GroupBy(run => run.Row))
        {
            // A run that failed counts as accuracy 0.
            double[] accuracies = [.. rule.Select(run => run.Accuracy ?? 0)];
            double lost = 100 * (accuracies[0] - accuracies[1..].Min());
            string note = string.Create(CultureInfo.InvariantCulture,
                $"{accuracies[0]:0.000} without attackers, plain mean "
                + $"{runs[0].Accuracy ?? 0:0.000}{(rule.Key == "krum" ? "; Krum keeps a single update, so its result has the noise of one site" : "")}");
            if (rule.Key == "mean")
            {
                report.Peer("accuracy lost to the worse of two attacks, plain mean", lost, "points", note);
            }
            else
            {
                report.Ours($"accuracy lost to the worse of two attacks, {rule.Key}", lost, "points", atMost: PointsLostMax, note: note);
            }
        }
    }

    /// <summary>
    /// Reports the virtual time that FedBuff needs to reach the final loss of synchronous rounds, if three of ten sites are ten
    /// times slower.
    /// </summary>
    public static void Slow(BenchReport report)
    {
        RunSummary rounds = Play("stragglers");
        RunSummary versions = Play("asynchronous", string.Create(CultureInfo.InvariantCulture, $"run.target-loss={rounds.Loss}"), "run.rounds=200");
        report.Peer("rounds with a deadline and slow sites", rounds.VirtualSeconds, "virtual s", string.Create(CultureInfo.InvariantCulture, $"loss {rounds.Loss:0.000}"));
        report.Ours("FedBuff to the same loss", versions.EndReason == "target-reached" ? versions.VirtualSeconds : null, "virtual s", atMost: rounds.VirtualSeconds / 2);
    }

    private static RunSummary Play(string scenario, params string[] settings) => ScenarioRun.Run(
        Scenario.Load(Repository.Find($"hocon/scenarios/{scenario}.conf"), new ScenarioOverrides { Settings = settings }), new RunLog(() => 0), CancellationToken.None).Summary;
}
