namespace FedActors.Runs.Local;

/// <summary>Executes runs in virtual time. The same job and random seed give a bit-identical result.</summary>
internal sealed class SimulationRunner(LocalKinds kinds, MessageSink messages) : Runner
{
    public bool MeasuresContributions { get; init; }

    public override LocalRunHandle Start(RunJob job, CancellationToken cancellation = default)
    {
        cancellation.ThrowIfCancellationRequested();
        LocalJob local = LocalJob.From(job);
        ConfigSection root = local.LoadForSimulator();
        return kinds.Find(root).StartSimulated(local, root, MeasuresContributions, messages);
    }

    public static bool HasConcurrentRuns(ConfigSection root) => root.SectionList("concurrent.runs").Count > 0;

    /// <summary>Reads a scenario file and loads its data, which it first downloads if necessary.</summary>
    public static Scenario LoadScenario(string? path, ScenarioOverrides overrides, MessageSink messages)
    {
        Prepare(path, overrides, messages);
        return Scenario.Load(path, overrides);
    }

    /// <summary>Reports a scenario's ineffective settings, and downloads its data if necessary.</summary>
    public static void Prepare(string? path, ScenarioOverrides overrides, MessageSink messages)
    {
        SettingWarnings.Report(Scenario.Ineffective(path, overrides), messages);
        foreach (ScenarioRunOptions run in Scenario.ReadRuns(path, overrides))
        {
            DownloadedImages.Require(run.Options.Data, overrides.DataDirectory, messages);
        }
    }
}
