namespace FedActors.Seed.Operations;

/// <summary>Tracks which sites took part in each run, except for runs whose site sampling is secret. Thread-safe.</summary>
internal sealed class ParticipationBooks(SeedState state, RunCatalog runs)
{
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
        if (state.Find(run) is not { OpenlySampledRun: not null, Rounds.Participation: var book })
        {
            return read(journal.Last(run)?.Privacy is null ? ParticipationBook.Of(journal, run) : new ParticipationBook());
        }

        lock (book)
        {
            book.CatchUp(journal, run);
            return read(book);
        }
    }
}
