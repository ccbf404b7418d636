using System.Diagnostics;
using Shared;

namespace FedActors.EndToEnd.Tests;

/// <summary>A reused process must not hide a failure from the scripts of tutorials and samples.</summary>
public sealed class WorkerPoolTests
{
    [Fact]
    public void A_call_has_the_output_and_exit_code_of_a_new_process_also_after_a_failure()
    {
        using var pool = new WorkerPool();
        string[] calls = ["--version", "model show absent.safetensors", "'no such command' '' 2>&1", "--version"];

        Assert.All(calls, call => Assert.Equal(Run("", call), Run(pool.Assignments, call)));
        Assert.InRange(pool.StartedCount, 1, calls.Length - 1);
    }

    private static (int Code, string Output, string Errors) Run(string variables, string arguments)
    {
        string command = $"{variables} dotnet '{BuiltProgram.PathOf("FedActors.Cli")}' {arguments}";
        using var process = new WatchedProcess(new ProcessStartInfo("bash", ["-c", command]));
        return (process.AwaitExit(), process.Output, process.Errors);
    }
}
