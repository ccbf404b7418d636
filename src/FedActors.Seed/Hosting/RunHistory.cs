namespace FedActors.Seed.Hosting;

/// <summary>
/// What members' actors may know of the runs: names, phases and model digests, as <c>fedactors runs</c> has them.
/// </summary>
/// <param name="term">The epoch in which this seed leads; null while it does not.</param>
internal sealed class RunHistory(RunCatalog catalog, SeedState state, Func<long?> term) : IRunHistory
{
    public long? Term => term();

    public string Revision => string.Join(' ', state.Runs.Select(run => $"{run.RunId}:{run.HasEnded}"));

    public string? SiteName(string run, ClientId client) =>
        state.Find(run) is { OpenlySampledRun: not null } led ? led.Sessions?.NameOf(client) : null;

    public IReadOnlyList<ListedRun> Runs()
    {
        bool isQueueOpen = state.Queue.Status() is not null;
        RunRow[] rows = [.. catalog.Rows().Where(row => !RunCatalog.IsOfTotals(row.RunId))];

        // Until a new leader has opened the queue, the catalog takes the run that it will resume for ended.
        RunRow? resumed = isQueueOpen ? null : rows.LastOrDefault(row => row is { IsConcurrent: false, State: not "queued" });
        List<ListedRun> runs = [.. rows.Select(row => Listed(row.RunId, row == resumed ? null : row.State))];

        // The store has the seed's own run only once the sites have agreed on their columns.
        if (state.Queue is { RunId: var own } queue && !runs.Exists(run => run.Run == own))
        {
            RunStatus? status = queue.Status();
            runs.Add(Listed(own, status is { Phase: "ended", IsFailing: true } ? "failed" : status?.Phase));
        }

        return runs;
    }

    public IEnumerable<ModelCommitted> Commits(string run, int afterRound, int countMax) => RunCatalog.IsOfTotals(run) ? []
        : catalog.Journal().Read(run, afterRound + 1, countMax)
            .Select(record => new ModelCommitted(run, record.Round.Value, $"{record.NextModel}"));

    /// <summary>Reads the last round after the phase, so that an ended run is listed with all its rounds.</summary>
    private ListedRun Listed(string run, string? phase) =>
        new(run, phase ?? "waiting", catalog.Store.LastEntry(run)?.Round.Value ?? 0);
}
