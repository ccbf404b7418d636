namespace FedActors.Seed.Operations;

/// <summary>Tracks which sites took part in each run, except for runs whose site sampling is secret. Thread-safe.</summary>
internal sealed class ParticipationBooks(SeedState state, RunCatalog runs)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, ParticipationBook> _ofLedRuns = [];

    /// <summary>Whether operators may see which sites were selected in the run.</summary>
    public bool IsOpen(string run) =>
        state.Find(run) is { } led ? led.OpenlySampledRun == run : runs.Journal().Last(run)?.Privacy is null;

    /// <summary>
    /// Passes a run's participation records to the callback; they do not change during the call. The records are empty if site
    /// sampling is secret.
    /// </summary>
    public TResult Read<TResult>(string run, Func<ParticipationBook, TResult> read)
    {
        IRoundJournal journal = runs.Journal();
        if (state.Find(run)?.OpenlySampledRun != run)
        {
            return read(journal.Last(run)?.Privacy is null ? ParticipationBook.Of(journal, run) : new ParticipationBook());
        }

        lock (_gate)
        {
            foreach (string gone in _ofLedRuns.Keys.Where(known => state.Find(known) is null).ToArray())
            {
                _ofLedRuns.Remove(gone);
            }

            // The first call reads the whole journal; later calls read only new records.
            ParticipationBook book = _ofLedRuns[run] = _ofLedRuns.GetValueOrDefault(run) ?? new ParticipationBook();
            book.CatchUp(journal, run);
            return read(book);
        }
    }
}
