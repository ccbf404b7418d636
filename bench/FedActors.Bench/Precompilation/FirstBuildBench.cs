using System.Diagnostics;
using System.Text.RegularExpressions;
using FedActors.Bench.Harness;
using Shared;

namespace FedActors.Bench.Precompilation;

/// <summary>
/// Follows the README in a fresh clone of the last commit, and times the first build and the whole. The packages are already
/// downloaded.
/// </summary>
internal static class FirstBuildBench
{
    private const string StopJobs = "kill $(jobs -p)";

    // Without a display, no command opens a browser.
    private const string Prologue =
        $"set -e\nexec 2>&1 </dev/null\nunset DISPLAY WAYLAND_DISPLAY\ntrap '{StopJobs} 2>/dev/null || true; wait' EXIT\n";

    public static void Run(BenchReport report)
    {
        string? other = Environment.GetEnvironmentVariable(Benchmark.BaselineVariable);
        (double Build, double Demo, double Whole) own =
            Measure(report, Path.GetFullPath("../../../..", AppContext.BaseDirectory));
        report.Ours("first build", own.Build, "s");
        report.Ours("to the end of the demo", own.Demo, "s");
        report.Ours("README with its builds", own.Whole, "s");
        if (other is null)
        {
            report.Peer("another clone", null, "s", "--beside names its folder");
            return;
        }

        (double Build, double Demo, double Whole) earlier = Measure(report, other);
        report.Peer("first build: another clone", earlier.Build, "s");
        report.Peer("README with its builds: another clone", earlier.Whole, "s");
        report.Ours("first build: over the other clone", own.Build / earlier.Build, "times");
        report.Peer("to the end of the demo: another clone", earlier.Demo, "s");
        report.Ours("to the end of the demo: over the other clone", own.Demo / earlier.Demo, "times", atMost: 0.65);
        report.Ours("README with its builds: over the other clone", own.Whole / earlier.Whole, "times", atMost: 0.6);
    }

    private static (double Build, double Demo, double Whole) Measure(BenchReport report, string repository)
    {
        string clone = Directory.CreateTempSubdirectory("fedactors-build-").FullName;
        try
        {
            Execute(clone, "git clone --quiet \"$1\" .", Path.GetFullPath(repository));
            WriteTables(clone);
            report.Progress($"building a clone of {repository}");
            double build = Execute(clone, "./fedactors demo --help");
            report.Progress($"built in {build:0} s; following its README");
            double demo = build + Execute(clone, "./fedactors demo --no-browser");
            return (build, demo, demo + Execute(clone, CommandsOf(File.ReadAllText(Path.Combine(clone, "README.md")))));
        }
        finally
        {
            Directory.Delete(clone, recursive: true);
        }
    }

    /// <summary>Returns every command except <c>demo</c> and <c>test</c>, changed only where a reader presses Ctrl-C.</summary>
    private static string CommandsOf(string readme)
    {
        string[] blocks = [.. Regex.Matches(readme, @"(?ms)^```(?:ba)?sh\n(.*?)^```$").Select(block => block.Groups[1].Value)];

        // If no block stops the cluster, it is stopped after its first round.
        bool stopsItself = blocks.Any(block => block.Contains(StopJobs, StringComparison.Ordinal));
        string script = string.Concat(blocks.Select(block => stopsItself || !block.Contains(" &\n", StringComparison.Ordinal)
            ? block
            : $"{{\n{block}}} >cluster.log\nuntil grep -q 'counted [0-9]' cluster.log; do sleep 1; done\n{StopJobs}; wait\n"));
        return Regex.Replace(script, @"(?m)^\./fedactors (demo|test)\b.*\n", "")
            .Replace(" init ", $" init --port {FreePorts.Take()} ", StringComparison.Ordinal)
            .Replace(" up study", " up study --exit-when-run-ends", StringComparison.Ordinal);
    }

    /// <summary>Writes the reader's own files, with the rows that the README's test uses.</summary>
    private static void WriteTables(string clone)
    {
        var random = new Random(1);
        foreach (string file in (string[])["north", "south", "east", "new"])
        {
            IEnumerable<string> rows = Enumerable.Range(0, 300).Select(row => 20 + (row % 60))
                .Select(age => $"{age},{random.Next(50, 110)},{(age + random.Next(-12, 13) < 50 ? "no" : "yes")}");
            File.WriteAllLines(Path.Combine(clone, $"{file}.csv"), ["age,weight,outcome", .. rows]);
        }
    }

    /// <returns>The seconds that the script took.</returns>
    private static double Execute(string directory, string script, string argument = "")
    {
        string[] arguments = ["--foreground", "20m", "bash", "-c", Prologue + script, "bash", argument];
        long began = Stopwatch.GetTimestamp();
        using Process process = Process.Start(
            new ProcessStartInfo("timeout", arguments) { RedirectStandardOutput = true, WorkingDirectory = directory })!;
        string output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return process.ExitCode == 0 ? Stopwatch.GetElapsedTime(began).TotalSeconds
            : throw new InvalidOperationException($"These commands ended with code {process.ExitCode}:\n{script}\n{output}");
    }
}
