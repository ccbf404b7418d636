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
        RunScope run, FederationOptions before, RoundRecord last, IReadOnlyList<NewWord> words, IEnumerable<ClientId> awaited)
    {
        (SeedServices seed, Epoch epoch) = (run.Term.Seed, run.Term.Epoch);
        Instant began = seed.Clock();
        AddedWord[] added = [.. words.Select(word => word.AddIn(last.Round.Next.Value))];
        FederationOptions after = StoredColumns.Grow(before, added);
        (SeedTask narrow, SeedTask wide) =
            (SeedTask.Create(before), SeedTask.Create(after));
        var widening = new ModelWidening(
            narrow.Shape, wide.Shape, SchemaGrowth.MapFeatures(before.Data.AgreedSchema!, after.Data.AgreedSchema!));

        IModelStore OpenModels(SeedTask task) =>
            run.Store.OpenModels(run.Name, task.Shape, seed.Self, epoch, seed.Options.ModelsKept);
        IModelStore OpenVectors(SeedTask task) =>
            run.Store.OpenServerVectors(run.Name, SharedLayout.ServerOf(task.Shape.Dimension, task.Strategy), seed.Self, epoch);
        ModelVector Load(IModelStore store, Sha256Digest digest) => store.Find(digest) ?? throw new MalformedInputException(
            $"run {run.Name}", $"round {last.Round} is committed, but its blob {digest.Short} is not in the store.");

        Sha256Digest Widen(Sha256Digest model) => OpenModels(wide).Put(widening.WidenModel(Load(OpenModels(narrow), model)));

        // If the run is cut short before the sites validate again, it delivers the best model, and not the last one.
        BestModel? best = last.Best is { } kept && before.Run.Goal is null
            ? kept with { Round = last.Round.Next, Model = Widen(kept.Model) } : null;

        // The decisions of automatic training carry over. The ring's scales have the narrow shape.
        RoundRecord record = last with
        {
            Round = last.Round.Next, Attempt = 1, Epoch = epoch, Previous = last.Hash, Model = last.NextModel,
            NextModel = Widen(last.NextModel),
            ServerVectors = last.ServerVectors is not { } vectors ? null
                : OpenVectors(wide).Put(widening.WidenServerVectors(Load(OpenVectors(narrow), vectors), wide.Strategy)),
            Added = [.. last.Added ?? [], .. added],
            Awaited = [.. awaited.Union(last.Awaited ?? []).Order()],
            Cohort = [], Accepted = [], Stragglers = [], Dropouts = [], Refused = [], Sized = [], SumDigest = default,
            Best = best, Encoding = null, ReceiptsRoot = null, Metrics = new RoundMetrics(),
            StartedAt = began, ClosedAt = seed.Clock(),
        };
        return run.Store.OpenJournal(seed.Self).Append(record) == CommitOutcome.Committed ? record : null;
    }
}
