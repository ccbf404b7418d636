namespace FedActors.Seed.Hosting;

/// <summary>
/// The run information available to cluster members' actors: names, phases and model digests, as listed by <c>fedactors
/// runs</c>.
/// </summary>
/// <param name="term">Returns the epoch in which this seed node leads, or null if it is not the leader.</param>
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

        // Ignore the state of the run that a new leader is about to resume. Until the leader has opened the run queue, the
        // catalogue wrongly lists that run as ended.
        RunRow? resumed = isQueueOpen ? null : rows.LastOrDefault(row => row is { IsConcurrent: false, State: not "queued" });
        List<ListedRun> runs = [.. rows.Select(row => Listed(row.RunId, row == resumed ? null : row.State))];

        // Add the run defined in the seed node's configuration file if it is missing: that run is stored only after the sites
        // have agreed on their columns.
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

    /// <summary>
    /// Creates a list entry. The last round is read after the phase, so that an ended run is listed with all its rounds.
    /// </summary>
    private ListedRun Listed(string run, string? phase) =>
        new(run, phase ?? "waiting", catalog.Store.LastEntry(run)?.Round.Value ?? 0);
}
