namespace FedActors.Cli.Commands;

/// <summary>
/// <c>fedactors run</c>: runs a federation in one process in real time, and stores its rounds and models on disk.
/// </summary>
internal static class RunCommand
{
    public static Command Build()
    {
        Argument<string> file = Options.ConfigurationFile("FILE.conf");
        file.Description += " Or a folder from fedactors init, to rehearse its run with its sites and their data.";
        Option<string?> output = Options.Text("--out", "DIR", "The directory for the round records and models. Default: "
            + "runs/NAME, where NAME is the run's name.");
        Option<string?> store = Options.Text("--store", "STORE", "Keep the round records in this store (sqlite:DIRECTORY) "
            + "instead of the --out directory. Runs that use the same store and the same privacy.population value share a "
            + "privacy budget.");
        Option<bool> resume = Options.Flag("--resume", "Resume the run in the --out directory after its last committed round.");
        Option<string?> progress = Options.Text(
            "--progress", "FILE",
            "Write one line of JSON to this file for each committed round or tree, for programs that follow the run.");
        Option<string?> siteModels = Options.Text("--site-models", "DIR", "Write SITE.safetensors for each site: the run's model "
            + "combined with what that site's rows add. No privacy guarantee covers these files.");
        var changes = new ChangeOptions("Override the random seed.");
        return new DocumentedCommand("run", "Train a model or compute analyses in real time, with all sites in one process.",
            "fedactors run hocon/scenarios/quickstart.conf --report runs/quickstart-report",
            "fedactors run hocon/scenarios/quickstart.conf --out runs/quickstart --resume",
            "fedactors run study")
        {
            file, output, store, resume, progress, Options.Verbose,
            changes.Chosen, Options.Json, Options.Report, Options.Contributions,
            Options.TensorBoard, siteModels,
        }.Does(parsed =>
        {
            (string path, ScenarioOverrides overrides) =
                FolderRehearsal.Open(parsed.GetValue(file)!, changes.Of(parsed), RehearsalKind.InProcess);
            var options = new InProcessOptions
            {
                OutputDirectory = parsed.GetValue(output),
                Store = parsed.GetValue(store),
                Resumes = parsed.GetValue(resume),
                ReportDirectory = parsed.GetValue(Options.Report),
                ProgressPath = parsed.GetValue(progress),
                MeasuresContributions = parsed.GetValue(Options.Contributions),
            };
            overrides = ChangeOptions.ChooseModel(parsed, path, overrides, options.Resumes ? options : null);
            overrides = options.Resumes ? overrides : ChangeOptions.AskAboutSeries(path, overrides);
            var job = new RunJob { File = path, Overrides = ChangeOptions.AdmitContributions(parsed, path, overrides) };
            return Execute(parsed, job, parsed.GetValue(siteModels), options);
        });
    }

    private static int Execute(ParseResult parsed, RunJob job, string? siteModels, InProcessOptions options)
    {
        if (siteModels is not null)
        {
            OutputPlace.RequireDirectory("--site-models", siteModels);
        }

        var terminal = new Terminal(parsed.WantsJson);
        using LocalRunHandle run = new InProcessRunner(LocalStudies.AndTraining, options, terminal.Messages).Start(job);
        run.KeepsPersonalModels = siteModels is not null;
        int code = Follow(parsed, terminal, run, job, options);
        return code == ExitCode.Done && siteModels is not null ? new SiteModelSession(parsed).Execute(run, siteModels) : code;
    }

    private static int Follow(ParseResult parsed, Terminal terminal, LocalRunHandle run, RunJob job, InProcessOptions options)
    {
        if (run is InProcessStudy study)
        {
            return new StudySession(parsed).Execute(study, more => Repeat(job, options, study.Directory, [.. more, "--resume"]));
        }

        return new TrainingSession(parsed, terminal)
            .Execute((LocalTrainingRun)run, backend => Describe(job, options, (InProcessTraining)backend));
    }

    private static TrainingJob Describe(RunJob job, InProcessOptions options, InProcessTraining training) => new()
    {
        Options = training.Options,
        IsVirtualTime = false,
        RepeatCommand = _ => Repeat(job, options, training.Directory!, []),
        HowToGoOn = _ => $"to resume: {Repeat(job, options, training.Directory!, ["--resume"])}",
        NextSteps = summary => [.. ListNextSteps(job, training, summary)],
    };

    private static IEnumerable<string> ListNextSteps(RunJob job, InProcessTraining training, RunSummary summary)
    {
        RunDirectory directory = training.Directory!;
        if (summary.CommittedRounds > 0)
        {
            yield return $"{CommandText.Of("model", "show", directory.ModelPath)}   list the model's tensors";
            if (training.Task.Card.Schema is not null)
            {
                yield return $"{FormatPredict(job, training)}   predict each row of a table";
            }

            string verify = CommandText.Of("verify", "--store", $"{directory.Store}");
            yield return $"{verify}   check the run's rounds, models and privacy charges";
        }

        IEnumerable<string> seeded = CommandText.Changes(job.Overrides with { Seed = summary.Seed });
        yield return $"{CommandText.Of(["simulate", NameSource(job), .. seeded])}   the same configuration in virtual time";
        if (job.Overrides.Folder is { } folder)
        {
            yield return $"{CommandText.Of("up", folder)}   the folder's run on real processes";
            yield break;
        }

        IEnumerable<string> ofData = CommandText.Changes(job.Overrides with { Rounds = null, Threads = null });
        yield return $"{CommandText.Of(["partition", job.File!, .. ofData])}   how the data are partitioned";
    }

    private static string FormatPredict(RunJob job, InProcessTraining training)
    {
        DataOptions data = training.Options.Data;
        string table = data.Source switch
        {
            DataSource.Sql or DataSource.Declared => "FILE",
            DataSource.Pictures => ImageSource.DirectoryOf(data, job.Overrides.DataDirectory),
            _ => data.Csv.PathIn(job.Overrides.DataDirectory),
        };
        bool needsCode = training.Task.Processes is not null && !training.Options.Model.IsBuiltInNetwork;
        string[] code = needsCode ? ["--config", job.File!] : [];
        return CommandText.Of(["predict", "--model", training.ModelPath!, "--data", table, .. code]);
    }

    private static string Repeat(RunJob job, InProcessOptions options, RunDirectory directory, string[] more)
    {
        string[] store = options.Store is { } shared ? ["--store", shared] : [];
        string[] contributions = options.MeasuresContributions ? ["--contributions"] : [];
        IEnumerable<string> changes = CommandText.Changes(job.Overrides);
        return CommandText.Of(["run", NameSource(job), "--out", directory.Path, .. store, .. changes, .. contributions, .. more]);
    }

    private static string NameSource(RunJob job) => job.Overrides.Folder ?? job.File!;
}
