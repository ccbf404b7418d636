using FedActors.Computations.InProcess;

namespace FedActors.Cli.Studies;

/// <summary>Runs a study with the simulated network and faults that its run file describes.</summary>
internal static class SimulatedStudy
{
    /// <param name="path">
    /// The path of the run file. File names in the simulation settings are resolved relative to the run file.
    /// </param>
    /// <param name="say">Receives progress messages while boosted trees are trained.</param>
    public static (LocalStudy Study, SimulatedOutcome Simulated, RunOutcome Outcome) Run(
        StudyFile file, string path, Action<string> say, CancellationToken stop)
    {
        FederationOptions options = file.Options;
        ClusterOptions world = ScenarioReader.Read(
            file.Root, options with { Run = options.Run with { CohortSize = options.Data.Centres, Encryption = null } },
            Path.GetDirectoryName(Path.GetFullPath(path))!);
        HostSettings.RejectUnknown(file.Root);
        SimulatedOutcome? simulated = null;
        (LocalStudy study, RunOutcome outcome) = StudySteps.Perform(
            file, world.Regions, agreed => (simulated = Compute(options, world, agreed, say, stop)).Outcome.End);
        return (study, simulated!, outcome);
    }

    private static SimulatedOutcome Compute(
        FederationOptions options, ClusterOptions world, LocalStudy study, Action<string> say, CancellationToken stop)
    {
        var computation = new SimulatedComputation(study.Source, study.SiteCount, study.AnswererOf, study.Study.IsMasked)
        {
            Names = study.Study.Sites, RowsOf = study.RowsOf, Configuration = options.Configuration,
        };
        using TreeProgress? progress = TreeProgress.Follow(study, new ExportedRun { Options = options, IsVirtualTime = true },
            null, say);
        SimulatedOutcome simulated = SimulatedQueries.Run(world, computation, progress is null ? null : progress.Observe, stop);
        progress?.End(simulated.Outcome);
        return simulated;
    }
}
