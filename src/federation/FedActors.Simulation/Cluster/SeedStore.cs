namespace FedActors.Simulation.Cluster;

/// <summary>
/// One aggregator's connection to the store. A call may succeed, fail without effect, or appear to fail even though the store
/// executes it, immediately or later.
/// </summary>
/// <param name="process">The number that identifies the aggregator process.</param>
internal sealed class SeedStore(SeedProcess seed, SimulatedRun run, int process)
    : IRoundJournal, IModelStore, IPrivacyLedgerStore, IClosedRounds
{
    private readonly SimulatedStore _store = seed.Cluster.Store;
    private readonly bool _copies = seed.Cluster.Options.ClosesInPlace;
    private readonly IRoundJournal _journal = run.Journal.OpenedBy(process, seed.Self);
    private readonly IPrivacyLedgerStore _ledger = seed.Cluster.Store.Ledger.OpenedBy(seed.Self);

    public CommitOutcome Append(PrivacyDraw draw) => Write($"ledger entry {draw.Version}", () => _ledger.Append(draw));

    public IReadOnlyList<PrivacyDraw> Read(string population) => Ask("the privacy ledger", () => _ledger.Read(population));

    public CommitOutcome Append(RoundRecord record) => Write($"round {record.Round}", () => _journal.Append(record));

    public CommitOutcome Keep(RoundRecord closed) => Write($"closed round {closed.Round}", () =>
    {
        if (!_journal.IsLedIn(closed.RunId, closed.Epoch))
        {
            return CommitOutcome.Fenced;
        }

        run.Closed = closed;
        return CommitOutcome.Committed;
    }, isCarriedOutLate: false);

    public RoundRecord? Find(string runId) => Ask("the closed round", () => run.Closed);

    public bool IsLedIn(string runId, Epoch epoch) => Ask("the lease", () => _journal.IsLedIn(runId, epoch));

    public RoundRecord? Last(string runId) => Ask("the last round", () => _journal.Last(runId));

    public IReadOnlyList<RoundRecord> Read(string runId, int from, int countMax) => Ask("the journal", () => _journal.Read(runId, from, countMax));

    public Sha256Digest Put(ModelVector model)
    {
        // Copy the model now, so that a delayed write stores the values that the model had at the time of the call.
        ModelVector sent = _copies ? CopyOf(model) : model;
        return Write("a model", () => run.Models.Put(sent), isCarriedOutLate: false);
    }

    // Marks a model as retained. The aggregator tracks retention itself and only asks the store to delete the other models. If
    // the request times out, at worst a deletion is delayed or an extra model is kept, and both are harmless.
    public void Keep(Sha256Digest digest) => Ask("a model's mark", () =>
    {
        run.Models.Keep(digest);
        return true;
    }, isCarriedOutLate: false);

    public void KeepBest(Sha256Digest digest) => KeepFinalists([digest]);

    public void KeepFinalists(IReadOnlyList<Sha256Digest> digests) => Ask("a model's mark", () =>
    {
        run.Models.KeepFinalists(digests);
        return true;
    }, isCarriedOutLate: false);

    public ModelVector? Find(Sha256Digest digest) => Ask(
        "a model", () => run.Models.Find(digest) is { } found ? _copies ? CopyOf(found) : found : null);

    public static ModelVector CopyOf(ModelVector model) => new(model.Shape, model.Values.ToArray());

    private TResult Write<TResult>(string what, Func<TResult> question, bool isCarriedOutLate = true) => Ask(what, () =>
    {
        _store.RequireRoom(what);
        return question();
    }, isCarriedOutLate);

    private TResult Ask<TResult>(string what, Func<TResult> question, bool isCarriedOutLate = true)
    {
        if (!seed.ReachesStore)
        {
            throw new StoreTroubleException($"{what}: the store cannot be reached");
        }

        TimeSpan delay = _store.DrawQuestionDelay();
        if (delay > _store.Timeout)
        {
            // The caller times out, but the request is still in flight and the store executes it later.
            if (isCarriedOutLate)
            {
                seed.Cluster.Loop.After(delay, () => Forget(question));
            }

            throw new StoreTroubleException($"{what}: the store did not answer within {_store.Timeout.TotalSeconds:0.#} s");
        }

        TResult answer = question();
        seed.Cluster.StoreAnswers?.Invoke(seed, what);
        if (!seed.HearsStore)
        {
            _store.LostAnswers++;
            throw new StoreTroubleException($"{what}: the connection was lost before the response arrived");
        }

        return answer;
    }

    private void Forget<TResult>(Func<TResult> question)
    {
        if (_store.Outages > 0)
        {
            return;
        }

        try
        {
            question();
        }
        catch (StoreTroubleException)
        {
            // The caller has already timed out, so nobody receives this error.
            _store.LostAnswers++;
        }
    }
}
