using System.Diagnostics;
using FedActors.Bench.Cluster;

namespace FedActors.Bench.Quality;

/// <summary>Runs a command of the product in its own process, and returns its time and peak memory.</summary>
internal static class MeasuredCommand
{
    public static (double Seconds, double Bytes) Run(string folder, params string[] arguments)
    {
        var start = new ProcessStartInfo("dotnet", [Programs.Cli, .. arguments])
        {
            WorkingDirectory = folder, RedirectStandardOutput = true, RedirectStandardError = true,
        };
        (long began, long peak) = (Stopwatch.GetTimestamp(), 0);
        using Process run = Process.Start(start)!;
        Task<string> errors = run.StandardError.ReadToEndAsync();
        run.BeginOutputReadLine();
        while (!run.WaitForExit(100))
        {
            peak = Math.Max(peak, ReadPeak(run));
        }

        return run.ExitCode == 0
            ? (Stopwatch.GetElapsedTime(began).TotalSeconds, peak)
            : throw new InvalidOperationException(errors.GetAwaiter().GetResult());
    }

    /// <summary>Returns 0 if the process has just ended.</summary>
    private static long ReadPeak(Process process)
    {
        try
        {
            process.Refresh();
            return process.PeakWorkingSet64;
        }
        catch (InvalidOperationException)
        {
            return 0;
        }
    }
}
