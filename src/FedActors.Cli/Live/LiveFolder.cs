namespace FedActors.Cli.Live;

/// <summary>
/// Plays the run of a folder from <c>init</c> on real processes. They get kits and a store of their own, so the folder's runs,
/// its sites' histories and their privacy budgets stay as they are.
/// </summary>
internal sealed class LiveFolder : Session
{
    private readonly ParseResult _parsed;
    private readonly LocalFederation _folder;

    public LiveFolder(ParseResult parsed, ScenarioOverrides overrides)
        : base(parsed)
    {
        (_parsed, _folder) = (parsed, new LocalFederation(overrides.Folder!));
        ScenarioRunOptions run = ReadRun(overrides);
        if (run.Options.Model.IsKnownToSites)
        {
            throw new UsageException("the sites have admitted this run's code only for their own federation. To run it on real "
                + $"processes, use {CommandText.Of("up", _folder.Root)}.");
        }

        LivePlan.Require(run);
        string[] sites = [.. overrides.Sites.Select(site => site.Name)];
        string roster = $"seed-node.sites=[{string.Join(',', sites.Select(HoconText.Quoted))}]";

        // The simulator numbers a study's sites by their names, and a fault may give that number.
        sites = run.Options is TrainingOptions ? sites : [.. sites.Order(StringComparer.Ordinal)];
        RunName = run.Options.Name;
        Plan = new LivePlan(FleetReader.Place(run.Cluster, sites.Length, sites), sites)
        {
            SeedSettings = [.. Scenario.SettingsOf(overrides with { Sites = [] }), roster],
        };
    }

    public string RunName { get; }

    public LivePlan Plan { get; }

    /// <returns>The exit code.</returns>
    public int Execute(LiveRun live, string output) => Interruptible(stop =>
    {
        stop.SayGoodbye = () => ErrorLine.Print("stopped without a result.");
        using var federation = new TemporaryFederation(
            "live", output, TemporaryFederation.Include(_folder.RunFile), Plan.Sites, _parsed.GetValue(SimulateCommand.Port));
        foreach (string site in Plan.Sites)
        {
            federation.Imitate(site, _folder.NodeFileOf(site));
        }

        (StoredStudy? Study, ScoredNetwork? Network, SavedRun? Files) result = default;
        if (live.Play(federation, (cluster, run) => result = Fetch(cluster, run, output, stop.Token), stop.Token) is { } stuck)
        {
            ErrorLine.Print(stuck);
            return ExitCode.Failed;
        }

        Say("");
        if (result.Files is { } files)
        {
            ResultsCommand.PrintNetwork(_parsed, result.Network!, result.Study, files);
        }
        else
        {
            StoredStudy study = result.Study!;
            ResultsCommand.Print(_parsed, study, [.. StudyFiles.Write(output, study.Result, study.Facts, ReportDirectory)]);
        }

        return ExitCode.Done;
    });

    private (StoredStudy? Study, ScoredNetwork? Network, SavedRun? Files) Fetch(
        ClusterConnection cluster, RunStatus status, string output, CancellationToken stop)
    {
        LiveOutput.SetModelAside(output);
        if (status.Phase != RunPhase.Ended)
        {
            return default;
        }

        (StoredStudy? study, ScoredNetwork? network) = ClusterResults.Fetch(cluster, status.RunId, waits: true, stop);
        network?.Summary?.RequireAnswers(status.RunId);
        var run = new ClusterRun(cluster, status.RunId);
        return (study, network, network is null ? null : SavedResults.SaveNetwork(run, study, output, ReportDirectory, stop));
    }

    private ScenarioRunOptions ReadRun(ScenarioOverrides overrides)
    {
        ConfigSection root = ConfigurationLoader.Load(_folder.RunFile, Scenario.SettingsOf(overrides));
        if (!StudyRun.IsIn(root))
        {
            return Scenario.ReadRuns(_folder.RunFile, overrides)[0];
        }

        FederationOptions options = StudyRun.ReadLocal(root, overrides.Sites);
        return new(root, options, ScenarioReader.ReadForQueries(root, options, _folder.Root), StartsAt: TimeSpan.Zero);
    }
}
