namespace FedActors.Daemon.Logging;

/// <summary>
/// Says what an operator should hear of a kit: when the process starts, and again each day, because a process runs longer than the time
/// between the first warning of a certificate and its end.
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
            // A timer's exception would end the process, and the next day's look may succeed.
            _log.Event(LogLevel.Warning, "kit", $"the kit could not be looked at ({error.GetType().Name}: {error.Message}); tomorrow it is tried again");
        }
    }
}
