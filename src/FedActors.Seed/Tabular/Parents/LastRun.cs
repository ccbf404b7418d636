namespace FedActors.Seed.Tabular.Parents;

/// <summary>
/// The last run that a region led, as recorded in the store. The parent run may have ended while the region had no leader.
/// </summary>
/// <param name="Rounds">The number of rounds that the region has committed.</param>
internal sealed record LastRun(FederationOptions Run, int Rounds)
{
    /// <summary>The announcement (<c>RunBrief</c>) that describes this run to the region's sites.</summary>
    public RunBrief Brief => new(Run.Name, RunStage.Train) { Schema = Run.Data.SchemaInForce, Model = ModelTerms.Of(Run.Model), Rounds = Run.Run.RoundsMax };

    /// <summary>
    /// Reads the last run. Returns null if there is none, if another release wrote it, or if it computes analyses, because
    /// analyses leave no model in a region.
    /// </summary>
    public static LastRun? Of(FederationStore store)
    {
        if (store.Records.List(new RunFilter { Limit = 1 }) is not [{ Run: var known }]
            || store.Cohorts.Find(known.RunId, known.Configuration) is not null)
        {
            return null;
        }

        FederationOptions run = StartedRuns.OptionsOf(TabularSettings.Reader, store, known);
        run = run with { Run = RegionOptions.Of(run.Run) };
        return run.Configuration == known.Configuration ? new LastRun(run, store.LastEntry(known.RunId)?.Round.Value ?? 0) : null;
    }
}
