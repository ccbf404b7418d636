namespace FedActors.Cli.Live;

/// <summary><c>fedactors simulate --live</c>: the same scenario file or folder, on real seed and node processes.</summary>
internal static class LiveSimulation
{
    public static int Execute(ParseResult parsed, string path, ScenarioOverrides overrides, string? output)
    {
        if (parsed.GetValue(Options.Contributions))
        {
            throw new UsageException("--live cannot measure --contributions; remove one of them.");
        }

        if (overrides.Folder is not null)
        {
            var folder = new LiveFolder(parsed, overrides);
            output = ChooseOutput(output, folder.RunName);
            return folder.Execute(Prepare(parsed, folder.Plan), output);
        }

        if (StudyRun.IsIn(ConfigurationLoader.Load(path, Scenario.SettingsOf(overrides))))
        {
            throw new UsageException("the nodes of this run need a table and a policy each. Create them with fedactors init, "
                + "and give its folder to simulate --live.");
        }

        ScenarioRunOptions run = Scenario.ReadRuns(path, overrides)[0];
        LivePlan.Require(run);
        output = ChooseOutput(output, run.Options.Name);
        var terminal = new Terminal(parsed.WantsJson);
        LiveTraining Load() => new(
            SimulationRunner.LoadScenario(path, overrides, Terminal.Errors), path, overrides, output,
            parsed.GetValue(SimulateCommand.Port), plan => Prepare(parsed, plan));
        using var training = new LocalTrainingRun(Load, new SiteReview(), terminal.Messages);
        return new TrainingSession(parsed, terminal)
            .Execute(training, backend => Describe(backend, parsed, path, overrides, output));
    }

    private static string ChooseOutput(string? output, string run)
    {
        output ??= Path.Combine("runs", $"{(SiteNames.IsName(run) ? run : "scenario")}-live");
        OutputPlace.RequireDirectory("--out", output);
        if (Directory.Exists(output) && Directory.EnumerateFileSystemEntries(output).Any()
            && !File.Exists(Path.Combine(output, $"{LocalFederation.SeedName}.log")))
        {
            throw new UsageException(
                $"{output} holds files that are not from an earlier live run. Name another directory with --out.");
        }

        return output;
    }

    private static LiveRun Prepare(ParseResult parsed, LivePlan plan)
    {
        TextWriter lines = parsed.WantsJson ? Console.Error : Console.Out;
        return new LiveRun(plan, lines, dashboard =>
        {
            lines.WriteLine($"Dashboard: {dashboard.Link} (the link works once)");
            if (!parsed.WantsJson)
            {
                PageCommand.Open(dashboard.Link, parsed);
            }
        })
        {
            DashboardPort = parsed.GetValue(PageCommand.DashboardPort),
        };
    }

    private static TrainingJob Describe(
        TrainingBackend backend, ParseResult parsed, string path, ScenarioOverrides overrides, string output)
    {
        string inVirtualTime = CommandText.Of(SimulateCommand.ListArguments(parsed, path, overrides));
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
                $"{CommandText.Of("simulate", Path.Combine(output, LiveTraining.MeasuredName))}   the fleet as this run "
                    + "measured it",
            ],
        };
    }
}
