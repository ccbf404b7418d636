using System.Globalization;
using FedActors.Bench.Harness;
using FedActors.Bench.Rounds;
using FedActors.Reports.Summaries;
using FedActors.Simulation.Scenarios;

namespace FedActors.Bench.Learning;

/// <summary>What is learnt among malicious and among slow centres, in the scenarios that anybody can run.</summary>
internal static class WorldBench
{
    private const double PointsLostMax = 5;

    /// <summary>
    /// Accuracy lost where a fifth of the centres turns its updates round or tries to put its own model in the global one's place, against the same rule
    /// without attackers. What a rule costs where nobody attacks stands beside it.
    /// </summary>
    public static void Malicious(BenchReport report)
    {
        string path = Repository.Find("hocon/scenarios/byzantine.conf");
        var overrides = new ScenarioOverrides { Settings = ["table.columns.values=[none, sign-flip, model-replacement]"] };
        ComparedRun[] runs = [.. ScenarioTable.Find(path, overrides)!.Run(path, overrides, CancellationToken.None)];
        foreach (IGrouping<string, ComparedRun> rule in runs.GroupBy(run => run.Row))
        {
            // A run that could not go on has learnt nothing.
            double[] accuracies = [.. rule.Select(run => run.Accuracy ?? 0)];
            double lost = 100 * (accuracies[0] - accuracies[1..].Min());
            string note = string.Create(CultureInfo.InvariantCulture,
                $"{accuracies[0]:0.000} without attackers, the mean {runs[0].Accuracy ?? 0:0.000}{(rule.Key == "krum" ? ": Krum keeps one update of all, and so the noise of one centre" : "")}");
            if (rule.Key == "mean")
            {
                report.Peer("lost to the worse of two attacks by the plain mean", lost, "points", note);
            }
            else
            {
                report.Ours($"the same by {rule.Key}", lost, "points", atMost: PointsLostMax, note: note);
            }
        }
    }

    /// <summary>Virtual time until FedBuff has the loss at which rounds end, where three of ten centres are ten times slower.</summary>
    public static void Slow(BenchReport report)
    {
        RunSummary rounds = Play("stragglers");
        RunSummary versions = Play("asynchronous", string.Create(CultureInfo.InvariantCulture, $"run.target-loss={rounds.Loss}"), "run.rounds=200");
        report.Peer("rounds with a deadline among slow centres", rounds.VirtualSeconds, "virtual s", string.Create(CultureInfo.InvariantCulture, $"loss {rounds.Loss:0.000}"));
        report.Ours("FedBuff to the same loss", versions.EndReason == "target-reached" ? versions.VirtualSeconds : null, "virtual s", atMost: rounds.VirtualSeconds / 2);
    }

    private static RunSummary Play(string scenario, params string[] settings) => ScenarioRun.Run(
        Scenario.Load(Repository.Find($"hocon/scenarios/{scenario}.conf"), new ScenarioOverrides { Settings = settings }), new RunLog(() => 0), CancellationToken.None).Summary;
}
