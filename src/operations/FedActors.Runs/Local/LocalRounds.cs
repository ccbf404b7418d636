namespace FedActors.Runs.Local;

/// <summary>Trains in rounds. It takes any file, so it is the last of the <see cref="LocalKinds"/>.</summary>
/// <param name="createReview">Creates what a module adds to each run; null without a module.</param>
internal sealed class LocalRounds(Func<ITrainingReview>? createReview = null) : ILocalKind
{
    public bool IsIn(ConfigSection root) => true;

    public LocalRunHandle StartInProcess(LocalJob job, ConfigSection root, InProcessOptions? output, MessageSink messages) =>
        new LocalTrainingRun(() => InProcessTraining.Load(job, root, output, messages), createReview?.Invoke(), messages)
        {
            ProgressPath = output?.ProgressPath, NameSite = job.NameSite,
        };

    public LocalRunHandle StartSimulated(LocalJob job, ConfigSection root, bool measuresContributions, MessageSink messages)
    {
        if (SimulationRunner.HasConcurrentRuns(root) || ScenarioTable.Find(job.File, job.Overrides) is not null)
        {
            throw new UnsupportedByRunnerException(
                $"{job.File ?? "the job"} describes several runs, but a job is one run. Remove table and concurrent.runs.");
        }

        SimulatedTraining Load() => new(SimulationRunner.LoadScenario(job.File, job.Overrides, messages), measuresContributions);
        return new LocalTrainingRun(Load, createReview?.Invoke(), messages) { NameSite = job.NameSite };
    }

    public DrillSubject ReadSubject(LocalJob job, ConfigSection root)
    {
        Scenario scenario = SimulationRunner.LoadScenario(job.File, job.Overrides with { Ledgers = null }, MessageSink.None);
        FederatedTask task = scenario.Federated;
        using TrainerProcesses? processes = task.Processes;
        (string Name, long Rows)[] sites =
        [
            .. from site in Enumerable.Range(0, task.Centres)
               let name = scenario.NameOf(site) ?? task.SiteNames?[site] ?? $"site-{site}"
               select (name, task.ExpectedExamplesOf(new ClientId(site))),
        ];
        string[] accepting = [.. sites.Select(site => site.Name).Except(task.Declining)];
        RunOptions run = scenario.Options.Run;
        return new DrillSubject(run, sites, accepting)
        {
            Accepting = accepting.Length,
            Needed = Math.Max(root.Int("run.members-min", 1), Math.Max(run.UploadsMin, Steering.MaskedMin(run))),
        };
    }

    public IFaultTrials OpenFaultTrials(LocalJob job, MessageSink messages, CancellationToken stop)
    {
        SimulationRunner.Prepare(job.File, job.Overrides, messages);
        return new RoundFaultTrials(stop);
    }

    public double? MeasureSeconds(LocalJob job, double secondsMax)
    {
        ScenarioOverrides given = job.Overrides;
        ScenarioOverrides bounded = given with { Settings = [.. given.Settings, $"run.time-budget={secondsMax:0}s"] };
        using var training = new SimulatedTraining(Scenario.Load(job.File, bounded), measuresContributions: false);
        UnscoredRun trained = training.Train(new RunLog(() => 0, barsMax: 0), CancellationToken.None);
        return trained.End.Reason == RunEndReason.Failed ? null : trained.Summary.VirtualSeconds;
    }
}
