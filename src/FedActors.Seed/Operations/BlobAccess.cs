namespace FedActors.Seed.Operations;

/// <summary>Decides who may download a blob, from the runs that the blob belongs to.</summary>
internal sealed class BlobAccess(SeedState state, RunCatalog runs, int modelsKept)
{
    /// <summary>Whether a blob belongs to a run whose models the person may fetch.</summary>
    public bool IsVisibleTo(Sha256Digest blob, PeerIdentity person) =>
        Owners(blob).Where(new Caller(person, state, runs).MayFetch).Any(run => IsKeptBy(run, blob));

    /// <summary>
    /// Whether a blob holds totals to which the disclosure threshold has not been applied: sums of columns or scores, or a
    /// computation's query or intermediate state. Class sums count too, because they can be one site's own.
    /// </summary>
    public bool HoldsRawTotals(Sha256Digest blob) => HoldsClassSums(blob, Candidates(blob)) || Candidates(blob).Any(last =>
        (QueryBlob.IsOfComputation(last) || runs.RecordOf(last.RunId) is { Kind: RunKind.ColumnSums or RunKind.Scores })
        && runs.Journal().Read(last.RunId)
            .Any(record => record.ServerVectors == blob || (record.NextModel == blob && !QueryBlob.IsResult(record))));

    /// <summary>
    /// Whether a blob describes other sites' rows in a way that this site may not see: a computation's result, checkpoint or
    /// earlier trees, or anything from runs that the site takes no part in.
    /// </summary>
    public bool IsWithheldFrom(Sha256Digest blob, PeerIdentity site) => IsWithheldFrom(blob, site, owedRun: null);

    /// <param name="owedRun">A run whose final model <see cref="FinalModelAccess"/> has granted to the site, or null.</param>
    public bool IsWithheldFrom(Sha256Digest blob, PeerIdentity site, string? owedRun)
    {
        var caller = new Caller(site, state, runs);
        if (state.Runs.Any(run => (run.Asks(blob) || run.HasTrained(blob)) && caller.MayFetch(run.RunId)))
        {
            return false;
        }

        RoundRecord[] candidates = [.. Candidates(blob)];
        bool Keeps(RoundRecord last) => IsKeptBy(last.RunId, blob);

        // Runs with the same settings share their initial model, which this run's sites have not influenced.
        ILookup<bool, RoundRecord> byExclusion =
            candidates.ToLookup(last => last.RunId != owedRun && !caller.MayFetch(last.RunId));
        if (HoldsClassSums(blob, candidates))
        {
            return true;
        }

        return candidates.Any(last => QueryBlob.IsOfComputation(last) && (last.ServerVectors == blob
                || (QueryBlob.IsResult(last) && last.NextModel == blob) || runs.Find(last.RunId)?.StartingWeights == blob))
            || (byExclusion[true].Any(last => Keeps(last) && !IsInitial(runs.Find(last.RunId), blob))
                && !byExclusion[false].Any(Keeps));
    }

    public bool IsDeleted(Sha256Digest blob) => !state.Runs.Any(run => run.Asks(blob)) && !runs.Store.HasBlob(blob);

    private static bool IsInitial(RegisteredRun? run, Sha256Digest blob) =>
        run?.InitialModel == blob || run?.WholeModel == blob || run?.StartingWeights == blob || run?.CodeArchive == blob;

    private bool HoldsClassSums(Sha256Digest blob, IEnumerable<RoundRecord> candidates) => candidates
        .Where(last => last.Control?.LastLayer is { SummedIn: > 0 } && last.NextModel != blob && last.Best?.Model != blob)
        .SelectMany(last => runs.Journal().Read(last.RunId))
        .Select(record => record.Control?.LastLayer)
        .Any(fitting => fitting?.Series?.Sums == blob || fitting?.Last?.Series.Sums == blob);

    private bool IsKeptBy(string run, Sha256Digest blob) =>
        runs.Store.Records.BlobsOf(run).Contains(blob) || runs.Store.BlobsOf(run, modelsKept).Contains(blob);

    /// <summary>Returns the last round of each run that the blob may belong to.</summary>
    private IEnumerable<RoundRecord> Candidates(Sha256Digest blob) =>
        Owners(blob).Select(run => StoredEnds.LastOf(runs.Store, run)).OfType<RoundRecord>();

    // The unarchived runs are read first, so that a run that is being archived is not missed.
    private IEnumerable<string> Owners(Sha256Digest blob) => runs.Store.UnarchivedRuns().Union(runs.Store.Records.Keeping(blob));
}
