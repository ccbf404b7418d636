using FedActors.Bench.Harness;
using FedActors.Bench.Rounds;
using FedActors.Reports.Summaries;
using FedActors.Simulation.Scenarios;

namespace FedActors.Bench.Simulation;

/// <summary>
/// Compares ten regions of 100 sites with 1,000 sites on one seed node: the resulting model and the parent run's traffic.
/// </summary>
internal static class RegionsBench
{
    private const int Regions = 10, Centres = 1000;

    public static void Run(BenchReport report)
    {
        int rounds = report.IsQuick ? 3 : 20;
        RunSummary flat = Play(0, rounds), split = Play(Regions, rounds);
        bool isSame = flat.ModelDigest == split.ModelDigest && split.CommittedRounds == rounds;
        report.Ours("rounds after which the models are identical", isSame ? rounds : 0, "rounds", atLeast: rounds, note: $"digests {flat.ModelDigest[..12]} and {split.ModelDigest[..12]}");
        double most = flat.UploadedBytes / 1e6;
        report.Ours($"updates received by the parent run, {Regions} regions x {Centres / Regions} "
            + "sites", split.UploadedBytes / 1e6, "MB", atMost: most / 10);
        report.Ours("models sent by the parent run", split.DownloadedBytes / 1e6, "MB", atMost: flat.DownloadedBytes / 1e7);
        report.Limit($"updates received from {Centres:#,0} sites without regions", most, "MB");
        report.Limit("models sent without regions", flat.DownloadedBytes / 1e6, "MB");
    }

    private static RunSummary Play(int regions, int rounds)
    {
        var scenario = Scenario.Load(Repository.Find("hocon/scenarios/regions.conf"), new ScenarioOverrides
        {
            Rounds = rounds,
            Settings = [$"cluster.regions={regions}", $"data.centres={Centres}", $"run.cohort={Centres}", $"run.uploads-min={Centres}", $"run.members-min={Centres}", "run.deadline=1h", "faults.script=[]"],
        });
        return ScenarioRun.Run(scenario, new RunLog(() => 0), CancellationToken.None, surveysCentres: false).Summary;
    }
}
