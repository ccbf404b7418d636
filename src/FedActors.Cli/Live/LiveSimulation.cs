namespace FedActors.Cli.Live;

/// <summary><c>fedactors simulate --live</c>: the same scenario file, on real seed and node processes.</summary>
internal static class LiveSimulation
{
    public static int Execute(ParseResult parsed, string path, ScenarioOverrides overrides, string? output)
    {
        ScenarioRunOptions run = StudyRun.IsIn(ConfigurationLoader.Load(path, Scenario.SettingsOf(overrides)))
            ? throw new UsageException(
                "--live plays training runs. For analyses and trees on real processes, use fedactors init and up.")
            : parsed.GetValue(Options.Contributions)
                ? throw new UsageException("--live cannot measure --contributions; remove one of them.")
            : Scenario.ReadRuns(path, overrides)[0];
        LivePlan.Require(run);
        output ??= Path.Combine("runs", $"{(SiteNames.IsName(run.Options.Name) ? run.Options.Name : "scenario")}-live");
        OutputPlace.RequireDirectory("--out", output);
        if (Directory.Exists(output) && Directory.EnumerateFileSystemEntries(output).Any()
            && !File.Exists(Path.Combine(output, $"{LocalFederation.SeedName}.log")))
        {
            throw new UsageException(
                $"{output} holds files that are not from an earlier live run. Name another directory with --out.");
        }

        var terminal = new Terminal(parsed.WantsJson);
        using var training = new LocalTrainingRun(() => Load(parsed, path, overrides, output), terminal.Messages);
        return new TrainingSession(parsed, terminal).Execute(training, backend => Describe(backend, path, overrides, output));
    }

    private static LiveTraining Load(ParseResult parsed, string path, ScenarioOverrides overrides, string output)
    {
        Scenario scenario = SimulationRunner.LoadScenario(path, overrides, Terminal.Errors);
        TextWriter lines = parsed.WantsJson ? Console.Error : Console.Out;
        var live = new LiveRun(new LivePlan(scenario, overrides), output, lines, dashboard =>
        {
            lines.WriteLine($"Dashboard: {dashboard.Link} (the link works once)");
            if (!parsed.WantsJson)
            {
                PageCommand.Open(dashboard.Link, parsed);
            }
        });
        return new LiveTraining(scenario, live, path, output);
    }

    private static TrainingJob Describe(TrainingBackend backend, string path, ScenarioOverrides overrides, string output)
    {
        string inVirtualTime = CommandText.Of(["simulate", path, .. CommandText.Changes(overrides)]);
        return new TrainingJob
        {
            Options = backend.Options,
            IsVirtualTime = false,
            ShowsProgress = true,
            RepeatCommand = _ => $"{inVirtualTime} --live",
            HowToGoOn = _ => $"The processes were stopped. To start again: {inVirtualTime} --live",
            NextSteps = _ =>
            [
                $"{inVirtualTime}   the same scenario in virtual time",
                $"{CommandText.Of("simulate", Path.Combine(output, LiveRun.MeasuredName))}   the fleet as this run measured it",
            ],
        };
    }

    private sealed class LiveTraining(Scenario scenario, LiveRun live, string path, string output) : TrainingBackend
    {
        // The seed node exports the metrics.
        public override FederationOptions Options { get; } = scenario.Options with { Run = scenario.Run, Export = new() };

        public override FederatedTask Task => scenario.Federated;

        public override bool IsVirtualTime => false;

        public override string? PartitionSvg => scenario.PartitionSvg;

        public override IEnumerable<string> FleetLines => scenario.FleetLines;

        public override string ModelPath => Path.Combine(output, LiveRun.ModelName);

        public override UnscoredRun Train(RunLog log, CancellationToken stop) => live.Play(path, log, stop);

        public override (RunEnd End, ModelVector? Model) TrainFold(FederatedTask fold, RunLog log, CancellationToken stop) =>
            throw new InvariantBrokenException("A live plan has accepted cross-validation.");
    }
}
