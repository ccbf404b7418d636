namespace FedActors.Runs.Tabular;

/// <summary>Computes analyses and trees with the tables of all sites in this process.</summary>
internal sealed class LocalStudies : ILocalKind
{
    /// <summary>The module's kinds: studies, and training with a review of each site's model.</summary>
    public static LocalKinds AndTraining { get; } = new(new LocalStudies(), new LocalRounds(() => new SiteReview()));

    public bool IsIn(ConfigSection root) => StudyRun.IsIn(root);

    public LocalRunHandle StartInProcess(LocalJob job, ConfigSection root, InProcessOptions? output, MessageSink messages)
    {
        if (output?.ProgressPath is not null && !StudyRun.TrainsModel(root))
        {
            throw new UsageException("--progress reports the scores of a training run and does not apply to an analysis run. "
                + "Use --json for machine-readable results.");
        }

        LocalStudyRun.RefuseContributions(output?.MeasuresContributions == true);
        return new InProcessStudy(job, root, output, messages);
    }

    public LocalRunHandle StartSimulated(LocalJob job, ConfigSection root, bool measuresContributions, MessageSink messages)
    {
        LocalStudyRun.RefuseContributions(measuresContributions);
        RefuseSeveralStudies(root);
        return new SimulatedStudy(job, root, messages);
    }

    public DrillSubject ReadSubject(LocalJob job, ConfigSection root)
    {
        using var file = new StudyFile(root, job.Overrides, SettingPlace.Simulate, MessageSink.None);
        RunOptions run = file.Options.Run;
        (string, long)[] sites = [.. file.SiteNames.Select((name, site) => (name, (long)file.CountRows(site)))];
        return new DrillSubject(run, sites, file.Contributing)
        {
            Accepting = file.SiteNames.Count - file.Declining.Length,
            Needed = run.SelectsAll ? root.Int("run.members-min", 1) : file.SiteNames.Count,
        };
    }

    public double? MeasureSeconds(LocalJob job, double secondsMax)
    {
        var trial = new SimulatedStudy(job, job.LoadForSimulator(), MessageSink.None) { ComparesSites = false };
        return trial.Wait().Study is null ? null : trial.Simulated.Elapsed.TotalSeconds;
    }

    public IFaultTrials OpenFaultTrials(LocalJob job, MessageSink messages, CancellationToken stop)
    {
        RefuseSeveralStudies(job.LoadForSimulator());
        return new StudyFaultTrials(messages, stop);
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
