using System.Diagnostics;
using Shared;

namespace FedActors.Cli.Tests;

/// <summary>Runs the built command-line program in a separate process, as a user would.</summary>
internal sealed class CliProcess : IDisposable
{
    // Stops a hanging command from hanging the tests. No command here needs a tenth of this time.
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    // Less than the 1.4 s after which an interrupted program exits without finishing its clean-up.
    private static readonly TimeSpan PromptMax = TimeSpan.FromSeconds(1.2);

    private readonly Process _process;
    private readonly Task<string> _errors;

    private CliProcess(string directory, string[] arguments)
    {
        _process = Process.Start(StartInfo(directory, arguments))!;
        _errors = _process.StandardError.ReadToEndAsync();
    }

    public StreamReader Output => _process.StandardOutput;

    /// <summary>Starts a command and leaves it running.</summary>
    public static CliProcess Start(string directory, params string[] arguments) => new(directory, arguments);

    /// <summary>Runs a command to its end, in a process that may have run other commands.</summary>
    /// <remarks>Commands that replace their process or supervise others get a new one.</remarks>
    public static CliOutcome Run(string directory, params string[] arguments) =>
        arguments is ["seed" or "node" or "up", ..] ? RunFresh(directory, arguments) : CliWorker.Run(directory, arguments, Patience);

    /// <summary>Runs a command in a new process, for a test of how it exits or of what survives a restart.</summary>
    public static CliOutcome RunFresh(string directory, params string[] arguments)
    {
        using CliProcess process = Start(directory, arguments);
        return process.End(Patience);
    }

    public static ProcessStartInfo StartInfo(string directory, string[] arguments)
    {
        var start = new ProcessStartInfo("dotnet", [Path.Combine(AppContext.BaseDirectory, "FedActors.Cli.dll"), .. arguments])
        {
            WorkingDirectory = directory,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment.Remove("FEDACTORS_DEBUG");
        start.Environment.Remove("FEDACTORS_DATA");
        return start;
    }

    /// <summary>Sends SIGINT, like Ctrl-C.</summary>
    public void Interrupt() => Signals.Send(_process.Id, ProcessSignal.Interrupt);

    /// <summary>
    /// Sends SIGINT and waits for the process to exit. The program allows itself two seconds, but a busy machine may delay it,
    /// so this fails only if the program hangs.
    /// </summary>
    /// <param name="isPrompt">Whether the process exited soon enough to have finished its clean-up.</param>
    public CliOutcome InterruptToEnd(out bool isPrompt)
    {
        long began = Stopwatch.GetTimestamp();
        Interrupt();
        CliOutcome outcome = End(Patience);
        isPrompt = Stopwatch.GetElapsedTime(began) < PromptMax;
        return outcome;
    }

    /// <summary>Waits for the process to exit, and fails the test on timeout.</summary>
    public CliOutcome End(TimeSpan most)
    {
        Task<string> output = Output.ReadToEndAsync();
        Assert.True(_process.WaitForExit(most), $"The command still runs after {most.TotalSeconds} s.");
        return new CliOutcome(_process.ExitCode, output.GetAwaiter().GetResult(), _errors.GetAwaiter().GetResult());
    }

    /// <summary>Ends the process, and waits until it no longer uses its files.</summary>
    public void Kill()
    {
        _process.Kill(entireProcessTree: true);
        _process.WaitForExit();
    }

    public void Dispose()
    {
        if (!_process.HasExited)
        {
            _process.Kill();
        }

        _process.Dispose();
    }
}

/// <summary>The exit code and output of a command.</summary>
internal sealed record CliOutcome(int Code, string Output, string Errors);
