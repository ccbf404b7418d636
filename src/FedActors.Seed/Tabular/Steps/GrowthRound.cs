namespace FedActors.Seed.Tabular.Steps;

/// <summary>
/// Commits a wider model as a round without updates. It needs no site, the store fences it like any round, and every round
/// still starts from the model that the round before it produced.
/// </summary>
internal static class GrowthRound
{
    /// <param name="before">The options with which the last round was trained.</param>
    /// <param name="awaited">The sites that will load their rows again.</param>
    /// <returns>The record, or null if this seed node no longer leads.</returns>
    public static RoundRecord? Commit(
        StepContext run, FederationOptions before, RoundRecord last, IReadOnlyList<NewWord> words, IEnumerable<ClientId> awaited)
    {
        Instant began = run.Clock();
        AddedWord[] added = [.. words.Select(word => word.AddIn(last.Round.Next.Value))];
        FederationOptions after = StoredColumns.Grow(before, added);
        (SeedTask narrow, SeedTask wide) =
            (SeedTask.Create(before), SeedTask.Create(after));
        var widening = new ModelWidening(
            narrow.Shape, wide.Shape, SchemaGrowth.MapFeatures(before.Data.AgreedSchema!, after.Data.AgreedSchema!));

        IModelStore OpenModels(SeedTask task) => run.Lease.OpenModels(run.Name, task.Shape);
        ModelVector Load(IModelStore store, Sha256Digest digest) => store.Find(digest) ?? throw new MalformedInputException(
            $"run {run.Name}", $"round {last.Round} is committed, but its blob {digest.Short} is not in the store.");

        Sha256Digest Widen(Sha256Digest model) => OpenModels(wide).Put(widening.WidenModel(Load(OpenModels(narrow), model)));

        // If the run is cut short before the sites validate again, it delivers the best model, and not the last one.
        BestModel? best = last.Best is { } kept && before.Run.Goal is null
            ? kept with { Round = last.Round.Next, Model = Widen(kept.Model) } : null;

        // The decisions of automatic training carry over. The ring's scales have the narrow shape.
        RoundRecord record = last with
        {
            Round = last.Round.Next, Attempt = 1, Epoch = run.Lease.Epoch, Previous = last.Hash, Model = last.NextModel,
            NextModel = Widen(last.NextModel),
            ServerVectors = last.ServerVectors is not { } vectors ? null
                : run.Lease.OpenServerVectors(wide).Put(
                    widening.WidenServerVectors(Load(run.Lease.OpenServerVectors(narrow), vectors), wide.Strategy)),
            Added = [.. last.Added ?? [], .. added],
            Awaited = [.. awaited.Union(last.Awaited ?? []).Order()],
            Cohort = [], Accepted = [], Stragglers = [], Dropouts = [], Refused = [], Sized = [], SumDigest = default,
            Best = best, Encoding = null, ReceiptsRoot = null, Metrics = new RoundMetrics(),
            StartedAt = began, ClosedAt = run.Clock(),
        };
        return run.Lease.OpenJournal().Append(record) == CommitOutcome.Committed ? record : null;
    }
}
