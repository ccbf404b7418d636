namespace FedActors.Seed.State;

/// <summary>The last lines of the seed's log but those of rounds, which the page draws. Safe for many threads.</summary>
internal sealed class RecentNews(TimeProvider time)
{
    private const int LinesMax = 40;

    // Who was asked is a secret of some runs, and these lines name sites that were.
    private static readonly string[] Elsewhere = ["round", "slot-ended"];

    private readonly Queue<PageNews> _lines = [];

    /// <summary>Takes an entry of the log.</summary>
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

            _lines.Enqueue(new PageNews(time.GetUtcNow(), entry.Text, entry.Level > LogLevel.Information));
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
