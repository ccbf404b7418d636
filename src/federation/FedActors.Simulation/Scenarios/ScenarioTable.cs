using FedActors.Hocon;

namespace FedActors.Simulation.Scenarios;

/// <summary>A scenario that is run once for every combination of the values of two settings.</summary>
internal sealed record ScenarioTable(TableAxis Rows, TableAxis Columns)
{
    internal static ScenarioTable None { get; } = new(new TableAxis("", []), new TableAxis("", []));

    /// <summary>
    /// Returns the table of setting combinations that a scenario file defines, or null if the file defines a single run.
    /// </summary>
    public static ScenarioTable? Find(string? path, ScenarioOverrides overrides) =>
        ScenarioSettings.Table.Read(ConfigurationLoader.Load(path, overrides.Settings).Section("table"), None) is { Rows.Values.Count: > 0 } table ? table : null;

    /// <summary>Returns the settings that have no effect in any of the table's runs.</summary>
    public IneffectiveSetting[] Ineffective(string path, ScenarioOverrides overrides) =>
        IneffectiveSettings.InAll(Cells(overrides).Select(cell => Scenario.Ineffective(path, cell.Overrides)));

    /// <summary>Runs the scenario for each combination of values, row by row.</summary>
    /// <param name="stop">Stops the current run after its current round, and skips the remaining runs.</param>
    public IEnumerable<ComparedRun> Run(string path, ScenarioOverrides overrides, CancellationToken stop)
    {
        Scenario? before = null;
        foreach ((string row, string column, ScenarioOverrides own) in Cells(overrides))
        {
            before = Scenario.Load(path, own, before);
            RunSummary summary = ScenarioRun.Run(before, new RunLog(() => 0), stop, surveysCentres: false).Summary;
            stop.ThrowIfCancellationRequested();
            yield return new ComparedRun(row, column, summary.Accuracy, summary.Loss, summary.CommittedRounds, summary.Reason);
        }
    }

    private IEnumerable<(string Row, string Column, ScenarioOverrides Overrides)> Cells(ScenarioOverrides overrides) => Rows.Values.SelectMany(
        _ => Columns.Values,
        (row, column) => (row, column, overrides with
        {
            Settings = [.. overrides.Settings, HoconDocument.Assignment(Rows.Setting, row), HoconDocument.Assignment(Columns.Setting, column)],
        }));
}

/// <summary>A setting and the values that it takes along one axis of a table.</summary>
/// <param name="Setting">The setting's path, for example <c>aggregation.rule</c>.</param>
internal sealed record TableAxis(string Setting, IReadOnlyList<string> Values);
