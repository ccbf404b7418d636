namespace FedActors.Cli.Commands;

/// <summary><c>fedactors simulate</c>: a whole federated run in virtual time, the same bits for the same seed.</summary>
internal static class SimulateCommand
{
    public static Command Build()
    {
        Argument<string> file = Options.ConfigurationFile("SCENARIO.conf");
        var changes = new ChangeOptions(
            "The run seed instead of the file's: one number decides the whole run.", "The data set's directory instead of the file's; any IDX set of the MNIST family fits.");
        return new DocumentedCommand("simulate", "Simulate a federated run in virtual time, from one seed number.",
            "fedactors simulate hocon/scenarios/stragglers.conf",
            "fedactors simulate hocon/scenarios/quickstart.conf --seed 7 --rounds 50 --report runs/quickstart-report",
            "fedactors simulate hocon/scenarios/concurrent-runs.conf",
            "fedactors simulate hocon/scenarios/byzantine.conf --report runs/byzantine")
        {
            file, changes.Chosen, Options.Json, Options.Report, Options.Contributions, Options.TensorBoard,
        }.Does(parsed =>
        {
            string path = ConfigurationFile.Require(parsed.GetValue(file)!);
            ScenarioOverrides overrides = changes.Of(parsed);
            ConfigSection root = ConfigurationLoader.Load(path, Scenario.SettingsOf(overrides));
            if (StudySettings.AreIn(root))
            {
                return new SimulatedStudySession(parsed).Execute(path, overrides, root);
            }

            ScenarioTable? table = ScenarioTable.Find(path, overrides);
            if (table is not null && parsed.GetValue(Options.TensorBoard) is { } directory)
            {
                throw new UsageException($"--tensorboard is {directory}, and {path} is a table of runs, of which only the ends are kept. Give a single run, or see --report.");
            }

            string repeat = CommandText.Of(["simulate", path, .. CommandText.Changes(overrides)]);
            return table is not null ? new ComparisonSession(parsed).Execute(table, path, overrides, repeat)
                : root.SectionList("concurrent.runs").Count > 0
                ? new ConcurrentSession(parsed).Execute(() => Load(path, overrides), repeat)
                : new TrainingSession(parsed).Execute(() => Load(path, overrides, parsed.GetValue(Options.Contributions)));
        });
    }

    private static Scenario Load(string path, ScenarioOverrides overrides)
    {
        SettingWarnings.Print(Scenario.Ineffective(path, overrides));
        foreach (ScenarioRunOptions run in Scenario.ReadRuns(path, overrides))
        {
            DownloadedImages.Require(run.Options.Data, overrides.DataDirectory);
        }

        return Scenario.Load(path, overrides);
    }

    private static TrainingJob Load(string path, ScenarioOverrides overrides, bool wantsContributions)
    {
        Scenario scenario = Load(path, overrides);
        string[] asked = wantsContributions ? ["--contributions"] : [];
        string Repeat(ulong? seed, params string[] more) => CommandText.Of(["simulate", path, .. CommandText.Changes(overrides with { Seed = seed ?? overrides.Seed }), .. asked, .. more]);
        return new TrainingJob
        {
            Options = scenario.Options with { Run = scenario.Run },
            IsVirtualTime = true,
            PartitionSvg = scenario.PartitionSvg,
            DataLines = scenario.DataLines,
            Run = (log, stop) => ScenarioRun.Run(scenario, log, stop, wantsContributions).Summary,
            Validate = (report, stop) => FoldValidation.Run(scenario.Options with { Run = scenario.Run }, scenario.Federated, (task, log) =>
            {
                SimulationResult fold = ScenarioRun.Run(scenario.With(task), log, stop, surveysCentres: false);
                return (fold.End, fold.Model);
            }, report, stop),
            RepeatCommand = summary => Repeat(summary?.Seed),
            HowToGoOn = committed => committed == 0
                ? $"start again: {Repeat(null)}"
                : $"a simulation is not resumed but repeated, the same rounds bit for bit: {Repeat(null)}",
            NextSteps = summary =>
            [
                $"{Repeat(summary.Seed)}   the same run again, the same bits",
                $"{Repeat(summary.Seed, "--report", $"runs/{scenario.Name}-report")}   with charts",
                // Regions are simulated, or clusters of their own.
                .. scenario.Cluster.Regions > 0 ? Array.Empty<string>() : [$"{CommandText.Of(["run", path, .. CommandText.Changes(overrides)])}   the same configuration on real time and threads"],
            ],
        };
    }
}
