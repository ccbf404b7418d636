namespace FedActors.Seed.Page;

/// <summary>
/// The queued and finished runs that exist only in the store. Each is loaded into a <see cref="RunProgress"/> without sessions,
/// so that the dashboard can show it like an active run. Thread-safe.
/// </summary>
internal sealed class InactiveRuns(RunCatalog catalog, TimeProvider time)
{
    private const int RunsMax = 50;

    private static readonly RunExports NoExports = RunExports.Muted();

    private readonly WallClock _clock = new(time);
    private volatile Snapshot _last = Snapshot.Empty;

    public RunProgress? Find(string run) => _last.Runs.FirstOrDefault(each => each.RunId == run);

    /// <summary>
    /// Returns the inactive runs. They are reloaded from the store only after a run has been queued, has begun or has ended.
    /// </summary>
    public Snapshot Refresh(SeedStatus status, IReadOnlyList<string> queued)
    {
        if (status.Runs is not [_, ..] active)
        {
            return _last = Snapshot.Empty;
        }

        // The cache key also changes when a run commits its first round, because some runs are stored only when they begin.
        string key = string.Join('\n', [
            $"{status.Epoch}", .. active.Select(run => $"{run.RunId} {run.Phase == "ended"} {run.Committed > 0}"), .. queued]);
        return _last is var last && last.Key == key ? last : _last = Read(key, active, queued);
    }

    private Snapshot Read(string key, IReadOnlyList<RunStatus> active, IReadOnlyList<string> queued)
    {
        RegisteredRun[] all = [.. catalog.Store.Runs.All().Where(run => !RunCatalog.IsOfTotals(run.RunId))];
        IReadOnlyList<string> starting = catalog.Store.ConcurrentRuns.Active();
        ILookup<bool, RegisteredRun> byWaiting = all.ExceptBy(active.Select(run => run.RunId), run => run.RunId)
            .ToLookup(run => queued.Contains(run.RunId) || starting.Contains(run.RunId));
        RunProgress[] runs =
        [
            .. byWaiting[true].Select(run => Load(run, isWaiting: true))
                .Concat(byWaiting[false].Reverse().Select(run => Load(run, isWaiting: false))).OfType<RunProgress>().Take(RunsMax),
        ];
        return new Snapshot(
            key, runs, byWaiting.Sum(group => group.Count()) - runs.Length, all.ToDictionary(run => run.RunId, run => run.CreatedAt));
    }

    /// <returns>The run's progress, or null if this release cannot read the run's settings.</returns>
    private RunProgress? Load(RegisteredRun known, bool isWaiting)
    {
        if (StoredColumns.OptionsOf(known) is not { } options)
        {
            return null;
        }

        var run = new RunProgress(_clock.Now, options.Run, NoExports);
        run.Begin(options.Run, isStudy: options.Study is not null);
        run.Lead(default);
        run.Resume(default, catalog.Journal().Last(known.RunId), known.Wish);
        if (!isWaiting)
        {
            // Fall back to "stopped": the store does not record that a queued training run failed, or that the run in a seed
            // node's configuration file was replaced.
            run.End(catalog.Store.ConcurrentRuns.EndOf(known.RunId)
                ?? StoredEnds.Of(catalog.Store, known, options.Run, _clock.Now())
                ?? StoredEnds.AtLastRound(catalog.Store, known.RunId, RunEndReason.Stopped, "it did not complete its rounds"));
        }

        return run;
    }

    /// <summary>
    /// Returns the status of an inactive run. Advice is omitted, because the suggested commands would act on the current run.
    /// </summary>
    public static RunStatus StatusOf(RunProgress run) =>
        run.Status()! with { Phase = run.HasEnded ? "ended" : "queued", Next = null };

    /// <param name="Key">Changes whenever the set of inactive runs may have changed.</param>
    /// <param name="Runs">The queued runs in order, then the finished runs, newest first.</param>
    /// <param name="Omitted">The number of inactive runs that are not in <paramref name="Runs"/>.</param>
    /// <param name="CreatedAt">The time at which each run was stored, including the active ones.</param>
    public sealed record Snapshot(
        string Key, IReadOnlyList<RunProgress> Runs, int Omitted, IReadOnlyDictionary<string, DateTimeOffset> CreatedAt)
    {
        public static Snapshot Empty { get; } = new("", [], 0, new Dictionary<string, DateTimeOffset>());

        /// <summary>Returns the list of runs for an operator: active runs first, then queued runs, then finished runs.</summary>
        public IReadOnlyList<PageRun> ListWith(IReadOnlyList<PageRun> active) =>
        [
            .. active.UnionBy(Runs.Select(run => PageRun.Of(StatusOf(run))), run => run.RunId)
                .Select(run => CreatedAt.TryGetValue(run.RunId, out DateTimeOffset at) ? run with { CreatedAt = at } : run)
                .OrderBy(run => run.Phase switch { "ended" => 2, "queued" => 1, _ => 0 })
                .ThenByDescending(run => run.Phase == "ended" ? run.CreatedAt ?? DateTimeOffset.MaxValue : default),
        ];
    }
}
