using System.Text.Encodings.Web;
using System.Text.Json.Nodes;
using System.Threading.Channels;

namespace FedActors.Daemon.Logging;

/// <summary>
/// The <see cref="ILogger"/> of a seed node or node process. Writes one line for each entry, as text or JSON. A dedicated
/// thread does the writing, so that a slow reader or a full disk never blocks an actor. If the queue overflows, lines are
/// dropped and their number is reported later.
/// </summary>
internal sealed class HostLog : ILogger, IDisposable
{
    private const int WaitingMax = 4096;

    // HTML escaping is unnecessary, because the lines go to files and pipes.
    private static readonly JsonSerializerOptions Readable = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
    private static readonly TimeSpan FlushMax = TimeSpan.FromSeconds(1);

    private readonly LogOptions _options = new() { Level = LogVerbosity.Debug };
    private readonly TextWriter _output = TextWriter.Null;
    private readonly TimeProvider _time = TimeProvider.System;
    private readonly Channel<string> _waiting = Channel.CreateBounded<string>(WaitingMax);
    private readonly Thread? _thread;
    private long _lost;

    /// <summary>Creates a log that only forwards entries, for a program that has its own logging.</summary>
    public HostLog(Action<LogEntry> other) => Copy = other;

    /// <param name="output">The destination, which is not disposed.</param>
    /// <param name="time">The clock for timestamps.</param>
    public HostLog(LogOptions options, TextWriter output, TimeProvider time)
    {
        (_options, _output, _time) = (options, output, time);
        _thread = new Thread(Write) { IsBackground = true, Name = "log" };
        _thread.Start();
    }

    /// <summary>An additional receiver of each entry, such as a telemetry collector or the dashboard.</summary>
    public Action<LogEntry>? Copy { get; set; }

    /// <summary>Whether the lines go to a terminal, for which those of rounds are shortened.</summary>
    public bool IsTerminal { get; init; }

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel != LogLevel.None && VerbosityOf(logLevel) <= _options.Level;

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (!IsEnabled(logLevel))
        {
            return;
        }

        LogEntry entry = LogEntry.Of(logLevel, eventId, state, exception, formatter);
        Copy?.Invoke(entry);
        if (_thread is not null && !_waiting.Writer.TryWrite(Line(entry)))
        {
            Interlocked.Increment(ref _lost);
        }
    }

    /// <summary>Flushes the queued lines, waiting at most one second.</summary>
    public void Dispose()
    {
        _waiting.Writer.TryComplete();
        _thread?.Join(FlushMax);
    }

    private void Write()
    {
        using var output = new LossyWriter(_output) { FormatNotice = FormatLoss };
        foreach (string line in _waiting.Reader.ReadAllAsync().ToBlockingEnumerable())
        {
            if (Interlocked.Exchange(ref _lost, 0) is > 0 and var lost)
            {
                string text = $"{lost} log lines were dropped because the program that reads the log output was too slow";
                output.WriteLine(FormatLoss(text, lost));
            }

            output.WriteLine(line);
        }
    }

    private string FormatLoss(string text, long count) =>
        Line(new LogEntry(LogLevel.Warning, "lines-lost", text, [new("count", count)]));

    private string Line(LogEntry entry)
    {
        (LogVerbosity level, string text) = (VerbosityOf(entry.Level), LogEvents.OneLine(entry.Text));
        if (_options.Format == LogFormat.Text)
        {
            string label = level switch { LogVerbosity.Error => "error: ", LogVerbosity.Warning => "warning: ", _ => "" };
            string whole = $"{_time.GetLocalNow():HH:mm:ss} {label}{text}";
            return IsTerminal && entry.Name == "round" ? RoundLine.Fit(whole) : whole;
        }

        var line = new JsonObject { ["time"] = _time.GetUtcNow(), ["level"] = level.ToString().ToLowerInvariant(), ["event"] = entry.Name, ["text"] = text };
        foreach ((string name, object? value) in entry.Fields)
        {
            line[name] = value switch
            {
                null or double.NaN => null,
                bool flag => flag,
                int number => number,
                long number => number,
                double number when double.IsFinite(number) => number,
                _ => LogEvents.OneLine($"{value}"),
            };
        }

        return line.ToJsonString(Readable);
    }

    private static LogVerbosity VerbosityOf(LogLevel level) => level switch
    {
        >= LogLevel.Error => LogVerbosity.Error,
        LogLevel.Warning => LogVerbosity.Warning,
        LogLevel.Information => LogVerbosity.Info,
        _ => LogVerbosity.Debug,
    };
}
