namespace FedActors.Daemon.Logging;

/// <summary>A logger that passes each entry to a delegate, which can filter, change or store it.</summary>
/// <param name="isEnabled">Selects the enabled levels; null enables all.</param>
internal sealed class ForwardingLog(Action<LogEntry> forward, Func<LogLevel, bool>? isEnabled = null) : ILogger
{
    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel != LogLevel.None && (isEnabled?.Invoke(logLevel) ?? true);

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (IsEnabled(logLevel))
        {
            forward(LogEntry.Of(logLevel, eventId, state, exception, formatter));
        }
    }
}
