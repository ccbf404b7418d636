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
            throw root.Error(several, "this setting compares or schedules training runs, but an analysis or tree run is "
                + "simulated on its own; remove the setting.");
        }

        StudyFile file = Load(root, SettingPlace.Simulate, overrides);
        FederationOptions options = file.Options;
        (LocalStudy study, SimulatedOutcome simulated, RunOutcome ended) = SimulatedStudy.Run(file, path, Say, stop.Token);
        QueryOutcome outcome = simulated.Outcome;
        if (simulated.Checkpoint is { } checkpoint)
        {
            outcome = outcome with { Result = study.Source.FinishEarly(checkpoint) };
        }

        string command = CommandText.Of(["simulate", overrides.Folder ?? path, .. CommandText.Changes(overrides)]);
        var summary = SummaryOf(options, outcome.End, ended).And("virtualSeconds", simulated.Elapsed.TotalSeconds)
            .And("uploadedBytes", simulated.UploadedBytes).And("downloadedBytes", simulated.DownloadedBytes);
        if (outcome.Result is not { } bytes)
        {
            return Fail(file, summary, outcome.End, stop, $"start again: {command}");
        }

        int code = Show(summary, study, bytes, stop, result =>
        [
            $"{outcome.End.CommittedRounds} rounds in {simulated.Elapsed.TotalSeconds:0.##} simulated seconds; the sites sent "
            + $"{simulated.UploadedBytes:N0} bytes and received {simulated.DownloadedBytes:N0} bytes",
            ReportDirectory is null ? $"{command} --report DIR   writes a report"
                : $"report   {StudyReport.Write(ReportDirectory, result, FactsOf(file, StudyHost.Simulation, outcome, command))}",
        ]);
        return ended == RunOutcome.Expired
            ? throw new PartialResultException($"the run has ended with a partial result: {outcome.End.Detail}") : code;
    });
}
