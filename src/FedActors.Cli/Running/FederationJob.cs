namespace FedActors.Cli.Running;

/// <summary>Prepares a single-process federation that runs in real time: its configuration, data and output directory.</summary>
internal static class FederationJob
{
    public static TrainingJob Load(FederationRequest request, ConfigSection root)
    {
        FederationOptions options = SettingWarnings.Read(SettingPlace.Run, root);
        RunDirectory directory = RunDirectory.Prepare(request, options.Name);
        if (directory.EpochsBefore is { } epochs && epochs != options.Run.Local.Epochs && !root.Section("training").HasValue("epochs"))
        {
            // The run was started by a release with a different default number of epochs. Keep the number that the run started
            // with.
            root = ConfigurationLoader.Load(request.File, [.. request.Settings, $"training.epochs={epochs}"]);
            options = FederationReader.ReadAlone(root);
        }

        options = root.HasValue("run.deadline") ? options : AdaptedClients.AsBegun(options, directory.ConfigurationBefore);
        options = request.Changes.Threads is { } threads ? options with { Threads = threads } : options;
        SayWhatIsIgnored(request, root);
        DownloadedImages.Require(options.Data, request.Changes.DataDirectory);
        bool hasTable = options.Data.IsTable;
        FederationOptions begun = !hasTable || directory.CommittedRounds == 0 ? options
            : options with { Data = options.Data with { AgreedSchema = directory.ColumnsBefore ?? options.Data.AgreedSchema, Csv = options.Data.Csv with { KeepsOrder = true } } };
        begun = begun with { Data = begun.Data with { Split = directory.SplitBefore ?? begun.Data.Split } };
        begun = begun with { Model = begun.Model with { Layout = directory.LayoutBefore } };
        FederatedTask task = FederatedTaskFactory.Create(begun, request.Changes.DataDirectory);
        task.Processes?.Output.Heard = Console.Error.WriteLine;
        StoredRun stored = directory.Open(options, task.Shape, hasTable ? task.Card.Schema : null);
        string goOn = $"to resume: {Command(request, directory, ["--resume"])}";
        return new TrainingJob
        {
            Options = options,
            CommittedBefore = directory.CommittedRounds,
            IsVirtualTime = false,
            PartitionSvg = task.Picture?.ToSvg(site => task.Table?.Examples.Names?[site]),
            DataLines = task.DataLines,
            ModelPath = directory.ModelPath,
            Store = stored,
            Trainers = task.Processes,
            Train = (log, stop) => Train(options, task, directory, stored, log, request.WantsContributions, stop),
            Validate = (report, stop) => FoldValidation.Run(options, task, (fold, log) =>
            {
                var models = new MemoryModelStore();
                RunEnd end = InProcessFederation.Run(options, fold, new MemoryJournal(), models, log, stop);
                return (end, models.Find(log.Best?.Model ?? end.Model));
            }, report, stop),
            RepeatCommand = _ => Command(request, directory, []),
            HowToGoOn = _ => goOn,
            NextSteps = summary =>
            [
                .. summary.CommittedRounds == 0 ? Array.Empty<string>() :
                [
                    $"{CommandText.Of("model", "show", directory.ModelPath)}   list the model's tensors",
                    .. task.Card.Schema is null ? Array.Empty<string>() : [$"{CommandText.Of(["predict", "--model", directory.ModelPath, "--data", TableOf(options, request), .. task.Processes is null || options.Model.IsBuiltInNetwork ? Array.Empty<string>() : ["--config", request.File]])} "
                        + "  predict each row of a table"],
                    $"{CommandText.Of("verify", "--store", $"{directory.Store}")}   check the run's rounds, models and privacy "
                    + "charges",
                ],
                $"{CommandText.Of(["simulate", request.File, .. CommandText.Changes(request.Changes with { Seed = summary.Seed })])}   the same configuration in virtual time",
                $"{CommandText.Of(["partition", request.File, .. CommandText.Changes(request.Changes with { Rounds = null, Threads = null })])} "
                + "  how the data are partitioned",
            ],
        };
    }

    private static UnscoredRun Train(
        FederationOptions options, FederatedTask task, RunDirectory directory, StoredRun stored, RunLog log, bool wantsContributions, CancellationToken stop)
    {
        task.Rest?.Fetch();
        ContributionMeter? contributions = wantsContributions ? ContributionMeter.For(options, task, stored.Models.Find) : null;
        RunEnd end = InProcessFederation.Run(options, task, stored, stored.Models, log, stop, contributions);
        (Sha256Digest left, int round) = log.Best is { } best ? (best.Model, best.Round.Value) : (end.Model, end.CommittedRounds);
        RunSummary summary = log.Summarise(options.Name, options.Run, end, events: 0, options.ThreadCount);
        directory.PublishModel(stored, left, task.Card with { Round = round, Partial = summary.Partial }, task.Rest);
        return new UnscoredRun(
            options.Run, task, log, end, summary, stop.IsCancellationRequested ? null : stored.Models.Find(left))
        {
            Contributions = contributions,
            Personal = new PersonalModels(options.Run, end.CommittedRounds, stored.MemoryOf),
            WithholdsSiteScores = options.Run.WithholdsLosses,
        }.WithShares(log.Sites.Fleet);
    }

    public static void SayWhatIsIgnored(FederationRequest request, ConfigSection root)
    {
        string[] ignored = [.. FederationReader.SimulatorSections.Where(root.HasValue)];
        if (ignored.Length > 0)
        {
            Console.Error.WriteLine($"fedactors: simulator settings do not apply in real time: {string.Join(", ", ignored)} in "
                + $"{request.File} {(ignored.Length == 1 ? "is" : "are")} ignored; only fedactors simulate uses "
                + $"{(ignored.Length == 1 ? "it" : "them")}.");
        }
    }

    private static string TableOf(FederationOptions options, FederationRequest request) => options.Data.Source == DataSource.Sql ? "FILE" : options.Data.Source == DataSource.Pictures ? ImageLoader.DirectoryOf(options.Data, request.Changes.DataDirectory) : options.Data.Csv.PathIn(request.Changes.DataDirectory);

    private static string Command(FederationRequest request, RunDirectory directory, string[] more)
    {
        IEnumerable<string> store = request.Store is { } shared ? ["--store", shared] : [], contributions = request.WantsContributions ? ["--contributions"] : [];
        return CommandText.Of(["run", request.File, "--out", directory.Path, .. store, .. CommandText.Changes(request.Changes), .. contributions, .. more]);
    }
}

/// <param name="OutputDirectory">The directory for the run's store and last model, or null for <c>runs/NAME</c>.</param>
/// <param name="Store">The address of a store shared between runs, or null for a store in <see cref="OutputDirectory"/>.</param>
/// <param name="IsResumed">
/// Whether to resume a run that already has committed rounds. If false, existing rounds are an error.
/// </param>
/// <param name="ReportDirectory">
/// The report's directory, which must be separate from <see cref="OutputDirectory"/>, or null for no report.
/// </param>
internal sealed record FederationRequest(string File, ScenarioOverrides Changes, string? OutputDirectory, string? Store, bool IsResumed, string? ReportDirectory, bool WantsContributions)
{
    /// <summary>The settings overridden on the command line, as <c>path=value</c>.</summary>
    public IReadOnlyList<string> Settings => Scenario.SettingsOf(Changes with { Threads = null });
}
