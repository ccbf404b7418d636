namespace FedActors.Seed.Page;

/// <summary>The queued and ended runs that exist only in the store, as the dashboard shows them. Thread-safe.</summary>
internal sealed class InactiveRuns(RunCatalog catalog)
{
    private const int RunsMax = 50;

    // The runs that viewers have selected. Reading a run's settings is slow, so it is repeated only if the record changes.
    private readonly ConcurrentDictionary<string, RunProgress> _loaded = new(StringComparer.Ordinal);
    private volatile RunEntry[] _listed = [];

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
        SqlRunRecords records = catalog.Store.Records;
        RunEntry[] entries = status.Standing != "leading"
            ? [] : [.. records.List(new RunFilter { State = "active" }).Take(RunsMax)
            .UnionBy(records.List(new RunFilter { Limit = RunsMax }), entry => entry.Run.RunId)];
        string[] active = [.. (status.Runs ?? []).Select(run => run.RunId)];
        _listed = [.. entries.ExceptBy(active, entry => entry.Run.RunId)];
        PageRun[] runs = [.. _listed.Select(RowOf)];
        foreach (string gone in _loaded.Keys.Except(runs.Select(run => run.RunId)))
        {
            _loaded.TryRemove(gone, out _);
        }

        int omitted = entries.Length < RunsMax ? 0 : Math.Max(0, records.Count() - runs.Length - active.Length);
        return new Snapshot(runs, omitted, entries.ToDictionary(entry => entry.Run.RunId, entry => entry.Run.CreatedAt));
    }

    public static RunStatus StatusOf(RunProgress run) =>
        run.Record?.State is LifecycleState.Queued ? run.Status()! with { Phase = "queued", Next = null } : run.Status()!;

    private static PageRun RowOf(RunEntry entry)
    {
        RunRecord record = entry.Record ?? new RunRecord(entry.Run.RunId, RunKind.Training);
        using JsonDocument settings = JsonDocument.Parse(record.Kind == RunKind.Training ? entry.Run.Settings : "{}");
        int rounds = settings.RootElement.TryGetProperty("run", out JsonElement run)
            && run.TryGetProperty("rounds", out JsonElement value)
            ? value.GetInt32() : 0;
        string state = RunFilter.WordFor(record.State);
        return new PageRun(
            record.Name, RunFilter.WordFor(entry.Run.Wish), record.End is null ? state : "ended", entry.Committed, rounds,
            record.End is { IsResumable: true }, record.IsConcurrent)
        {
            Outcome = record.End is null ? null : state,
        };
    }

    private RunProgress Load(RunEntry entry) =>
        _loaded.GetValueOrDefault(entry.Run.RunId) is { Record: { } known } run && entry.Record is { } now
        && (known.Since, known.IsDeleted) == (now.Since, now.IsDeleted) && (now.End is not null || known.State == now.State)
            ? run : _loaded[entry.Run.RunId] = catalog.Load(entry.Run.RunId)!;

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
                .OrderBy(run => run.Phase switch { "ended" => 2, "queued" => 1, _ => 0 })
                .ThenByDescending(run => run.Phase == "ended" ? run.CreatedAt ?? DateTimeOffset.MaxValue : default),
        ];
    }
}
