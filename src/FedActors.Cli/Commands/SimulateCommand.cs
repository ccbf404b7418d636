namespace FedActors.Cli.Commands;

/// <summary>
/// <c>fedactors simulate</c>: simulates a run in virtual time. The same random seed gives a bit-identical result.
/// </summary>
internal static class SimulateCommand
{
    private static readonly Option<bool> RunsDrill =
        Options.Flag("--drill", "Make one site slow, let one join late, and kill another and the leader.");

    public static Option<int?> Port { get; } =
        Options.Port("--port", "With --live: the seed node's port. Default: any free port.");

    /// <param name="playLive">Plays a scenario on real processes, given its path, its overrides and the output directory.</param>
    public static Command Build(Func<ParseResult, string, ScenarioOverrides, string?, int> playLive)
    {
        Option<bool> live = Options.Flag("--live", "Play the scenario on real processes on this machine, with the dashboard.");
        Option<string?> output = Options.Text("--out", "DIR", "Save the model or result in this new or empty directory. With "
            + "--live: where logs, model and measured scenario go, by default runs/NAME-live.");
        Argument<string> file = Options.ConfigurationFile("SCENARIO.conf");
        file.Description += " Or a folder from fedactors init, to simulate its run with its sites and their data.";
        var changes = new ChangeOptions(
            "Override the random seed, which determines the whole run.", "Override the data set's directory. Any IDX data set "
                + "in MNIST format works.");
        return new DocumentedCommand("simulate", "Simulate a run in virtual time, reproducibly from one random seed.",
            "fedactors simulate hocon/scenarios/stragglers.conf",
            "fedactors simulate hocon/scenarios/quickstart.conf --seed 7 --rounds 50 --report runs/quickstart-report",
            "fedactors simulate study --out rehearsed",
            "fedactors simulate study --set fleet.file=fleet.csv",
            "fedactors simulate study --drill --live",
            "fedactors simulate hocon/scenarios/fleet.conf --live",
            "fedactors simulate hocon/scenarios/concurrent-runs.conf",
            "fedactors simulate hocon/scenarios/byzantine.conf --report runs/byzantine")
        {
            file, changes.Chosen, Options.Json, Options.Report, Options.Contributions, Options.TensorBoard, live, RunsDrill,
            output, PageCommand.NoBrowser, Port, PageCommand.DashboardPort, Options.Verbose,
        }.Does(parsed =>
        {
            bool isLive = parsed.GetValue(live);
            if (!isLive && parsed.GetValue(PageCommand.NoBrowser))
            {
                throw new UsageException("--no-browser applies only with --live. For a report, use --report DIR.");
            }

            if (!isLive && Array.Find([Port, PageCommand.DashboardPort], port => parsed.GetValue(port) is not null) is { } idle)
            {
                throw new UsageException($"{idle.Name} applies only with --live, because virtual time needs no port.");
            }

            (string path, ScenarioOverrides overrides) = FolderRehearsal.Open(
                parsed.GetValue(file)!, changes.Of(parsed), isLive ? RehearsalKind.Live : RehearsalKind.Simulated);
            try
            {
                // Real processes play a file only in rounds.
                overrides = isLive ? overrides : ChangeOptions.ChooseModel(parsed, path, overrides);
                overrides = ChangeOptions.AskAboutSeries(path, overrides);
                ScenarioOverrides played = parsed.GetValue(RunsDrill)
                    ? Drill.AddTo(LocalStudies.AndTraining, path, overrides, new Terminal(parsed.WantsJson).Messages) : overrides;
                return (isLive ? playLive : Execute)(parsed, path, played, parsed.GetValue(output));
            }
            catch (HoconException error)
            {
                throw Scenario.ListErrors(error, path, overrides);
            }
        });
    }

    /// <summary>Returns the command line that plays the same scenario in virtual time.</summary>
    public static string[] ListArguments(ParseResult parsed, string path, ScenarioOverrides overrides)
    {
        string[] drill = parsed.GetValue(RunsDrill) ? [RunsDrill.Name] : [];
        return ["simulate", overrides.Folder ?? path, .. CommandText.Changes(overrides), .. drill];
    }

    private static int Execute(ParseResult parsed, string path, ScenarioOverrides overrides, string? output)
    {
        overrides = ChangeOptions.AdmitContributions(parsed, path, overrides);
        string repeat = CommandText.Of(ListArguments(parsed, path, overrides));
        overrides = output is null ? NameAfterFile(path, overrides) : overrides;
        if (SimulateSeveral(parsed, path, overrides, repeat, output) is { } code)
        {
            return code;
        }

        if (output is not null)
        {
            RequireUnused(output);
        }

        var terminal = new Terminal(parsed.WantsJson);
        var runner = new SimulationRunner(LocalStudies.AndTraining, terminal.Messages)
        {
            MeasuresContributions = parsed.GetValue(Options.Contributions),
        };
        using LocalRunHandle run = runner.Start(new RunJob { File = path, Overrides = overrides });
        if (run is SimulatedStudy study)
        {
            return new StudySession(parsed).Execute(study, repeat, output);
        }

        return new TrainingSession(parsed, terminal) { ModelDirectory = output }.Execute(
            (LocalTrainingRun)run,
            backend => Describe((SimulatedTraining)backend, parsed, path, overrides, output));
    }

