namespace FedActors.Seed.Operations;

/// <summary>Who took part in each run, unless its sampling is secret. Safe for many threads.</summary>
internal sealed class ParticipationBooks(SeedState state, RunCatalog runs)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, ParticipationBook> _ofLedRuns = [];

    /// <summary>Whether operators may know who was asked in that run.</summary>
    public bool IsOpen(string run) =>
        state.Find(run) is { } led ? led.OpenlySampledRun == run : runs.Journal().Last(run)?.Privacy is null;

    /// <summary>Reads a run's book, which does not change meanwhile; it is empty if sampling is secret.</summary>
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

            // The first look reads the whole journal, every later one what was committed since.
            ParticipationBook book = _ofLedRuns[run] = _ofLedRuns.GetValueOrDefault(run) ?? new ParticipationBook();
            book.CatchUp(journal, run);
            return read(book);
        }
    }
}
