namespace FedActors.Cli.Commands;

/// <summary>
/// <c>fedactors run</c>: runs a federation in one process in real time, and stores its rounds and models on disk.
/// </summary>
internal static class RunCommand
{
    public static Command Build()
    {
        Argument<string> file = Options.ConfigurationFile("FILE.conf");
        Option<string?> output = Options.Text("--out", "DIR", "The directory for the round records and models. Default: "
            + "runs/NAME, where NAME is the run's name.");
        Option<string?> store = Options.Text("--store", "STORE", "Keep the round records in this store (sqlite:DIRECTORY) "
            + "instead of the --out directory. Runs that use the same store and the same privacy.population value share a "
            + "privacy budget.");
        Option<bool> resume = Options.Flag("--resume", "Resume the run in the --out directory after its last committed round.");
        Option<string?> progress = Options.Text(
            "--progress", "FILE",
            "Write one line of JSON to this file for each committed round or tree, for programs that follow the run.");
        var changes = new ChangeOptions("Override the random seed.");
        return new DocumentedCommand("run", "Train a model or compute analyses in real time, with all sites in one process.",
            "fedactors run hocon/scenarios/quickstart.conf --report runs/quickstart-report",
            "fedactors run hocon/scenarios/quickstart.conf --out runs/quickstart --resume")
        {
            file, output, store, resume, progress, changes.Chosen, Options.Json, Options.Report, Options.Contributions, Options.TensorBoard,
        }.Does(parsed =>
        {
            var training = new TrainingSession(parsed, parsed.GetValue(progress));
            var request = new FederationRequest(
                ConfigurationFile.Require(parsed.GetValue(file)!), changes.Of(parsed), parsed.GetValue(output), parsed.GetValue(store),
                parsed.GetValue(resume), parsed.GetValue(Options.Report), parsed.GetValue(Options.Contributions));
            ConfigSection root = ConfigurationLoader.Load(request.File, request.Settings);
            return !StudyRun.IsIn(root) ? training.Execute(() => FederationJob.Load(request, root))
                : parsed.GetValue(progress) is null || TreeSettings.AreIn(root)
                ? new LocalStudySession(parsed, parsed.GetValue(progress)).Execute(request, root)
                : throw new UsageException("--progress reports the scores of a training run and does not apply to an analysis "
                    + "run. Use --json for machine-readable results.");
        });
    }
}
