namespace FedActors.Daemon.Logging;

/// <summary>A logger that hands each entry to a delegate, which filters, changes or stores it.</summary>
/// <param name="isEnabled">Which levels are wanted; null for all.</param>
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
