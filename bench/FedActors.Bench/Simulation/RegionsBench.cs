using FedActors.Bench.Harness;
using FedActors.Bench.Rounds;
using FedActors.Reports.Summaries;
using FedActors.Simulation.Scenarios;

namespace FedActors.Bench.Simulation;

/// <summary>Ten regions of a hundred centres beside a thousand centres on one seed: the same model, and what reaches the run's seeds.</summary>
internal static class RegionsBench
{
    private const int Regions = 10, Centres = 1000;

    public static void Run(BenchReport report)
    {
        int rounds = report.IsQuick ? 3 : 20;
        RunSummary flat = Play(0, rounds), split = Play(Regions, rounds);
        bool isSame = flat.ModelDigest == split.ModelDigest && split.CommittedRounds == rounds;
        report.Ours("rounds after which the models have the same bits", isSame ? rounds : 0, "rounds", atLeast: rounds, note: $"digests {flat.ModelDigest[..12]} and {split.ModelDigest[..12]}");
        double most = flat.UploadedBytes / 1e6;
        report.Ours($"updates that reach the run, {Regions} regions x {Centres / Regions} centres", split.UploadedBytes / 1e6, "MB", atMost: most / 10);
        report.Ours("models that leave it", split.DownloadedBytes / 1e6, "MB", atMost: flat.DownloadedBytes / 1e7);
        report.Limit($"updates that reach it from {Centres:#,0} centres", most, "MB");
        report.Limit("models that leave it for them", flat.DownloadedBytes / 1e6, "MB");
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
