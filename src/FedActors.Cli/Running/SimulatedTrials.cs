namespace FedActors.Cli.Running;

/// <summary>
/// Runs the trials of a sweep in virtual time. A trial reuses the previous trial's data if both trials have the same data
/// settings.
/// </summary>
internal sealed class SimulatedTrials(string path, ScenarioOverrides overrides, RunExport export)
{
    private readonly HashSet<Trial> _trained = [];
    private Scenario? _before;

    public TrialResult Train(Trial trial, int rounds, ModelMeasure? by, CancellationToken stop)
    {
        Scenario scenario = _before = Scenario.Load(path, Of(trial) with { Rounds = rounds }, _before);
        string name = $"{scenario.Options.Name}-trial-{trial.Number}{(_trained.Add(trial) ? "" : $"-{rounds}")}";
        var log = new RunLog(() => 0);
        RunSummary summary = export.Record(scenario.Options with { Name = name }, isVirtualTime: true, log,
            () => ScenarioRun.Run(scenario, log, stop, surveysCentres: by is not (null or ModelMeasure.Accuracy or ModelMeasure.Loss)).Summary);
        stop.ThrowIfCancellationRequested();

        // With run.best-by, a run's result is its best model instead of its last.
        ReportedRound? best = log.Rows.LastOrDefault(row => row.Round == summary.Best?.Round);
        TrialResult result = TrialResult.Of(trial, rounds, best?.Accuracy ?? summary.Accuracy, best?.Loss ?? summary.Loss, summary.Metrics, by, summary.VirtualSeconds, summary.Reason);
        double? kept = by == scenario.Options.Run.BestBy && !RunSummary.IsIncomplete(summary.Reason)
            ? summary.Best?.Value : null;
        return result with { EndDetail = summary.EndDetail, Value = result.Value ?? kept };
    }

    public string CommandOf(Trial trial) => CommandText.Of(["simulate", path, .. CommandText.Changes(Of(trial))]);

    private ScenarioOverrides Of(Trial trial) => overrides with { Settings = [.. overrides.Settings, .. trial.Settings] };
}