    /// <summary>
    /// Names an unnamed scenario after its file. This is only for runs that save nothing, because a stored model or run records
    /// its name. A scenario in which runs refer to each other by name also keeps the default.
    /// </summary>
    public static ScenarioOverrides NameAfterFile(string path, ScenarioOverrides overrides)
    {
        ConfigSection root = ConfigurationLoader.Load(path, Scenario.SettingsOf(overrides));
        string name = Path.GetFileNameWithoutExtension(path);
        bool keepsName = root.HasValue("name") || SimulationRunner.HasConcurrentRuns(root)
            || root.SectionList("faults.script").Any(fault => fault.HasValue("run"));
        return keepsName || name.Length is 0 or > FederationSettings.NameLengthMax
            ? overrides : overrides with { Implied = [.. overrides.Implied, $"name={HoconText.Quoted(name)}"] };
    }

    /// <summary>Simulates a comparison of runs, or concurrent runs.</summary>
    /// <returns>The exit code, or null if the file describes a single run.</returns>
    private static int? SimulateSeveral(
        ParseResult parsed, string path, ScenarioOverrides overrides, string repeat, string? output)
    {
        ConfigSection root = ConfigurationLoader.Load(path, Scenario.SettingsOf(overrides));
        if (StudyRun.IsIn(root))
        {
            return null;
        }

        ScenarioTable? table = ScenarioTable.Find(path, overrides);
        if (output is not null && (table is not null || SimulationRunner.HasConcurrentRuns(root)))
        {
            throw new UsageException($"--out saves the model of one run, but {path} describes several. Remove --out.");
        }

        if (table is not null)
        {
            if (parsed.GetValue(Options.TensorBoard) is { } directory)
            {
                throw new UsageException($"--tensorboard is {directory}, but {path} compares several runs and keeps only their "
                    + "final results. Simulate a single run, or use --report.");
            }

            return new ComparisonSession(parsed).Execute(table, path, overrides, repeat);
        }

        return SimulationRunner.HasConcurrentRuns(root)
            ? new ConcurrentSession(parsed).Execute(() => SimulationRunner.LoadScenario(path, overrides, Terminal.Errors), repeat)
            : null;
    }

    /// <summary>A simulated model must not replace a real one.</summary>
    private static void RequireUnused(string output)
    {
        OutputPlace.RequireDirectory("--out", output);
        if (Directory.Exists(output) && Directory.EnumerateFileSystemEntries(output).Any())
        {
            throw new UsageException($"--out is {output}, which is not empty. Specify a new or empty directory.");
        }
    }

    private static TrainingJob Describe(
        SimulatedTraining training, ParseResult parsed, string path, ScenarioOverrides overrides, string? output)
    {
        bool suggestsSaving = overrides.Folder is not null && output is null;
        string[] asked = parsed.GetValue(Options.Contributions) ? ["--contributions"] : [];
        string Repeat(ulong? seed, params string[] more) =>
            CommandText.Of([.. ListArguments(parsed, path, overrides with { Seed = seed ?? overrides.Seed }), .. asked, .. more]);
        string[] inRealTime = overrides.Folder is { } folder ? ["up", folder] : ["run", path, .. CommandText.Changes(overrides)];
        string what = overrides.Folder is null ? "the same configuration" : "the folder's run";
        return new TrainingJob
        {
            Options = training.Options,
            IsVirtualTime = true,
            RepeatCommand = summary => Repeat(summary?.Seed),
            HowToGoOn = committed => committed == 0
                ? $"start again: {Repeat(null)}"
                : $"a simulation cannot be resumed, but repeating it gives identical rounds: {Repeat(null)}",
            NextSteps = summary =>
            [
                $"{Repeat(summary.Seed)}   repeat the run, with identical results",
                .. parsed.GetValue(Options.Report) is null
                    ? [$"{Repeat(summary.Seed, "--report", $"runs/{training.Options.Name}-report")}   repeat the run and write a "
                        + "report with charts"]
                    : Array.Empty<string>(),
                .. suggestsSaving
                    ? [$"{Repeat(summary.Seed, "--out", $"runs/{training.Options.Name}-simulated")}   repeat the run and save "
                        + "its model"]
                    : Array.Empty<string>(),
                // "fedactors run" does not support regions. Regions are either simulated or deployed as separate clusters.
                .. training.HasRegions ? Array.Empty<string>() : [$"{CommandText.Of(inRealTime)}   {what} in real time"],
            ],
        };
    }
}
