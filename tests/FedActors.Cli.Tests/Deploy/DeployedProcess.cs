using System.Diagnostics;
using Shared;

namespace FedActors.Cli.Tests.Deploy;

/// <summary>A program of a deployment or one of its tools, optionally with a clock that is set back.</summary>
internal sealed class DeployedProcess : IDisposable
{
    private readonly WatchedProcess _process;

    public DeployedProcess(string directory, string[] command, int daysAgo = 0)
    {
        var start = new ProcessStartInfo(command[0], command[1..]) { WorkingDirectory = directory };
        start.Environment.Remove("FEDACTORS_KIT");
        start.Environment["NO_PROXY"] = start.Environment["no_proxy"] = "127.0.0.1,localhost";
        if (daysAgo > 0)
        {
            (start.Environment["LD_PRELOAD"], start.Environment["FAKETIME"]) = (FakeTime, $"-{daysAgo}d");
            start.Environment["FAKETIME_DONT_FAKE_MONOTONIC"] = start.Environment["NO_FAKE_STAT"] = "1";
            start.Environment["FAKETIME_FORCE_MONOTONIC_FIX"] = "0";
        }

        _process = new WatchedProcess(start);
    }

    /// <summary>The path of libfaketime; null if it is not installed.</summary>
    public static string? FakeTime { get; } = !OperatingSystem.IsLinux() ? null : Directory.GetDirectories("/usr/lib")
        .Select(directory => Path.Combine(directory, "faketime", "libfaketimeMT.so.1")).FirstOrDefault(File.Exists);

    public string Output => _process.Printed;

    /// <summary>Finds a program beside the tests' Python or on the PATH. Skips the test if there is none.</summary>
    public static string Tool(string name)
    {
        string[] directories = [Path.GetDirectoryName(Environment.GetEnvironmentVariable("FEDACTORS_PYTHON")) ?? "",
            .. $"{Environment.GetEnvironmentVariable("PATH")}".Split(Path.PathSeparator)];
        string? found = directories.Where(Path.IsPathRooted).Select(each => Path.Combine(each, name)).FirstOrDefault(File.Exists);
        Assert.SkipWhen(found is null, $"{name} is neither beside FEDACTORS_PYTHON nor on the PATH.");
        return found!;
    }

    /// <summary>Runs a command, asserts that it succeeds and returns its output.</summary>
    public static string Run(string directory, string[] command, int daysAgo = 0)
    {
        using var run = new DeployedProcess(directory, command, daysAgo);
        run._process.RequireExit();
        return run.Output;
    }

    public Task UntilLogged(string text) => Task.Run(() => _process.AwaitLine(text));

    /// <summary>Waits for a condition, and fails if the process ends first.</summary>
    public async Task Until(string wanted, Func<Task<bool>> holds)
    {
        for (var waited = Stopwatch.StartNew(); !await holds();)
        {
            Assert.True(!_process.HasExited && waited.Elapsed < WatchedProcess.Patience, $"Expected {wanted} after: {Output}");
            await Task.Delay(100, TestContext.Current.CancellationToken);
        }
    }

    /// <summary>Stops the process with SIGTERM, as its supervisor would.</summary>
    public void Dispose()
    {
        _process.TryStop(WatchedProcess.Patience);
        _process.Dispose();
    }
}
