namespace FedActors.Seed.Hosting;

/// <summary>Writes the web server's entries to the seed's log as the event <c>network</c>. Those below a warning are for debugging.</summary>
internal sealed class NetworkLog(ILogger log) : ILoggerFactory
{
    private readonly ForwardingLog _entries = new(
        entry => log.Event(LevelOf(entry.Level), "network", entry.Text, ("id", entry.Name)), level => log.IsEnabled(LevelOf(level)));

    public ILogger CreateLogger(string categoryName) => _entries;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException("The seed has one log.");

    public void Dispose()
    {
        // The host owns the log.
    }

    private static LogLevel LevelOf(LogLevel level) => level >= LogLevel.Error ? LogLevel.Error : level == LogLevel.Warning ? level : LogLevel.Debug;
}
