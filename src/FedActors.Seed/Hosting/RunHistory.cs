namespace FedActors.Seed.Hosting;

/// <summary>
/// The run information available to cluster members' actors: names, phases and model digests, as listed by <c>fedactors
/// runs</c>.
/// </summary>
internal sealed class RunHistory(RunCatalog catalog, SeedState state) : IRunHistory
{
    public long? Term => state.IsLoaded ? state.LeadingEpoch?.Value : null;

    public string Revision => string.Join(' ', state.Runs.Select(run => $"{run.RunId}:{run.HasEnded}"));

    public string? SiteName(string run, ClientId client) =>
        state.Find(run) is { OpenlySampledRun: not null } led ? led.Sessions?.NameOf(client) : null;

    public IReadOnlyList<ListedRun> Runs() =>
        [.. catalog.Rows(new RunFilter()).Select(
            row => new ListedRun(row.RunId, RunFilter.WordFor(row.State ?? RunPhase.Waiting), row.Committed))];

    public IEnumerable<ModelCommitted> Commits(string run, int afterRound, int countMax) =>
        catalog.RecordOf(run) is { Parent: not null } ? []
        : catalog.Journal().Read(run, afterRound + 1, countMax)
            .Select(record => new ModelCommitted(run, record.Round.Value, $"{record.NextModel}"));
}
