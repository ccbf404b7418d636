namespace FedActors.Seed.Regions;

/// <summary>What a region makes of the run above for its own centres.</summary>
internal static class RegionCentres
{
    /// <summary>All centres are asked, and the update of one alone does not go up, unless the region's file says otherwise.</summary>
    public static RunOptions Asking(SeedOptions options, RunOptions run)
    {
        int cohort = HasCohort(options) ? run.CohortSize : run.Encryption is { } encryption ? MaskedCohort.Widest(run, encryption) : Roster.PopulationMax;
        int quorum = options.SaysQuorum ? run.UploadsMin : Math.Min(cohort, Math.Max(run.UploadsMin, 2));
        return run with { CohortSize = cohort, UploadsMin = quorum, MembersMin = Math.Max(run.MembersMin, quorum) };
    }

    /// <summary>A warning where <c>run.cohort</c> leaves some of so many centres out of each round; else null. A region often inherits it with the file of the run above.</summary>
    public static string? LeftOut(SeedOptions options, int centres) => options.Federation.Run is var run && HasCohort(options) && centres > run.CohortSize
        ? $"the region has {centres} centres, and a round counts only {run.CohortSize} of them, because its file says run.cohort = {run.CohortSize}. "
            + "To count all, start its seeds with --set seed-node.ask-all-centres=true; the run goes on."
        : null;

    /// <summary>What centres with tables are told. Without a schema each would go by the position of its own columns: they wait until the run above has one.</summary>
    public static RunBrief ForCentres(RunBrief brief, FederationOptions own) => brief.Schema is not null || !own.SitesAgreeOnColumns ? brief : brief with
    {
        Stage = RunStage.Wait,
        IsRefused = true,
        Detail = $"run {brief.Run} has no schema, by which the tables of a region are read: write data.schema into the file of that run, at the seeds above. Centres with tables do not take part until then.",
    };

    private static bool HasCohort(SeedOptions options) => options.SaysCohort && !options.AskAllCentres;
}
