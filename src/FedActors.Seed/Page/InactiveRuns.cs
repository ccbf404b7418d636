namespace FedActors.Seed.Page;

/// <summary>The queued and ended runs that exist only in the store, as the dashboard shows them. Thread-safe.</summary>
internal sealed class InactiveRuns(RunCatalog catalog, TimeProvider time)
{
    private const int RunsMax = 50;

    private static readonly TimeSpan IdleReuse = TimeSpan.FromSeconds(10);

    // The runs that viewers have selected. Reading a run's settings is slow, so it is repeated only if the record changes.
    private readonly ConcurrentDictionary<string, RunProgress> _loaded = new(StringComparer.Ordinal);
    private readonly ConditionalWeakTable<RunEntry, PageRun> _rows = [];
    private volatile RunEntry[] _listed = [];
    private volatile Listing? _last;

    public RunProgress? Find(string run)
    {
        try
        {
            return Array.Find(_listed, entry => entry.Run.RunId == run) is { } entry ? Load(entry) : null;
        }
        catch (IOException)
        {
            // The dashboard shows the current run instead, with an alarm about the store.
            return null;
        }
    }

    public Snapshot Refresh(SeedStatus status)
    {
        (RunEntry[] entries, int count, _) = status.Standing == "leading" ? _last = List() : new Listing([], 0, 0);
        string[] active = [.. (status.Runs ?? []).Select(run => run.RunId)];
        _listed = [.. entries.ExceptBy(active, entry => entry.Run.RunId)];
        PageRun[] runs = [.. _listed.Select(entry => _rows.GetValue(entry, RowOf))];
        foreach (string gone in _loaded.Keys.Except(runs.Select(run => run.RunId)))
        {
            _loaded.TryRemove(gone, out _);
        }

        int omitted = Math.Max(0, count - runs.Length - active.Length);
        return new Snapshot(runs, omitted, entries.ToDictionary(entry => entry.Run.RunId, entry => entry.Run.CreatedAt));
    }

    public static RunStatus StatusOf(RunProgress run) =>
        run.Record?.State is LifecycleState.Queued ? run.Status()! with { Phase = RunPhase.Queued, Next = null } : run.Status()!;

    /// <summary>Reads the active and the newest runs. A full list is reused for a while if no run is active or new.</summary>
    private Listing List()
    {
        SqlRunRecords records = catalog.Store.Records;
        IReadOnlyList<RunEntry> active = records.List(new RunFilter { State = "active" });
        if (active is [] && _last is { Count: > 0 } last && time.GetElapsedTime(last.ReadAt) < IdleReuse
            && last.Entries.All(entry => entry.Record?.End is not null)
            && records.List(new RunFilter { Limit = 1 }).All(newest => last.Entries.Any(entry => entry.Run.RunId == newest.Run.RunId)))
        {
            return last;
        }

        RunEntry[] entries =
            [.. active.Take(RunsMax).UnionBy(records.List(new RunFilter { Limit = RunsMax }), entry => entry.Run.RunId)];
        return new Listing(entries, entries.Length < RunsMax ? 0 : records.Count(), time.GetTimestamp());
    }

    private static PageRun RowOf(RunEntry entry)
    {
        RunRecord record = entry.Record ?? new RunRecord(entry.Run.RunId, RunKind.Training);
        using JsonDocument settings = JsonDocument.Parse(record.Kind == RunKind.Training ? entry.Run.Settings : "{}");
        int rounds = settings.RootElement.TryGetProperty("run", out JsonElement run)
            && run.TryGetProperty("rounds", out JsonElement value)
            ? value.GetInt32() : 0;
        RunPhase phase = record.State switch
        {
            LifecycleState.Queued => RunPhase.Queued,
            LifecycleState.Waiting => RunPhase.Waiting,
            LifecycleState.Paused => RunPhase.Paused,
            LifecycleState.Ended => RunPhase.Ended,
            _ => RunPhase.Collecting,
        };
        return new PageRun(
            record.Name, entry.Run.Wish, phase, entry.Committed, rounds, record.End is { IsResumable: true }, record.IsConcurrent)
        {
            Outcome = record.End?.Outcome,
            Partial = RunLife.NamePartialCause(record, entry.Committed),
        };
    }

    private RunProgress Load(RunEntry entry) =>
        _loaded.GetValueOrDefault(entry.Run.RunId) is { Record: { } known } run && entry.Record is { } now
        && (known.Since, known.IsDeleted) == (now.Since, now.IsDeleted) && (now.End is not null || known.State == now.State)
            ? run : _loaded[entry.Run.RunId] = catalog.Load(entry.Run.RunId)!;

    private sealed record Listing(RunEntry[] Entries, int Count, long ReadAt);

    /// <param name="Omitted">The number of inactive runs that are not in <paramref name="Runs"/>.</param>
    /// <param name="CreatedAt">The time at which each listed run was stored.</param>
    public sealed record Snapshot(
        IReadOnlyList<PageRun> Runs, int Omitted, IReadOnlyDictionary<string, DateTimeOffset> CreatedAt)
    {
        public static Snapshot Empty { get; } = new([], 0, new Dictionary<string, DateTimeOffset>());

        /// <summary>Returns the list of runs for an operator: active runs first, then queued runs, then ended runs.</summary>
        public IReadOnlyList<PageRun> ListWith(IReadOnlyList<PageRun> active) =>
        [
            .. active.UnionBy(Runs, run => run.RunId)
                .Select(run => CreatedAt.TryGetValue(run.RunId, out DateTimeOffset at) ? run with { CreatedAt = at } : run)
                .OrderBy(run => run.Phase switch { RunPhase.Ended => 2, RunPhase.Queued => 1, _ => 0 })
                .ThenByDescending(run => run.Phase == RunPhase.Ended ? run.CreatedAt ?? DateTimeOffset.MaxValue : default),
        ];
    }
}
