namespace FedActors.Cli.Processes;

/// <summary>The log of a seed node or node that runs in a child process. Thread-safe.</summary>
/// <param name="file">The log file, to which all output is appended.</param>
/// <param name="heard">Receives each JSON log entry.</param>
/// <param name="format">Formats an entry for the log file; null keeps the JSON.</param>
internal sealed class ChildLog(string name, string file, Action<JsonElement> heard, Func<JsonElement, string>? format = null)
    : IDisposable
{
    private const int LastLinesMax = 8;

    private readonly Queue<string> _lastLines = new();
    private readonly StreamWriter _record = new(file, append: true) { AutoFlush = true };

    public string Name => name;

    /// <summary>Describes an unexpected exit, with the last lines of output.</summary>
    public string DescribeExit(string subject, string code)
    {
        lock (_record)
        {
            string said = _lastLines.Count == 0 ? " It printed nothing." : " Last lines of "
                + $"output:\n{string.Join('\n', _lastLines.Select(line => $"  {line}"))}";
            return $"{subject} exited with code {code}; its full log is {file}.{said}";
        }
    }

    /// <summary>Records a line of standard output, and passes it on if it is a log entry.</summary>
    public void Hear(string line)
    {
        if (line is not ['{', ..])
        {
            Record(line);
            return;
        }

        try
        {
            using JsonDocument parsed = JsonDocument.Parse(line);
            Record(format?.Invoke(parsed.RootElement) ?? line);
            heard(parsed.RootElement);
        }
        catch (JsonException)
        {
            // A killed process may leave an incomplete line. Write it to the log file anyway.
            Record(line);
            Record($"(the line above from {name} is incomplete)");
        }
    }

    public void Record(string line)
    {
        lock (_record)
        {
            if (_record.BaseStream is not null)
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

    public void Dispose()
    {
        lock (_record)
        {
            _record.Dispose();
        }
    }
}
