using FedActors.Analyses.SavedModels.TreeFiles;

namespace FedActors.Seed.Tabular.Results;

/// <summary>Recovers the trees of a run without a result from the run's last checkpoint.</summary>
internal static class GrownTrees
{
    /// <summary>Stores the trees grown so far, and returns the model settings of a run that adds the remaining ones.</summary>
    public static ModelOptions Continued(FederationStore store, FederationOptions run)
    {
        // Cross-validation cannot start from trees that have seen every fold, nor a trial from trees that have seen its rows.
        if (run.Validation is not null || run.IsAutomatic || ResultOf(store, run) is not { } json
            || TreeModelFile.Of(JsonSerializer.Deserialize(json, ResultJson.Default.StudyResult)!) is not { Partial: { } grown } trees)
        {
            return run.Model;
        }

        TensorFile blob = TensorFile.Of(QueryBlob.Pack(Encoding.UTF8.GetBytes(trees.Model.ToJson().GetRawText())));
        store.KeepUpload(blob.Digest(), stream => blob.Write(stream.Write));
        return run.Model with
        {
            From = new StartingModel($"sha256:{blob.Digest()}"),
            Trees = run.Model.Trees with { Count = Math.Max(1, grown.TreesMax - grown.Trees) },
        };
    }

    /// <summary>
    /// Returns the partial <see cref="StudyResult"/> as JSON. Returns null if the run has a final result, or if its checkpoint
    /// has no complete tree.
    /// </summary>
    /// <exception cref="IOException">The checkpoint is missing from the store.</exception>
    public static byte[]? ResultOf(FederationStore store, FederationOptions run)
    {
        if (run is not StudyOptions { TrainsModel: true } study
            || store.LastEntry(run.Name)?.Open(store.Name) is not { Strategy: QueryBlob.RecordKind, ServerVectors: { } digest }
            || store.Runs.Find(run.Name) is not { } known
            || FixedCohort.Find(store, run.Name, known.Configuration) is not { } cohort)
        {
            return null;
        }

        byte[] checkpoint = QueryBlob.Unpack(StoredColumns.Read(store, digest) ?? throw new IOException(
            $"the checkpoint of run {run.Name} is missing from the store; run `fedactors verify` to check the store."));
        return study.QueriesFor(cohort.Study, checkpoint).FinishEarly(checkpoint);
    }
}
