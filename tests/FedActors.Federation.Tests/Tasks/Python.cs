using System.Collections.Concurrent;
using System.Diagnostics;

namespace FedActors.Federation.Tests.Tasks;

/// <summary>Finds the Python interpreters on this machine.</summary>
internal static class Python
{
    private static readonly string[] Commands =
        Environment.GetEnvironmentVariable("FEDACTORS_PYTHON") is { Length: > 0 } chosen
            ? [chosen, "python3", "/usr/bin/python3"]
            : ["python3", "/usr/bin/python3", "python"];

    private static readonly ConcurrentDictionary<string, Lazy<string?>> Found = new();

    /// <summary>Returns a Python that can import the module. Skips the test if there is none.</summary>
    public static string With(string module)
    {
        string? found = Found.GetOrAdd(module, name => new Lazy<string?>(() => Commands.FirstOrDefault(command => Imports(command, name)))).Value;
        string fix = module == "flwr" ? "install it, and name that Python in FEDACTORS_PYTHON"
            : "./fedactors test --all installs it if micromamba is on the PATH";
        Assert.SkipWhen(found is null, $"No Python here can import {module}; {fix}.");
        return found!;
    }

    private static bool Imports(string command, string module)
    {
        try
        {
            // Only looks for the module, because importing PyTorch takes seconds.
            string code = $"import importlib.util, sys; sys.exit(importlib.util.find_spec('{module}') is None)";
            using Process process = Process.Start(new ProcessStartInfo(command, ["-c", code]) { RedirectStandardError = true })!;
            process.StandardError.ReadToEnd();
            process.WaitForExit();
            return process.ExitCode == 0;
        }
        catch (System.ComponentModel.Win32Exception)
        {
            return false;
        }
    }
}
