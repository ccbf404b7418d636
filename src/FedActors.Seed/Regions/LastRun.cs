namespace FedActors.Seed.Regions;

/// <summary>The run that a region has led last, as its store has it. It may have ended above while nobody led here.</summary>
/// <param name="Rounds">How many are committed here.</param>
internal sealed record LastRun(FederationOptions Run, int Rounds)
{
    /// <summary>What the region's centres are told of it.</summary>
    public RunBrief Brief => new(Run.Name, RunStage.Train) { Schema = Run.Data.SchemaInForce, Model = ModelTerms.Of(Run.Model), Rounds = Run.Run.RoundsMax };

    /// <summary>Reads it; null if there is none, if another release has written it, or if it has analyses, which leave a region no model.</summary>
    public static LastRun? Of(FederationStore store)
    {
        if (store.Runs.All() is not [.., var known] || store.Cohorts.Find(known.RunId, known.Configuration) is not null)
        {
            return null;
        }

        FederationOptions run = StartedRuns.Read(known.Settings, $"settings of run {known.RunId}", store.Blobs);
        run = run with { Run = RegionOptions.Of(run.Run) };
        return run.Configuration == known.Configuration ? new LastRun(run, store.LastEntry(known.RunId)?.Round.Value ?? 0) : null;
    }
}
