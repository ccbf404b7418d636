using System.Diagnostics;

namespace FedActors.Bench.Harness;

/// <summary>Runs a script with the system Python, which may have baselines such as numpy and PyTorch installed.</summary>
internal static class PythonPeer
{
    private const string Python = "/usr/bin/python3";

    /// <summary>Returns the script's output, or null if Python or a required module is missing.</summary>
    public static string? Run(string script, params IReadOnlyList<string> arguments) =>
        File.Exists(Python) ? RunWith(Python, script, arguments) : null;

    /// <summary>Runs a script with the given Python executable.</summary>
    public static string? RunWith(string python, string script, IReadOnlyList<string> arguments)
    {
        var start = new ProcessStartInfo(python, ["-c", script, .. arguments]) { RedirectStandardOutput = true, RedirectStandardError = true };
        start.Environment["OMP_NUM_THREADS"] = "1";
        using Process process = Process.Start(start)!;

        // Drain standard error asynchronously, so that the child does not block on a full pipe.
        process.ErrorDataReceived += (_, _) => { };
        process.BeginErrorReadLine();
        string output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return process.ExitCode == 0 ? output.Trim() : null;
    }
}
