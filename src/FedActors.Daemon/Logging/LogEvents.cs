namespace FedActors.Daemon.Logging;

/// <summary>How seeds and nodes write to an <see cref="ILogger"/>: each entry has a stable event name, a sentence and fields.</summary>
internal static class LogEvents
{
    private const int TextMax = 2000;

    /// <param name="name">A stable word with hyphens, for programs.</param>
    /// <param name="text">A sentence or a row of figures, for people. It is never read as a message template.</param>
    /// <param name="fields">The same in parts, for programs: text, numbers or booleans.</param>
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

    /// <summary>A logger whose entries name the run, before the text and in the field <c>run</c>.</summary>
    public static ILogger ForRun(this ILogger log, string run) => new ForwardingLog(
        entry => log.Event(entry with
        {
            Text = $"[{run}] {entry.Text}",
            Fields = entry.Fields.Any(field => field.Key == "run") ? entry.Fields : [.. entry.Fields, new("run", run)],
        }),
        log.IsEnabled);

    /// <summary>One line that cannot control a terminal: names and reasons come from other processes.</summary>
    public static string OneLine(string text) => ShownText.OneLine(text, TextMax, ' ');
}

/// <summary>One entry of a seed's or node's log.</summary>
internal sealed record LogEntry(LogLevel Level, string Name, string Text, IReadOnlyList<KeyValuePair<string, object?>> Fields)
{
    /// <summary>The entry that the arguments of <see cref="ILogger.Log"/> describe.</summary>
    public static LogEntry Of<TState>(LogLevel level, EventId id, TState state, Exception? error, Func<TState, Exception?, string> formatter)
    {
        string failure = error is null ? "" : $": {error.GetType().Name}: {error.Message}";
        return new(level, id.Name ?? $"{id.Id}", formatter(state, error) + failure, state as IReadOnlyList<KeyValuePair<string, object?>> ?? []);
    }
}
