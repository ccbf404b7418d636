using System.Diagnostics;

namespace FedActors.Bench.Harness;

/// <summary>Runs a baseline such as numpy or PyTorch with the Python in FEDACTORS_PYTHON, or else with the system's.</summary>
internal static class PythonPeer
{
    private const string SystemPython = "/usr/bin/python3";

    /// <summary>Returns the script's output, or null if Python or a required module is missing.</summary>
    public static string? Run(string script, params IReadOnlyList<string> arguments) =>
        Environment.GetEnvironmentVariable("FEDACTORS_PYTHON") is { Length: > 0 } chosen ? RunWith(chosen, script, arguments)
        : File.Exists(SystemPython) ? RunWith(SystemPython, script, arguments) : null;

    /// <summary>Runs a script with the given Python executable.</summary>
    public static string? RunWith(string python, string script, IReadOnlyList<string> arguments) =>
        RunProgram(python, ["-c", script, .. arguments]);

    /// <summary>Runs any interpreter on one thread, and returns its output, or null if it fails.</summary>
    public static string? RunProgram(string program, IReadOnlyList<string> arguments)
    {
        var start = new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true };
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
