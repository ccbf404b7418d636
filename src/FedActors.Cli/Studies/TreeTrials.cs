namespace FedActors.Cli.Studies;

/// <summary>Runs the trials of a sweep over boosted trees. The length of a trial is its number of trees.</summary>
/// <param name="cluster">The connection and the kit's directory, or null to simulate the trials.</param>
internal sealed class TreeTrials(string path, ScenarioOverrides overrides, (ClusterConnection Connection, string Kit)? cluster)
{
    // Run names include a timestamp, so that they do not collide with the runs of an earlier sweep.
    private readonly string _begun = cluster is null ? "trial"
        : DateTimeOffset.UtcNow.ToString("MMddHHmmss", CultureInfo.InvariantCulture);
    private readonly Dictionary<Trial, string> _runs = [];

    public TrialResult Train(Trial trial, int trees, ModelMeasure? by, CancellationToken stop)
    {
        ScenarioOverrides changes = Of(trial, $"{SweepPlan.TreeCount}={trees}");
        ConfigSection root = ConfigurationLoader.Load(path, Scenario.SettingsOf(changes));
        string name = $"{SweepPlan.ReadTrees(root, cluster is not null).Name}-{_begun}-{trial.Number}";
        _runs[trial] = name = _runs.ContainsKey(trial) ? $"{name}-{trees}" : name;
        root = ConfigurationLoader.Load(path, [.. Scenario.SettingsOf(changes), HoconDocument.Assignment("name", name)]);
        long began = Environment.TickCount64;
        (TreeSummary? model, string? failure) = cluster is { Connection: var connection } ? Start(connection, root, stop)
            : Simulate(root, changes, stop);
        TrialResult result = TrialResult.Of(
            trial, trees, model?.ValueOf("accuracy"), model?.ValueOf("loss"), metrics: null, by,
                (Environment.TickCount64 - began) / 1e3,
            model is null ? RunEndReason.Failed : RunEndReason.RoundsDone);
        return result with { Value = model?.ValueOf(result.By.Name()), EndDetail = failure };
    }

    public string CommandOf(Trial trial) => cluster is { Kit: var kit }
        ? CommandText.Of("results", "--kit", kit, "--run", _runs[trial], "--to", "DIR")
        : CommandText.Of(["run", path, .. CommandText.Changes(Of(trial))]);

    private static (TreeSummary?, string?) Start(ClusterConnection connection, ConfigSection root, CancellationToken stop)
    {
        string run = new ClusterRunner(connection).Submit(SweepPlan.ReadTrees(root, isOnCluster: true), stop).Name;
        try
        {
            StoredStudy study = ClusterResults.WaitForStudy(connection, run, stop);
            return study.Result.Partial is { } partial ? (null, partial.Notice()) : (TreeSummary.Of(study.Result), null);
        }
        catch (ProblemException error) when (error.Problem.Reason == Reasons.RunEnded)
        {
            return (null, error.Problem.Detail);
        }
    }

    private (TreeSummary?, string?) Simulate(ConfigSection root, ScenarioOverrides changes, CancellationToken stop)
    {
        // The sweep has already warned of the settings, and prints one line for each trial.
        var exportFailures = new MessageSink((kind, text) => ErrorLine.Warn(kind == MessageKind.ExportFailure ? [text] : []));
        using var run = new SimulatedStudy(new LocalJob(path, changes), root, exportFailures) { ComparesSites = false };
        run.Wait(cancellation: stop);
        QueryOutcome outcome = run.Simulated.Outcome;
        stop.ThrowIfCancellationRequested();
        return outcome.Result is { } json ? (TreeSummary.Of(json), null) : (null, outcome.End.Detail);
    }

    private ScenarioOverrides Of(Trial trial, params string[] more) =>
        overrides with { Settings = [.. overrides.Settings, .. trial.Settings, .. more] };
}
