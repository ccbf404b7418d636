namespace FedActors.Seed.Hosting;

/// <summary>
/// Forwards the web server's log entries to the seed node's log as the event <c>network</c>. Entries below warning level become
/// debug entries.
/// </summary>
internal sealed class NetworkLog(ILogger log) : ILoggerFactory
{
    private readonly ForwardingLog _entries = new(
        entry => log.Event(LevelOf(entry.Level), "network", entry.Text, ("id", entry.Name)), level => log.IsEnabled(LevelOf(level)));

    public ILogger CreateLogger(string categoryName) => _entries;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException("A seed node does not support "
        + "additional log providers.");

    public void Dispose()
    {
        // The log is not disposed, because the host owns it.
    }

    private static LogLevel LevelOf(LogLevel level) => level >= LogLevel.Error ? LogLevel.Error : level == LogLevel.Warning ? level : LogLevel.Debug;
}
