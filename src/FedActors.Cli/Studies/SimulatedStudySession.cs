using FedActors.Computations.InProcess;

namespace FedActors.Cli.Studies;

/// <summary><c>fedactors simulate</c> for analyses: simulates the sites, the network and its faults in virtual time.</summary>
internal sealed class SimulatedStudySession(ParseResult parsed) : StudySession(parsed)
{
    /// <returns>The exit code.</returns>
    public int Execute(string path, ScenarioOverrides overrides, ConfigSection root) => Interruptible(stop =>
    {
        stop.SayGoodbye = () => ErrorLine.Print("stopped without a result.");
        if (new[] { "concurrent.runs", "table" }.FirstOrDefault(root.HasValue) is { } several)
        {
            throw root.Error(several, "it compares or schedules training runs. A run of analyses or trees is simulated alone; remove it.");
        }

        StudyFile file = Load(root, SettingPlace.Simulate, overrides);
        FederationOptions options = file.Options;
        ClusterOptions world = ScenarioReader.Read(
            root, options with { Run = options.Run with { CohortSize = options.Data.Centres, Encryption = null } },
            Path.GetDirectoryName(Path.GetFullPath(path))!);
        HostSettings.RejectUnknown(root);
        LocalStudy study = file.Agree(world.Regions);
        var computation = new SimulatedComputation(study.Source, study.SiteCount, study.AnswererOf, study.Study.IsMasked)
        {
            Names = study.Study.Sites, RowsOf = study.RowsOf, Configuration = file.Options.Configuration,
        };
        SimulatedOutcome simulated = null!;
        QueryOutcome outcome = Follow(new ExportedRun { Options = options, IsVirtualTime = true }, study, null, observe =>
            (simulated = SimulatedQueries.Run(world, computation, observe, stop.Token)).Outcome);
        string command = CommandText.Of(["simulate", path, .. CommandText.Changes(overrides)]);
        var summary = SummaryOf(options, outcome.End).And("virtualSeconds", simulated.Elapsed.TotalSeconds)
            .And("uploadedBytes", simulated.UploadedBytes).And("downloadedBytes", simulated.DownloadedBytes);
        return outcome.Result is not { } bytes ? Fail(file, summary, outcome.End, stop, $"start again: {command}")
            : Show(summary, study, bytes, result =>
        [
            $"{outcome.End.CommittedRounds} rounds in {simulated.Elapsed.TotalSeconds:0.##} simulated seconds; "
                + $"the sites sent {simulated.UploadedBytes:N0} bytes and received {simulated.DownloadedBytes:N0}",
            ReportDirectory is null ? $"{command} --report DIR   writes a report"
                : $"report   {StudyReport.Write(ReportDirectory, result, FactsOf(file, StudyHost.Simulation, outcome, command))}",
        ]);
    });
}
