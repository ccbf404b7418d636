using System.Diagnostics;

namespace FedActors.Cli.Processes;

/// <summary>A child process that runs a seed node or a node, with its log.</summary>
internal sealed class ChildProcess : IDisposable
{
    private const int LastLinesMax = 8;

    private readonly Queue<string> _lastLines = new();
    private readonly Process _process;
    private readonly Action<ChildProcess, JsonElement> _heard;
    private readonly Func<JsonElement, string>? _format;
    private readonly StreamWriter _record;
    private CancellationTokenRegistration _abort;

    /// <param name="recordFile">The log file, to which all output is appended.</param>
    /// <param name="heard">Receives each JSON log entry, on another thread.</param>
    /// <param name="format">Formats an entry for the log file; null keeps the JSON.</param>
    public ChildProcess(
        string name, ProcessStartInfo start, string recordFile, Action<ChildProcess, JsonElement> heard,
        Func<JsonElement, string>? format = null)
    {
        (Name, _heard, _format) = (name, heard, format);
        _record = new StreamWriter(recordFile, append: true) { AutoFlush = true };
        _process = Process.Start(start)!;
        _process.ErrorDataReceived += (_, line) => Record(line.Data);
        _process.OutputDataReceived += (_, line) => Hear(line.Data);
        _process.BeginErrorReadLine();
        _process.BeginOutputReadLine();
    }

    public string Name { get; }

    public bool IsRunning => !_process.HasExited;

    /// <summary>Describes an unexpected exit, with the last lines of the process's output.</summary>
    public string DescribeExit(string recordFile)
    {
        // Wait until the remaining output has been read from the pipes.
        _process.WaitForExit();
        lock (_record)
        {
            string said = _lastLines.Count == 0 ? " It printed nothing." : " Last lines of "
                + $"output:\n{string.Join('\n', _lastLines.Select(line => $"  {line}"))}";
            return $"{Name} exited with code {_process.ExitCode}; its full log is {recordFile}.{said}";
        }
    }

    /// <summary>Sends SIGKILL, so the process cannot shut down cleanly.</summary>
    public void Kill()
    {
        try
        {
            _process.Kill();
        }
        catch (InvalidOperationException)
        {
            // The process has already exited.
            Record("(the process had already exited)");
        }
    }

    public void KillOn(CancellationToken abort) => _abort = abort.Register(Kill);

    public void AskToStop() => _process.StandardInput.Close();

    public void End(TimeSpan patience)
    {
        if (!_process.WaitForExit(patience))
        {
            Kill();
            _process.WaitForExit();
        }
    }

    public void Dispose()
    {
        _abort.Dispose();
        if (IsRunning)
        {
            Kill();
        }

        _process.WaitForExit();
        _process.Dispose();
        lock (_record)
        {
            _record.Dispose();
        }
    }

    private void Hear(string? line)
    {
        if (line is not ['{', ..])
        {
            Record(line);
            return;
        }

        try
        {
            using JsonDocument parsed = JsonDocument.Parse(line);
            Record(_format?.Invoke(parsed.RootElement) ?? line);
            _heard(this, parsed.RootElement);
        }
        catch (JsonException)
        {
            // A killed process may leave an incomplete line. Write it to the log file anyway.
            Record(line);
            Record($"(the line above from {Name} is incomplete)");
        }
    }

    private void Record(string? line)
    {
        lock (_record)
        {
            if (line is not null && _record.BaseStream is not null)
            {
                _record.WriteLine(line);
                _lastLines.Enqueue(line);
                if (_lastLines.Count > LastLinesMax)
                {
                    _lastLines.Dequeue();
                }
            }
        }
    }
}
