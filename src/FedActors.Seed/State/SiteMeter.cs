namespace FedActors.Seed.State;

/// <summary>A run's measurements of its sites on the leader. Thread-safe.</summary>
internal sealed class SiteMeter(string run, FederationStore store, int dimension, bool selectsAll, TimeProvider time)
{
    // Bounds the delay of a takeover if a long run has no stored measurements.
    private const int RecalledMax = 1000;

    private static readonly TimeSpan SaveInterval = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new(), _saving = new();
    private readonly SiteTracker _tracker = Resume(run, store, dimension, selectsAll);
    private StragglerWatch? _stragglers;
    private long _savedAt = time.GetTimestamp();
    private volatile bool _isChanged;

    public FleetEstimate Fleet => _gate.Read(_tracker.Fleet.Copy);

    /// <summary>Called after the measurements were stored.</summary>
    public Action<FleetEstimate>? Saved { get; set; }

    public IReadOnlyList<Standstill>? Standstills => _gate.Read(() => _tracker.Fleet.Standstills);

    /// <inheritdoc cref="IncidentBook.ExplainOverdue"/>
    public IncidentKind ExplainOverdue(ClientId site, int round) => _gate.Read(() => _tracker.Incidents.ExplainOverdue(site, round));

    /// <returns>What the log must say about stragglers.</returns>
    public StragglerNews[] Hear(Instant now, RunEvent happened)
    {
        lock (_gate)
        {
            _stragglers ??= new StragglerWatch(_tracker.Fleet);
            _tracker.Hear(now, happened);
            _isChanged = true;
            return _stragglers.Follow(happened);
        }
    }

    /// <summary>Takes the times that a node has reported of its latest tasks.</summary>
    public void Hear(ClientId site, IReadOnlyList<TaskTimes> tasks, RunOptions options)
    {
        lock (_gate)
        {
            Slowness.Record(_tracker.Fleet, options, site.Value, tasks);
            _isChanged = true;
        }
    }

    /// <summary>Stores the measurements. A failover loses the times and failed attempts since the last call.</summary>
    public void Save(bool isFinal = false)
    {
        lock (_saving)
        {
            if (_isChanged && (isFinal || time.GetElapsedTime(_savedAt) > SaveInterval))
            {
                (_isChanged, _savedAt) = (false, time.GetTimestamp());
                FleetEstimate fleet = Fleet;
                store.Steering.Save(run, fleet);
                Saved?.Invoke(fleet);
            }
        }
    }

    private static SiteTracker Resume(string run, FederationStore store, int dimension, bool selectsAll)
    {
        var tracker = new SiteTracker((store.Steering.FleetOf(run) ?? new()) with { Dimension = dimension });
        int next = Math.Max(tracker.Fleet.LastRound, tracker.Fleet.Rounds) + 1;
        tracker.Recall(store.ReadEntries(run, next, RecalledMax).Select(entry => entry.Open(store.Name)), selectsAll);
        return tracker;
    }
}
