namespace FedActors.Core.Pacing;

/// <summary>Finds the sites that deliver, but only because the others wait for them or their work is shortened.</summary>
internal sealed class SlowTasks(IncidentBook incidents)
{
    // A task is slow if it takes this many times as long as the usual one, and ends a series of slow tasks below the second.
    private const double SlowFactor = 3, UsualFactor = 1.5;

    // A shorter series can be chance.
    private const int TasksMin = 2;
    private const double LagSecondsMin = 2;

    private readonly List<(ClientId Site, double Seconds, long Rows)> _tasks = [];
    private readonly Dictionary<ClientId, (int FirstRound, int Tasks, double LagSeconds)> _series = [];

    /// <param name="seconds">The time that the site's full task would have taken.</param>
    public void Add(ClientId site, double seconds, long rows) => _tasks.Add((site, seconds, Math.Max(1, rows)));

    /// <summary>Continues a series that an earlier leader has reported up to its last round.</summary>
    public void Resume(ClientId site, int lastRound)
    {
        if (incidents.List(site) is [.., { Cause: IncidentCause.Slow } slow] && slow.LastRound >= lastRound - 1)
        {
            _series[site] = (slow.FirstRound, TasksMin, LagSecondsMin);
        }
    }

    /// <summary>Compares the tasks that have ended since the last call.</summary>
    public void Compare(int round)
    {
        if (_tasks.Count > 1)
        {
            int middle = (_tasks.Count - 1) / 2;
            double seconds = _tasks.Select(task => task.Seconds).Order().ElementAt(middle);
            double rows = _tasks.Select(task => task.Rows).Order().ElementAt(middle);

            // A site with more rows is not slow for needing more time.
            _tasks.ForEach(task => Follow(task.Site, round, task.Seconds, seconds * Math.Max(1, task.Rows / rows)));
        }

        _tasks.Clear();
    }

    private void Follow(ClientId site, int round, double seconds, double usualSeconds)
    {
        if (seconds < UsualFactor * usualSeconds)
        {
            _series.Remove(site);
            return;
        }

        if (seconds <= SlowFactor * usualSeconds || incidents.ExplainOverdue(site, round) != IncidentKind.Straggler)
        {
            return;
        }

        (int first, int tasks, double lag) = _series.GetValueOrDefault(site, (round, 0, 0));
        (tasks, lag) = (tasks + 1, lag + seconds - usualSeconds);
        _series[site] = (first, tasks, lag);
        if (tasks >= TasksMin && lag >= LagSecondsMin)
        {
            incidents.Note(site, IncidentCause.Slow, first);
        }
    }
}
