using System.Diagnostics;
using System.Text.Json;
using FedActors.Bench.Cluster;
using FedActors.Bench.Harness;

namespace FedActors.Bench.Simulation;

/// <summary>Derives a scenario from a live run, and compares its prediction with a live run that has another deadline.</summary>
internal static class PredictionBench
{
    private const int Rounds = 15;

    public static void Run(BenchReport report)
    {
        DirectoryInfo directory = Directory.CreateTempSubdirectory("fedactors-prediction-");
        try
        {
            File.WriteAllText(Path.Combine(directory.FullName, "fleet.conf"), $$"""
                name = fleet, run { rounds = {{Rounds}}, cohort = all, deadline = 30s }
                data { source = blobs, blobs { classes = 10, features = 20, examples = 1000 } }
                fleet.sites = [
                  { name = a, speed = 2000 }, { name = b, speed = 1000 }, { name = c, speed = 300 }
                  { name = d, speed = 2000, upload = 1500 }
                ]
                """);
            Simulate(directory, "fleet.conf", "--live", "--out", "first");
            foreach (string deadline in (string[])["2.5s", "auto"])
            {
                report.Progress($"deadline {deadline}");
                var predicted = Simulate(directory, "first/measured.conf", "--set", $"run.deadline={deadline}");
                var live = Simulate(directory, "fleet.conf", "--live", "--set", $"run.deadline={deadline}");
                report.Ours(
                    $"deadline {deadline}: error of the duration", 100 * Math.Abs((predicted.Seconds / live.Seconds) - 1), "%",
                    atMost: 15, note: $"{predicted.Seconds:0.0} s predicted, {live.Seconds:0.0} s live");
                report.Ours(
                    $"deadline {deadline}: largest error of a site's counted rounds",
                    100.0 * predicted.Counted.Zip(live.Counted, (one, other) => Math.Abs(one - other)).Max() / Rounds, "%",
                    atMost: 10,
                    note: $"live: {string.Join(", ", live.Counted)}");
            }
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    private static (double Seconds, int[] Counted) Simulate(DirectoryInfo directory, params string[] arguments)
    {
        using Process process = Process.Start(new ProcessStartInfo("dotnet", [Programs.Cli, "simulate", "--json", .. arguments])
        {
            WorkingDirectory = directory.FullName,
            RedirectStandardOutput = true,
        })!;
        JsonElement summary = JsonElement.Parse(process.StandardOutput.ReadToEnd());
        JsonElement sites = summary.GetProperty("centres").GetProperty("participation");
        return (summary.GetProperty("virtualSeconds").GetDouble(),
            [.. sites.EnumerateArray().Select(site => site.GetProperty("counted").GetInt32())]);
    }
}
