using FedActors.Bench.Harness;
using FedActors.Bench.Rounds;
using FedActors.Data.Published;
using FedActors.Reports.Summaries;
using FedActors.Simulation.Scenarios;

namespace FedActors.Bench.Compression;

/// <summary>Compares narrow masks and automatic compression with float32, on simulated links of 2 Mbit/s.</summary>
internal static class LinkScenarioBench
{
    public static readonly string[] Plain = ["aggregation.encryption=none", "compression.automatic=false"];

    public static string? Images => DatasetLocation.Find("fashion-mnist");

    public static void Run(BenchReport report)
    {
        if (HasData(report))
        {
            RunSummary plain = Play(Plain), masked = Play([]);
            report.Ours("masked: transferred", (masked.UploadedBytes + masked.DownloadedBytes) / 1e6, "MB", atMost: 115);
            report.Ours("masked: virtual time", masked.VirtualSeconds, "s", atMost: 70, note: $"accuracy {masked.Accuracy:P1}");
            report.Limit("float32: transferred", (plain.UploadedBytes + plain.DownloadedBytes) / 1e6, "MB");
            report.Limit("float32: virtual time", plain.VirtualSeconds, "s", $"accuracy {plain.Accuracy:P1}");
        }
    }

    public static bool HasData(BenchReport report)
    {
        if (Images is null)
        {
            report.Peer("slow links", null, "", "fashion-mnist was not found: set FEDACTORS_DATA");
        }

        return Images is not null;
    }

    public static Scenario Load(string[] settings, Scenario? like = null) => Scenario.Load(
        Repository.Find("hocon/scenarios/slow-links.conf"), new() { DataDirectory = Images, Settings = settings }, like);

    private static RunSummary Play(string[] settings) =>
        ScenarioRun.Run(Load(settings), new RunLog(() => 0), CancellationToken.None).Summary;
}
