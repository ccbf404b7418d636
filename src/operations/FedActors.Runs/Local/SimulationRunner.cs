namespace FedActors.Runs.Local;

/// <summary>Executes runs in virtual time. The same job and random seed give a bit-identical result.</summary>
internal sealed class SimulationRunner(MessageSink messages) : Runner
{
    public bool MeasuresContributions { get; init; }

    public override LocalRunHandle Start(RunJob job, CancellationToken cancellation = default)
    {
        cancellation.ThrowIfCancellationRequested();
        LocalJob local = LocalJob.From(job);
        ConfigSection root = local.LoadForSimulator();
        if (StudyRun.IsIn(root))
        {
            LocalStudyRun.RefuseContributions(MeasuresContributions);
            RefuseSeveralStudies(root);
            return new SimulatedStudy(local, root, messages);
        }

        if (HasConcurrentRuns(root) || ScenarioTable.Find(local.File, local.Overrides) is not null)
        {
            throw new UnsupportedByRunnerException(
                $"{local.File ?? "the job"} describes several runs, but a job is one run. Remove table and concurrent.runs.");
        }

        return new LocalTrainingRun(
            () => new SimulatedTraining(LoadScenario(local.File, local.Overrides, messages), MeasuresContributions), messages)
        {
            NameSite = local.NameSite,
        };
    }

    public static bool HasConcurrentRuns(ConfigSection root) => root.SectionList("concurrent.runs").Count > 0;

    /// <summary>Reads a scenario file and loads its data, which it first downloads if necessary.</summary>
    public static Scenario LoadScenario(string? path, ScenarioOverrides overrides, MessageSink messages)
    {
        SettingWarnings.Report(Scenario.Ineffective(path, overrides), messages);
        foreach (ScenarioRunOptions run in Scenario.ReadRuns(path, overrides))
        {
            DownloadedImages.Require(run.Options.Data, overrides.DataDirectory, messages);
        }

        return Scenario.Load(path, overrides);
    }

    private static void RefuseSeveralStudies(ConfigSection root)
    {
        if (Array.Find(["concurrent.runs", "table"], root.HasValue) is { } setting)
        {
            throw root.Error(setting, "this setting compares or schedules training runs, but an analysis or tree run is "
                + "simulated on its own; remove the setting.");
        }
    }
}
