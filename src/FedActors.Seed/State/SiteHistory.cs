namespace FedActors.Seed.State;

/// <summary>How long each site has taken lately, and how good it found the models. Kept while this seed leads; safe for many threads.</summary>
internal sealed class SiteHistory
{
    private const int TasksMax = 40;

    private readonly Lock _gate = new();
    private readonly TaskClock _tasks = new();
    private readonly Dictionary<ClientId, Site> _sites = [];
    private readonly PooledScores _pool = new();
    private readonly RoundWaits _waits = new();
    private readonly SortedSet<string> _measures = new(StringComparer.Ordinal);
    private Judgements _together = new();
    private string? _run;
    private long _heard;

    /// <summary>How much was heard of sites so far.</summary>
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

    /// <summary>Whether a site of the present run has merged bins of its scores.</summary>
    public bool HasMergedScores { get; private set; }

    /// <summary>What is heard from now on is of this run.</summary>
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

    /// <summary>Something happened in a run whose rounds may be told site by site.</summary>
    public void Hear(string run, Instant now, RunEvent happened)
    {
        lock (_gate)
        {
            Begin(run);
            if (happened is RunEvent.RoundCommitted committed)
            {
                _waits.Commit(committed.Record.Round.Value);
            }

            if (_tasks.Hear(now, happened) is not { } took || happened is not RunEvent.SlotEnded ended)
            {
                return;
            }

            _waits.Add(ended.Key.Round.Value, ended.Client, took.TotalSeconds, ended.Outcome);
            Site site = SiteOf(ended.Client);
            site.Add(new SiteTask(ended.Key.Round.Value, took.TotalSeconds, ended.Outcome, ++_heard));
            if (ended is { Score: { } score, Key.Round.Value: > 1 and var round })
            {
                site.Judged.Add(round - 1, [(score.By.Name(), score.Value)], _heard);
                _measures.UnionWith(site.Judged.Measures);
            }
        }
    }

    /// <summary>A site has judged a model; what it says of an earlier run is not shown any more.</summary>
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

            // A site that keeps changing its names must not make the seed's memory grow.
            IEnumerable<(string, double?)> named = report.Metrics.Tested()
                .Where(metric => _measures.Count < MetricDigits.SlotsMax || _measures.Contains(metric.Name)).Select(metric => (metric.Name, (double?)metric.Value));
            site.Judged.Add(report.Round, [.. Said(ReportedScores.Of(report)), .. named, .. whole], ++_heard);
            _measures.UnionWith(site.Judged.Measures);
            HasMergedScores |= report.Scores is { Detail: not ScoreDetail.Exact };
            _together.Add(Math.Max(report.Round, _together.LastRound), Said(_pool.Add(client, report)), _heard);
        }
    }

    /// <summary>What was heard of a site beyond the first so much, up to the last; of its models by one measure.</summary>
    public (IReadOnlyList<SiteTask> Tasks, IReadOnlyList<double[]> Judged) Of(string run, ClientId client, string measure, long after, long last)
    {
        lock (_gate)
        {
            return run == _run && _sites.TryGetValue(client, out Site? site)
                ? ([.. site.Tasks.Where(task => task.Order > after && task.Order <= last)], site.Judged.Of(measure, after, last))
                : ([], []);
        }
    }

    /// <summary>Who holds the others up; null for nobody.</summary>
    public PageDelay? Delay(string run)
    {
        lock (_gate)
        {
            return run == _run ? _waits.Longest() : null;
        }
    }

    /// <summary>What all sites together found of the models by that measure, heard as above.</summary>
    public IReadOnlyList<double[]> Together(string run, string measure, long after, long last)
    {
        lock (_gate)
        {
            return run == _run ? _together.Of(measure, after, last) : [];
        }
    }

    /// <summary>How many sites are in <see cref="Together"/>.</summary>
    public int Pooled(string run) => _gate.Read(() => run == _run ? _pool.Sites : 0);

    /// <summary>By which measures sites judge the models.</summary>
    /// <param name="only">Of which site; null for all.</param>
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
