using System.Diagnostics;
using FedActors.Bench.Harness;

namespace FedActors.Bench.Precompilation;

/// <summary>Times the launcher's first command in a fresh clone of the last commit. The packages are already downloaded.</summary>
internal static class FirstBuildBench
{
    public static void Plain(BenchReport report) => Compare(report, "plain build", "demo");

    public static void Precompiled(BenchReport report) => Compare(report, "precompiled build", "run");

    private static void Compare(BenchReport report, string build, string command)
    {
        string? other = Environment.GetEnvironmentVariable(Benchmark.BaselineVariable);
        double own = Seconds(Path.GetFullPath("../../../..", AppContext.BaseDirectory), command);
        report.Ours(build, own, "s");
        double? earlier = other is null ? null : Seconds(Path.GetFullPath(other), command);
        report.Peer($"{build}: another clone", earlier, "s", other is null ? "--beside names its folder" : null);
        if (earlier is not null)
        {
            report.Ours($"{build}: over the other clone", own / earlier, "times");
        }
    }

    private static double Seconds(string repository, string command)
    {
        string clone = Directory.CreateTempSubdirectory("fedactors-build-").FullName;
        try
        {
            Execute("git", "clone", "--quiet", "--config", "advice.detachedHead=false", repository, clone);
            long began = Stopwatch.GetTimestamp();
            Execute(Path.Combine(clone, "fedactors"), command, "--help");
            return Stopwatch.GetElapsedTime(began).TotalSeconds;
        }
        finally
        {
            Directory.Delete(clone, recursive: true);
        }
    }

    private static void Execute(string program, params string[] arguments)
    {
        using Process process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true })!;
        process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        if (process.ExitCode != 0)
        {
            throw new InvalidOperationException($"{program} {string.Join(' ', arguments)} ended with code {process.ExitCode}.");
        }
    }
}
