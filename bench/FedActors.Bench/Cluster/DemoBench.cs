using System.Diagnostics;
using System.Text.Json;
using FedActors.Bench.Harness;

namespace FedActors.Bench.Cluster;

/// <summary>Runs demos in a row, every second one beside two busy processes, and compares their stories.</summary>
internal static class DemoBench
{
    public static void Stories(BenchReport report)
    {
        int count = 2 * Repeats.Choose(report, usual: 10);
        Demo[] demos =
            [.. Enumerable.Range(0, count).Select(number => Play(report, "mlp", isBusy: number % 2 == 1)).OfType<Demo>()];
        (string? story, int same) = demos.CountBy(demo => demo.Story).OrderByDescending(each => each.Value).FirstOrDefault();
        report.Ours($"of {count} demos, with the same story", same, "demos", atLeast: count, note: story);
        report.Ours("slowest on an idle machine", demos.Where(demo => !demo.IsBusy).Max(demo => demo.Seconds), "s", atMost: 45);
        report.Ours("slowest beside two busy processes", demos.Where(demo => demo.IsBusy).Max(demo => demo.Seconds), "s");
        report.Ours("lowest accuracy of the federation", demos.Min(demo => demo.Percent), "%", atLeast: 95);
        report.Ours("lowest accuracy on the departed site's digit", demos.Min(demo => demo.DropoutDigitPercent), "%");
        report.Ours("smallest lead over a site alone", demos.Min(demo => demo.Lead), "points", atLeast: 20);
    }

    public static void Cnn(BenchReport report)
    {
        Demo? demo = Play(report, "cnn", isBusy: false);
        report.Ours("with a CNN", demo?.Seconds, "s");
        report.Ours("with a CNN: accuracy of the federation", demo?.Percent, "%", atLeast: 95);
    }

    /// <returns>Null if the demo fails; its logs are then kept.</returns>
    private static Demo? Play(BenchReport report, string model, bool isBusy)
    {
        report.Progress($"a demo with model {model}{(isBusy ? ", beside two busy processes" : "")}");
        string folder = Directory.CreateTempSubdirectory("fedactors-bench-").FullName;

        // These loops also end if this process is killed.
        Process[] busy = [.. Enumerable.Range(0, isBusy ? 2 : 0)
            .Select(_ => Process.Start("sh", ["-c", $"while kill -0 {Environment.ProcessId}; do :; done"]))];
        try
        {
            long began = Stopwatch.GetTimestamp();
            string[] arguments = [Programs.Cli, "demo", "--json", "--model", model, "--out", folder];
            using Process demo = Process.Start(new ProcessStartInfo("dotnet", arguments) { RedirectStandardOutput = true })!;
            string output = demo.StandardOutput.ReadToEnd();
            demo.WaitForExit();
            if (demo.ExitCode != 0)
            {
                return null;
            }

            var played = new Demo(JsonElement.Parse(output), isBusy, Stopwatch.GetElapsedTime(began).TotalSeconds);
            Directory.Delete(folder, recursive: true);
            return played;
        }
        finally
        {
            foreach (Process loop in busy)
            {
                loop.Kill();
                loop.Dispose();
            }
        }
    }

    private sealed record Demo(JsonElement Json, bool IsBusy, double? Seconds)
    {
        public double? Percent => PercentOf(Json);

        public double? DropoutDigitPercent => 100 * Json.GetProperty("accuracyOnDropoutDigit").GetDouble();

        public double? Lead => Percent - Json.GetProperty("alone").EnumerateArray().Max(PercentOf);

        public string Story => string.Join(", ", Json.GetProperty("story").EnumerateArray()
            .Select(each => $"{(each.TryGetProperty("site", out JsonElement site) ? $"{site} " : "")}{each.GetProperty("event")}")
            .Append($"predicted {Json.GetProperty("prediction").GetProperty("predicted")}"));

        private static double PercentOf(JsonElement scores) => 100 * scores.GetProperty("accuracy").GetDouble();
    }
}
