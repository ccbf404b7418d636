namespace FedActors.Seed.State;

/// <summary>
/// The most recent log lines for the dashboard. Lines about rounds are excluded, because the dashboard charts the rounds.
/// Thread-safe.
/// </summary>
internal sealed class RecentNews(TimeProvider time)
{
    private const int LinesMax = 40;

    // The log events to exclude. These events name the selected sites, which some runs must keep secret.
    private static readonly string[] Elsewhere = ["round", "slot-ended"];

    private readonly Queue<PageNews> _lines = [];

    public void Hear(LogEntry entry)
    {
        if (entry.Level < LogLevel.Information || Elsewhere.Contains(entry.Name))
        {
            return;
        }

        lock (_lines)
        {
            if (_lines.Count == LinesMax)
            {
                _lines.Dequeue();
            }

            _lines.Enqueue(
                new PageNews(time.GetUtcNow(), entry.Text, entry.Level >= LogLevel.Warning, entry.Level >= LogLevel.Error));
        }
    }

    public IReadOnlyList<PageNews> Lines()
    {
        lock (_lines)
        {
            return [.. _lines];
        }
    }
}
