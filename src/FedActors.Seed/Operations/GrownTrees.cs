namespace FedActors.Seed.Operations;

/// <summary>Recovers the trees of a run that ended without a result from the run's last checkpoint.</summary>
internal static class GrownTrees
{
    /// <summary>
    /// Returns the partial <see cref="StudyResult"/> as JSON. Returns null if the run has a final result, or if its checkpoint
    /// has no complete tree. The caller checks that the run has ended.
    /// </summary>
    /// <exception cref="IOException">The checkpoint is missing from the store.</exception>
    public static byte[]? ResultOf(FederationStore store, FederationOptions run)
    {
        if (run.Study is not { TrainsTrees: true }
            || store.LastEntry(run.Name)?.Open(store.Name) is not { Strategy: QueryBlob.RecordKind, ServerVectors: { } digest }
            || store.Runs.Find(run.Name) is not { } known
            || FixedCohort.Find(store, run.Name, known.Configuration) is not { } cohort)
        {
            return null;
        }

        byte[] checkpoint = QueryBlob.Unpack(StoredColumns.Read(store, digest) ?? throw new IOException(
            $"the checkpoint of run {run.Name} is missing from the store; run `fedactors verify` to check the store."));
        return run.SourceFor(cohort.Study, checkpoint).FinishEarly(checkpoint);
    }
}
