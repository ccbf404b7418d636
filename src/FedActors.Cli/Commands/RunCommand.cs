namespace FedActors.Cli.Commands;

/// <summary><c>fedactors run</c>: an in-process federation in real time, its rounds and models kept on disk.</summary>
internal static class RunCommand
{
    public static Command Build()
    {
        Argument<string> file = Options.ConfigurationFile("FILE.conf");
        Option<string?> output = Options.Text("--out", "DIR", "Where the rounds and the models go; runs/NAME unless given.");
        Option<string?> store = Options.Text("--store", "STORE", "sqlite:DIRECTORY to keep the rounds in, instead of --out: runs in one store that name one privacy.population share its budget.");
        Option<bool> resume = Options.Flag("--resume", "Go on after the last committed round in --out.");
        Option<string?> progress = Options.Text(
            "--progress", "FILE", "Write a line of JSON there for each round as it is committed, for programs that follow the run.");
        var changes = new ChangeOptions("The run seed instead of the file's.");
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
            return !StudySettings.AreIn(root) ? training.Execute(() => FederationJob.Load(request, root))
                : parsed.GetValue(progress) is null ? new LocalStudySession(parsed).Execute(request, root)
                : throw new UsageException("--progress follows the scores of a training run, and a run of analyses has none. Use --json.");
        });
    }
}
