using System.Diagnostics;

namespace Shared;

/// <summary>
/// A child process of a test or a benchmark, with its output. Its standard input stays open until this process exits, as
/// <c>--with-parent</c> requires. Disposal kills it.
/// </summary>
internal sealed class WatchedProcess : IDisposable
{
    /// <summary>Generous, because the cores may be shared with builds and other tests.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(4);

    private readonly LineLog<PrintedLine> _lines = new();
    private readonly Process _process;
    private readonly string _command;

    /// <param name="readOutput">Receives each line of the standard output on another thread. The line is then not kept.</param>
    public WatchedProcess(ProcessStartInfo start, Action<string>? readOutput = null)
    {
        start.RedirectStandardInput = start.RedirectStandardOutput = start.RedirectStandardError = true;
        _command = string.Join(' ', start.ArgumentList.Prepend(start.FileName));
        _process = Process.Start(start)!;
        Id = _process.Id;
        OutputEnd = Task.WhenAll(
            ReadLines(_process.StandardOutput, readOutput ?? (text => _lines.Add(new PrintedLine(text, IsError: false)))),
            ReadLines(_process.StandardError, text => _lines.Add(new PrintedLine(text, IsError: true))));
    }

    public int Id { get; }

    public bool HasExited => _process.HasExited;

    /// <summary>Completes when both streams have been read to their end.</summary>
    public Task OutputEnd { get; }

    /// <summary>The lines of both streams so far.</summary>
    public IEnumerable<string> Lines => _lines.Select(line => line.Text);

    /// <summary>The standard output so far.</summary>
    public string Output => JoinLines(line => !line.IsError);

    /// <summary>The standard error so far.</summary>
    public string Errors => JoinLines(line => line.IsError);

    /// <summary>Both streams so far.</summary>
    public string Printed => JoinLines(_ => true);

    /// <summary>Runs a program to its end, and throws unless it exits with the given code.</summary>
    /// <returns>The standard output.</returns>
    public static string Run(ProcessStartInfo start, int code = 0)
    {
        using var process = new WatchedProcess(start);
        process.RequireExit(code);
        return process.Output;
    }

    /// <summary>Waits for a matching line of either stream, and throws if none comes.</summary>
    /// <param name="wanted">Describes the line.</param>
    public string AwaitLine(string wanted, Func<string, bool> fits) =>
        _lines.Await(line => fits(line.Text), Patience, hasEnded: () => OutputEnd.IsCompleted)?.Text
        ?? throw new TimeoutException($"{_command} has not printed '{wanted}':\n{string.Join('\n', Lines.TakeLast(100))}");

    /// <summary>Waits for a line that contains the text, and throws if none comes.</summary>
    public string AwaitLine(string text) => AwaitLine(text, line => line.Contains(text, StringComparison.Ordinal));

    /// <summary>Waits until the process has exited and its output has been read.</summary>
    /// <returns>The exit code.</returns>
    public int AwaitExit()
    {
        if (!_process.WaitForExit(Patience) || !OutputEnd.Wait(Patience))
        {
            throw new TimeoutException($"{_command} still runs:\n{Printed}");
        }

        return _process.ExitCode;
    }

    /// <summary>Waits for the process to exit, and throws unless it exits with the given code.</summary>
    public void RequireExit(int code = 0)
    {
        int found = AwaitExit();
        if (found != code)
        {
            throw new InvalidOperationException($"{_command} exited with code {found} instead of {code}:\n{Printed}");
        }
    }

    /// <returns>False if the process has exited.</returns>
    public bool Signal(ProcessSignal signal) => !HasExited && Signals.Send(Id, signal);

    /// <summary>Asks the process to stop, even if it is suspended, as its supervisor would.</summary>
    /// <returns>Whether it has exited in time.</returns>
    public bool TryStop(TimeSpan timeout)
    {
        Signal(ProcessSignal.Continue);
        Signal(ProcessSignal.Terminate);
        return _process.WaitForExit(timeout);
    }

    /// <summary>Kills the process, and waits until it has exited.</summary>
    public void Kill()
    {
        _process.Kill();
        _process.WaitForExit();
    }

    public void Dispose()
    {
        Kill();
        _process.Dispose();
    }

    private static Task ReadLines(StreamReader stream, Action<string> read) => Task.Factory.StartNew(() =>
    {
        using (stream)
        {
            while (stream.ReadLine() is { } line)
            {
                read(line);
            }
        }
    }, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private string JoinLines(Func<PrintedLine, bool> fits) =>
        string.Concat(_lines.FindAll(fits).Select(line => $"{line.Text}\n"));

    private sealed record PrintedLine(string Text, bool IsError);
}
