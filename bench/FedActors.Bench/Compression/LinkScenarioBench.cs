using FedActors.Bench.Harness;
using FedActors.Bench.Rounds;
using FedActors.Data.Published;
using FedActors.Reports.Summaries;
using FedActors.Simulation.Scenarios;

namespace FedActors.Bench.Compression;

/// <summary>Compares narrow masks and automatic compression with float32, on simulated links of 2 Mbit/s.</summary>
internal static class LinkScenarioBench
{
    private const int LastRounds = 10;

    private static readonly string[] Plain = ["aggregation.encryption=none", "compression.automatic=false"];

    public static void Traffic(BenchReport report)
    {
        if (HasData(report))
        {
            RunSummary plain = Play(Plain).Summary, masked = Play([]).Summary;
            report.Ours("masked: transferred", (masked.UploadedBytes + masked.DownloadedBytes) / 1e6, "MB", atMost: 115);
            report.Ours("masked: virtual time", masked.VirtualSeconds, "s", atMost: 70, note: $"accuracy {masked.Accuracy:P1}");
            report.Limit("float32: transferred", (plain.UploadedBytes + plain.DownloadedBytes) / 1e6, "MB");
            report.Limit("float32: virtual time", plain.VirtualSeconds, "s", $"accuracy {plain.Accuracy:P1}");
        }
    }

    public static void FewSites(BenchReport report) => Accuracy(report, 4, steps: 40);

    public static void ManySites(BenchReport report) => Accuracy(report, 100, steps: 5);

    private static void Accuracy(BenchReport report, int sites, int steps)
    {
        if (HasData(report))
        {
            string[] fleet =
                [$"data.centres={sites}", $"run.cohort={sites}", $"run.uploads-min={sites}", $"training.steps-max={steps}"];
            double[] lost = [.. Enumerable.Range(1, report.IsQuick ? 1 : 3).Select(seed =>
                100 * (Play([.. fleet, $"seed={seed}", .. Plain]).Accuracy - Play([.. fleet, $"seed={seed}"]).Accuracy))];
            report.Ours($"{sites} sites: accuracy below float32", lost.Max(), "points", atMost: 0.5,
                note: $"the worst of {lost.Length} random seeds; mean of the last {LastRounds} rounds");
        }
    }

    private static bool HasData(BenchReport report)
    {
        if (DatasetLocation.Find("fashion-mnist") is not null)
        {
            return true;
        }

        report.Peer("slow links", null, "MB", "fashion-mnist was not found: set FEDACTORS_DATA");
        return false;
    }

    private static (RunSummary Summary, double Accuracy) Play(string[] settings)
    {
        var overrides = new ScenarioOverrides { DataDirectory = DatasetLocation.Find("fashion-mnist"), Settings = settings };
        var log = new RunLog(() => 0);
        var scenario = Scenario.Load(Repository.Find("hocon/scenarios/slow-links.conf"), overrides);
        return (ScenarioRun.Run(scenario, log, CancellationToken.None).Summary,
            log.Rows.TakeLast(LastRounds).Average(row => row.EvaluatedAccuracy!.Value));
    }
}
