namespace FedActors.Seed.Operations;

/// <summary>Keeps a seed node from repeating the log lines of the check for leaks. Thread-safe.</summary>
internal sealed class LeakWatch(ILogger log)
{
    private readonly Lock _gate = new();
    private readonly HashSet<(string Run, string Fix)> _logged = [];

    /// <summary>Logs a warning, unless an earlier warning for this run named the same columns.</summary>
    public void Log(string run, LeakWarning warning)
    {
        lock (_gate)
        {
            if (_logged.Add((run, warning.Fix)))
            {
                log.Event(LogLevel.Warning, "leak", $"run {run}: {warning}", ("run", run));
            }
        }
    }
}
