using System.Text.RegularExpressions;

namespace FedActors.Cli.Processes;

/// <summary>Reads the processes' JSON log entries, and prints the seed node's progress and all warnings. Thread-safe.</summary>
internal sealed partial class UpProgress(TextWriter output, TimeProvider time, CancellationToken stop)
{
    private static readonly TimeSpan RoundInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, long> _roundShownAt = [];
    private bool _isClosed;

    /// <summary>The reason why the seed node has given up leadership after a failure, or null if it has not.</summary>
    public string? Resignation { get; private set; }

    /// <summary>
    /// Whether the run file has changed since its run ended, so that the stored result is not that of the file.
    /// </summary>
    public bool IsRunFileChanged { get; private set; }

    /// <summary>False if the processes' settings were generated, so that warnings about them are of no use.</summary>
    public bool ShowsSettings { get; init; } = true;

    /// <summary>Called when the seed node logs the end of a run.</summary>
    public Action? RunEnded { get; init; }

    /// <inheritdoc cref="HostLog.IsTerminal"/>
    public bool IsTerminal { get; init; } = !Console.IsOutputRedirected;

    /// <summary>Formats an entry for a log file.</summary>
    public static string LogLine(JsonElement entry) =>
        (entry.TryGetProperty("time", out JsonElement at) && at.TryGetDateTimeOffset(out DateTimeOffset when)
            ? $"{when.ToLocalTime():yyyy-MM-dd HH:mm:ss} " : "") + Message(entry);

    public void Show(string process, JsonElement entry)
    {
        bool isOfSeed = process == LocalFederation.SeedName;
        lock (_gate)
        {
            IsRunFileChanged |= isOfSeed && Field(entry, "event") == "run-file";
            if (isOfSeed && Field(entry, "event") == "waits")
            {
                Resignation ??= Field(entry, "reason");
            }

            // Ctrl-C can also reach the child processes, which then log that their connections were lost.
            if (!_isClosed && !stop.IsCancellationRequested && IsShown(entry, isOfSeed))
            {
                string text = SkippedRounds().Replace(Message(entry), "");
                string line = $"{time.GetLocalNow():HH:mm:ss} {(isOfSeed ? "" : $"{process}: ")}{text}";
                output.WriteLine(Screen.Printable(IsTerminal && Field(entry, "event") == "round" ? RoundLine.Fit(line) : line));
            }

            if (!_isClosed && isOfSeed && Field(entry, "event") == "run-ended")
            {
                RunEnded?.Invoke();
            }
        }
    }

    /// <summary>Ignores further entries, so that the processes' shutdown messages are not shown.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _isClosed = true;
        }
    }

    private static string Message(JsonElement entry) =>
        (IsWarning(entry) ? $"{Field(entry, "level")}: " : "") + Field(entry, "text");

    private static bool IsWarning(JsonElement entry) => Field(entry, "level") is "warning" or "error";

    private static string Field(JsonElement entry, string name) =>
        entry.TryGetProperty(name, out JsonElement value) ? $"{value}" : "";

    // Matches the number of skipped rounds in a seed node's log line. That number would be wrong here, because this class skips
    // additional lines.
    [GeneratedRegex(@"  \(\d+ rounds? before it not shown\)$")]
    private static partial Regex SkippedRounds();

    private bool IsShown(JsonElement entry, bool isOfSeed) => Field(entry, "event") switch
    {
        // A node that starts before the seed node retries the connection automatically.
        "not-connected" => false,
        "setting" or "quorum" when !ShowsSettings => false,

        // UpMonitor reports these events. It reports a waiting run only if the wait persists.
        "waiting" or "waits" or "stepped-down" when isOfSeed => false,

        // The run's result lists these warnings.
        "weak-model" when isOfSeed => false,

        // The operator's own commands already report the requests that the seed node refuses.
        "network" when Field(entry, "text").Contains($" {LocalFederation.OperatorName} ", StringComparison.Ordinal) => false,
        "round" when isOfSeed => IsRoundDue(Field(entry, "run")),
        "joined" or "left" or "silent" or "heard" or "cohort" or "straggler" or "recovered" when isOfSeed => true,
        "node-arrived" or "node-departed" or "node-returned" or "nodes-changed" when isOfSeed => true,
        "columns" or "resumed" or "next-run" or "validation" or "cost" when isOfSeed => true,
        _ => IsWarning(entry),
    };

    private bool IsRoundDue(string run)
    {
        if (_roundShownAt.TryGetValue(run, out long last) && time.GetElapsedTime(last) < RoundInterval)
        {
            return false;
        }

        _roundShownAt[run] = time.GetTimestamp();
        return true;
    }
}
