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

        return new TrainingSession(parsed)
            .Execute(() => JobOf(parsed, SimulateCommand.Load(path, overrides), path, overrides, output));
    }

    private static TrainingJob JobOf(
        ParseResult parsed, Scenario scenario, string path, ScenarioOverrides overrides, string output)
    {
        TextWriter lines = parsed.WantsJson ? Console.Error : Console.Out;
        string inVirtualTime = CommandText.Of(["simulate", path, .. CommandText.Changes(overrides)]);
        var live = new LiveRun(new LivePlan(scenario, overrides), output, lines, dashboard =>
        {
            lines.WriteLine($"Dashboard: {dashboard.Link} (the link works once)");
            if (!parsed.WantsJson)
            {
                PageCommand.Open(dashboard.Link, parsed);
            }
        });
        return new TrainingJob
        {
            // The seed node exports the metrics.
            Options = scenario.Options with { Run = scenario.Run, Export = new() },
            IsVirtualTime = false,
            ShowsProgress = true,
            PartitionSvg = scenario.PartitionSvg,
            DataLines = scenario.DataLines,
            FleetLines = scenario.FleetLines,
            ModelPath = Path.Combine(output, LiveRun.ModelName),
            Train = (log, stop) => live.Play(path, log, stop),
            RepeatCommand = _ => $"{inVirtualTime} --live",
            HowToGoOn = _ => $"The processes were stopped. To start again: {inVirtualTime} --live",
            NextSteps = _ =>
            [
                $"{inVirtualTime}   the same scenario in virtual time",
                $"{CommandText.Of("simulate", Path.Combine(output, LiveRun.MeasuredName))}   the fleet as this run measured it",
            ],
        };
    }
}
