using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Text;
using System.Text.Json;
using FedActors.Cli.Tests.Faults;
using FedActors.Core.Files;
using Shared;

namespace FedActors.Cli.Tests;

/// <summary>
/// A process of the command-line program that runs one command after another, because starting the program costs more than most
/// commands do. Commands cannot run in the test process, whose working directory and standard streams all tests share.
/// </summary>
internal sealed class CliWorker
{
    private const string HookVariable = "DOTNET_STARTUP_HOOKS";

    // Ends a command's output on both streams. This Unicode noncharacter is reserved for internal use.
    private const char End = '\uFDD0';

    private static readonly ConcurrentStack<CliWorker> Idle = new();

    private readonly Process _process;

    private CliWorker()
    {
        ProcessStartInfo start = CliProcess.StartInfo(AppContext.BaseDirectory, []);
        start.RedirectStandardInput = true;
        start.Environment[HookVariable] = typeof(StartupHook).Assembly.Location;
        _process = Process.Start(start)!;
    }

    /// <summary>Runs a command in an idle worker, or in a new one if all are busy.</summary>
    public static CliOutcome Run(string directory, string[] arguments, TimeSpan timeout)
    {
        CliWorker worker = Idle.TryPop(out CliWorker? idle) ? idle : new CliWorker();
        Process process = worker._process;
        process.StandardInput.WriteLine(JsonSerializer.Serialize<string[]>([directory, .. arguments]));
        Task<string> output = ReadAsync(process.StandardOutput), errors = ReadAsync(process.StandardError);
        if (!Task.WaitAll([output, errors], timeout))
        {
            process.Kill();
            Assert.Fail($"The command still runs after {timeout.TotalSeconds} s.");
        }

        string? code = process.StandardOutput.ReadLine();
        Assert.True(code is not null, $"The process ended before the command returned:\n{output.Result}\n{errors.Result}");
        Idle.Push(worker);
        return new CliOutcome(int.Parse(code, CultureInfo.InvariantCulture), output.Result, errors.Result);
    }

    /// <summary>Runs a command until its <see cref="StalledDisk"/> stalls, and interrupts it. Returns the exit code.</summary>
    public static int InterruptWhileWriting(string directory, params string[] arguments)
    {
        using Process process = new CliWorker()._process;
        process.StandardInput.WriteLine(JsonSerializer.Serialize<string[]>([directory, StalledDisk.Argument, .. arguments]));
        process.StandardInput.Close();
        process.BeginOutputReadLine();
        while (process.StandardError.ReadLine() is { } line && line != StalledDisk.Line)
        {
        }

        Assert.False(process.HasExited, "The command has ended before its disk stalled.");
        Signals.Send(process.Id, ProcessSignal.Interrupt);
        Assert.True(process.WaitForExit(TimeSpan.FromMinutes(2)), "The interrupted command still runs.");
        return process.ExitCode;
    }

    /// <summary>Runs in the worker, instead of the program's entry point, until the test process exits.</summary>
    public static void Serve()
    {
        // The programs that a command starts must not become workers.
        Environment.SetEnvironmentVariable(HookVariable, null);
        TextReader requests = Console.In;
        Console.SetIn(TextReader.Null);
        while (requests.ReadLine() is { } line)
        {
            string[] request = JsonSerializer.Deserialize<string[]>(line)!;
            Environment.CurrentDirectory = request[0];
            int code = RunCommand(request[1..]);
            Environment.CurrentDirectory = AppContext.BaseDirectory;
            Console.Error.Write(End);
            Console.Out.WriteLine($"{End}{code}");
        }

        Environment.Exit(0);
    }

    private static int RunCommand(string[] arguments)
    {
        if (arguments is [StalledDisk.Argument, .. var stalled])
        {
            ResultFiles.Disk = new StalledDisk();
            return CommandLine.Run(stalled);
        }

        if (arguments is not [FailingDisk.Argument, var step, .. var command])
        {
            return CommandLine.Run(arguments);
        }

        ResultFiles.Disk = new FailingDisk(int.Parse(step, CultureInfo.InvariantCulture));
        int code = CommandLine.Run(command);
        ResultFiles.Disk = LocalDisk.Instance;
        return code;
    }

    private static Task<string> ReadAsync(StreamReader stream) => Task.Factory.StartNew(() =>
    {
        var text = new StringBuilder();
        while (stream.Read() is >= 0 and not End and var next)
        {
            text.Append((char)next);
        }

        return text.ToString();
    }, TaskCreationOptions.LongRunning);
}
