namespace FedActors.Daemon.Logging;

/// <summary>
/// Logs certificate warnings for a kit at startup and then daily, because a certificate may approach its expiry date while the
/// process is running.
/// </summary>
internal sealed class DailyCheck : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromDays(1);

    private readonly Func<DateTimeOffset, IReadOnlyList<string>> _look;
    private readonly ILogger _log;
    private readonly TimeProvider _time;
    private readonly ITimer _timer;

    public DailyCheck(Func<DateTimeOffset, IReadOnlyList<string>> look, ILogger log, TimeProvider time)
    {
        (_look, _log, _time) = (look, log, time);
        Say();
        _timer = time.CreateTimer(_ => SayAgain(), null, Interval, Interval);
    }

    public void Dispose() => _timer.Dispose();

    private void Say()
    {
        foreach (string warning in _look(_time.GetUtcNow()))
        {
            _log.Event(LogLevel.Warning, "kit", warning);
        }
    }

    private void SayAgain()
    {
        try
        {
            Say();
        }
        catch (Exception error)
        {
            // Catch everything: an exception in a timer callback would end the process, and the next check may succeed.
            _log.Event(LogLevel.Warning, "kit", $"the kit could not be checked ({error.GetType().Name}: {error.Message}); the "
                + "next check is tomorrow");
        }
    }
}
