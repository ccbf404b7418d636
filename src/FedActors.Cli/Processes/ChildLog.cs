namespace FedActors.Cli.Processes;

/// <summary>The log of a seed node or node that runs in a child process. Thread-safe.</summary>
internal sealed class ChildLog : IDisposable
{
    private const int LastLinesMax = 8;

    private readonly Lock _gate = new();
    private readonly Queue<string> _lastLines = new();
    private readonly string _path;
    private readonly Action<JsonElement> _heard;
    private readonly Func<JsonElement, string>? _format;
    private readonly LogFile _file;
    private readonly LossyWriter _record;
    private bool _isClosed;

    /// <param name="path">The log file, to which all output is appended.</param>
    /// <param name="heard">Receives each JSON log entry.</param>
    /// <param name="format">Formats an entry for the log file; null keeps the JSON.</param>
    public ChildLog(string name, string path, Action<JsonElement> heard, Func<JsonElement, string>? format = null)
    {
        (Name, _path, _heard, _format, _file) = (name, path, heard, format, new LogFile(path));
        _record = new LossyWriter(_file.Append) { Failed = error => Terminal.Errors.Warn(DescribeFailure(path, error)) };

        // Create the file now, so that the user can follow it from its first line.
        _record.Write("");
    }

    public string Name { get; }

    public static string DescribeFailure(string log, Exception error) =>
        $"{log} cannot be written, so it loses lines until that is corrected. The federation continues. {error.Message}";

    /// <summary>Describes an unexpected exit, with the last lines of output.</summary>
    public string DescribeExit(string subject, string code)
    {
        lock (_gate)
        {
            string said = _lastLines.Count == 0 ? " It printed nothing." : " Last lines of "
                + $"output:\n{string.Join('\n', _lastLines.Select(line => $"  {line}"))}";
            return $"{subject} exited with code {code}; its full log is {_path}.{said}";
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
            Record(_format?.Invoke(parsed.RootElement) ?? line);
            _heard(parsed.RootElement);
        }
        catch (JsonException)
        {
            // A killed process may leave an incomplete line. Write it to the log file anyway.
            Record(line);
            Record($"(the line above from {Name} is incomplete)");
        }
    }

    public void Record(string line)
    {
        lock (_gate)
        {
            if (!_isClosed)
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
        lock (_gate)
        {
            _isClosed = true;
            _record.Dispose();
            _file.Dispose();
        }
    }
}
