namespace FedActors.Daemon.Logging;

/// <summary>
/// Logging helpers for seed nodes and nodes. Each entry has a stable event name, a message and structured fields.
/// </summary>
internal static class LogEvents
{
    private const int TextMax = 2000;

    /// <param name="name">A stable kebab-case event name that programs can match.</param>
    /// <param name="text">The human-readable text. It is never interpreted as a message template.</param>
    /// <param name="fields">Machine-readable fields for the entry, with string, numeric or Boolean values.</param>
    public static void Event(this ILogger log, LogLevel level, string name, string text, params ReadOnlySpan<(string Name, object? Value)> fields)
    {
        if (!log.IsEnabled(level))
        {
            return;
        }

        var pairs = new KeyValuePair<string, object?>[fields.Length];
        for (int index = 0; index < pairs.Length; index++)
        {
            pairs[index] = new(fields[index].Name, fields[index].Value);
        }

        log.Event(new LogEntry(level, name, OneLine(text), pairs));
    }

    public static void Event(this ILogger log, LogEntry entry) =>
        log.Log(entry.Level, new EventId(0, entry.Name), entry.Fields, null, (_, _) => entry.Text);

    /// <summary>
    /// Returns a logger that adds the run's name to each entry, as a prefix of the text and in the field <c>run</c>.
    /// </summary>
    public static ILogger ForRun(this ILogger log, string run) => new ForwardingLog(
        entry => log.Event(entry with
        {
            Text = $"[{run}] {entry.Text}",
            Fields = entry.Fields.Any(field => field.Key == "run") ? entry.Fields : [.. entry.Fields, new("run", run)],
        }),
        log.IsEnabled);

    /// <summary>
    /// Reduces text to one line without control characters, because log text can include names and messages from other
    /// processes.
    /// </summary>
    public static string OneLine(string text) => ShownText.OneLine(text, TextMax, ' ');
}

/// <summary>One entry in the log of a seed node or node.</summary>
internal sealed record LogEntry(LogLevel Level, string Name, string Text, IReadOnlyList<KeyValuePair<string, object?>> Fields)
{
    /// <summary>Creates an entry from the arguments of <see cref="ILogger.Log"/>.</summary>
    public static LogEntry Of<TState>(LogLevel level, EventId id, TState state, Exception? error, Func<TState, Exception?, string> formatter)
    {
        string failure = error is null ? "" : $": {error.GetType().Name}: {error.Message}";
        return new(level, id.Name ?? $"{id.Id}", formatter(state, error) + failure, state as IReadOnlyList<KeyValuePair<string, object?>> ?? []);
    }
}
