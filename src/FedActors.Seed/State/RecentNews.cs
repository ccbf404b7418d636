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

    private readonly List<PageNews> _lines = [];

    public void Hear(LogEntry entry)
    {
        if (entry.Level < LogLevel.Information || Elsewhere.Contains(entry.Name))
        {
            return;
        }

        lock (_lines)
        {
            int earlier = _lines.Find(line => line.Text == entry.Text)?.Count ?? 0;
            _lines.RemoveAll(line => line.Text == entry.Text);
            if (_lines.Count == LinesMax)
            {
                _lines.RemoveAt(0);
            }

            _lines.Add(new PageNews(
                time.GetUtcNow(), entry.Text, entry.Level >= LogLevel.Warning, entry.Level >= LogLevel.Error, earlier + 1)
            {
                IsForOperators = entry.Name is "slow-cause" or "left-out",
            });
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
