namespace FedActors.Seed.State;

/// <summary>
/// Each site's recent task durations and model evaluations, kept while this seed node is the leader. Thread-safe.
/// </summary>
internal sealed class SiteHistory
{
    private const int TasksMax = 10;

    private readonly Lock _gate = new();
    private readonly TaskClock _tasks = new();
    private readonly Dictionary<ClientId, Site> _sites = [];
    private readonly PooledScores _pool = new();
    private readonly RoundWaits _waits = new();
    private readonly SortedSet<string> _measures = new(StringComparer.Ordinal);
    private Judgements _together = new();
    private string? _run;
    private long _heard;

    /// <summary>The sequence number of the latest entry.</summary>
    public long Heard
    {
        get
        {
            lock (_gate)
            {
                return _heard;
            }
        }
    }

    /// <summary>
    /// Whether any site of the current run has merged the histogram bins of its scores, which makes the metrics approximate.
    /// </summary>
    public bool HasMergedScores { get; private set; }

    /// <summary>Switches to the given run, clearing the history if it is a different one.</summary>
    public void Begin(string run)
    {
        lock (_gate)
        {
            if (_run != run)
            {
                _run = run;
                _tasks.Clear();
                _sites.Clear();
                _pool.Clear();
                _waits.Clear();
                _measures.Clear();
                _together = new Judgements();
                HasMergedScores = false;
            }
        }
    }

    /// <summary>Records a run event. Call this method only if the run's participating sites may be shown.</summary>
    public void Hear(string run, Instant now, RunEvent happened)
    {
        lock (_gate)
        {
            Begin(run);
            if (happened is RunEvent.RoundCommitted committed)
            {
                _waits.Commit(committed.Record.Round.Value);
            }

            if (happened is RunEvent.UpdateLate late)
            {
                SiteOf(late.Client).Arrive(late.Key.Round.Value, now, ++_heard);
            }

            if (_tasks.Hear(now, happened) is not { } took || happened is not RunEvent.SlotEnded ended)
            {
                return;
            }

            _waits.Add(ended.Key.Round.Value, ended.Client, took.TotalSeconds, ended.Outcome);
            Site site = SiteOf(ended.Client);
            site.LastEndedAt = now;
            site.Add(new SiteTask(ended.Key.Round.Value, took.TotalSeconds, ended.Outcome, ++_heard));
            if (ended is { Score: { } score, Key.Round.Value: > 1 and var round })
            {
                site.Judged.Add(round - 1, [(score.By.Name(), score.Value)], _heard);
                _measures.UnionWith(site.Judged.Measures);
            }
        }
    }

    /// <summary>Records a site's evaluation. Evaluations of earlier runs are ignored.</summary>
    public void Hear(string run, ClientId client, CentreReport report)
    {
        lock (_gate)
        {
            if (run != _run)
            {
                return;
            }

            (string, double?)[] whole = [("accuracy", report.Accuracy ?? report.PersonalAccuracy), ("loss", report.Loss ?? report.PersonalLoss)];
            Site site = SiteOf(client);
            site.TestRows = report.Rows;

            // Bound the number of metric names, so that a site that keeps sending new ones cannot exhaust memory.
            IEnumerable<(string, double?)> named = report.Metrics.Tested()
                .Where(metric => _measures.Count < MetricDigits.SlotsMax || _measures.Contains(metric.Name)).Select(metric => (metric.Name, (double?)metric.Value));
            site.Judged.Add(report.Round, [.. Said(ReportedScores.Of(report)), .. named, .. whole], ++_heard);
            _measures.UnionWith(site.Judged.Measures);
            HasMergedScores |= report.Scores is { Detail: not ScoreDetail.Exact };
            _together.Add(Math.Max(report.Round, _together.LastRound), Said(_pool.Add(client, report)), _heard);
        }
    }

    /// <summary>
    /// Returns a site's tasks and its values of one metric, for sequence numbers greater than <paramref name="after"/> and at
    /// most <paramref name="last"/>.
    /// </summary>
    public (IReadOnlyList<SiteTask> Tasks, IReadOnlyList<double[]> Judged) Of(string run, ClientId client, string measure, long after, long last)
    {
        lock (_gate)
        {
            return run == _run && _sites.TryGetValue(client, out Site? site)
                ? ([.. site.Tasks.Where(task => task.Order > after && task.Order <= last)], site.Judged.Of(measure, after, last))
                : ([], []);
        }
    }

    /// <summary>Returns a site's latest tasks.</summary>
    public IReadOnlyList<SiteTask> ListTasks(string run, ClientId client) =>
        _gate.Read(() => run == _run ? _sites.GetValueOrDefault(client)?.Tasks.ToArray() ?? [] : []);

    public long? TestRowsOf(string run, ClientId client) =>
        _gate.Read(() => run == _run ? _sites.GetValueOrDefault(client)?.TestRows : null);

    /// <summary>Returns the site that is slowing down the rounds, or null.</summary>
    public PageDelay? Delay(string run)
    {
        lock (_gate)
        {
            return run == _run ? _waits.Longest() : null;
        }
    }

    /// <summary>Returns one metric pooled over all sites, for the same range of sequence numbers as <see cref="Of"/>.</summary>
    public IReadOnlyList<double[]> Together(string run, string measure, long after, long last)
    {
        lock (_gate)
        {
            return run == _run ? _together.Of(measure, after, last) : [];
        }
    }

    /// <summary>Returns the number of sites that <see cref="Together"/> covers.</summary>
    public int Pooled(string run) => _gate.Read(() => run == _run ? _pool.Sites : 0);

    /// <summary>Returns the metrics that sites have reported.</summary>
    /// <param name="only">A single site, or null for all.</param>
    public IReadOnlyList<string> Measures(string run, ClientId? only = null)
    {
        lock (_gate)
        {
            return run != _run ? [] : only is not { } client ? [.. _measures] : _sites.TryGetValue(client, out Site? site) ? [.. site.Judged.Measures] : [];
        }
    }

    private static IEnumerable<(string By, double? Value)> Said(ModelMetrics? metrics) =>
        metrics is null ? [] : Enum.GetValues<ModelMeasure>().Select(measure => (measure.Name(), measure.In(metrics)));

    private Site SiteOf(ClientId client) => _sites.TryGetValue(client, out Site? site) ? site : _sites[client] = new Site();

    private sealed class Site
    {
        public List<SiteTask> Tasks { get; } = [];

        public Judgements Judged { get; } = new();

        public long? TestRows { get; set; }

        public Instant LastEndedAt { get; set; }

        /// <summary>Extends a late task, which was timed only until its round closed.</summary>
        public void Arrive(int round, Instant now, long order)
        {
            if (Tasks is [.., { Outcome: SlotOutcome.Straggler } task] && task.Round == round)
            {
                Tasks[^1] = task with { Seconds = task.Seconds + (now - LastEndedAt).TotalSeconds, Order = order };
                LastEndedAt = now;
            }
        }

        public void Add(SiteTask task)
        {
            if (Tasks.Count == TasksMax)
            {
                Tasks.RemoveAt(0);
            }

            Tasks.Add(task);
        }
    }
}
