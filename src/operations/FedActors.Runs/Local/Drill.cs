namespace FedActors.Runs.Local;

/// <summary>A ready-made scenario for any run: a straggler, a newcomer, a death and a failover.</summary>
internal static class Drill
{
    private const int SitesMin = 3, Slowdown = 6, JoinSeconds = 1, DeathSeconds = 24, LeaderSeconds = 28, ReturnSeconds = 32;

    // Every machine is slowed to this pace, whatever its rows, and further until the run lasts long enough to meet the faults.
    private const double PassesPerSecond = 8, RunSecondsMin = 1.4 * LeaderSeconds;

    private static readonly string[] Own = ["fleet", "faults", "membership", "table", "concurrent"];

    /// <summary>Returns the overrides with the scenario's settings. Those of the user prevail.</summary>
    /// <exception cref="UsageException">The run has too few sites, or has a scenario already.</exception>
    public static ScenarioOverrides AddTo(string path, ScenarioOverrides overrides, MessageSink messages)
    {
        ConfigSection root = new LocalJob(path, overrides).LoadForSimulator();
        if (Array.Find(Own, root.HasValue) is { } stated)
        {
            throw new UsageException($"--drill chooses who is present in one run, and what fails. Remove {stated} or --drill.");
        }

        Subject run = StudyRun.IsIn(root) ? ReadStudy(root, overrides) : ReadTraining(root, path, overrides);
        string[] sites = run.Contributing;
        if (sites.Length < SitesMin)
        {
            string[] others = [.. run.Sites.Select(site => site.Name).Except(sites)];
            string cause =
                others is [] ? "" : $" Sites that decline or have too few rows do not count: {string.Join(", ", others)}.";
            throw new UsageException($"--drill needs {SitesMin} or more sites, but found {sites.Length}.{cause}");
        }

        (string newcomer, string victim, string straggler) = (sites[0], sites[^2], sites[^1]);
        Dictionary<string, string> faults = new()
        {
            [newcomer] = $"joins = {JoinSeconds}s",
            [victim] = run.NeedsAll ? $"outages = [\"{DeathSeconds}s..{ReturnSeconds}s\"]" : $"outages = [\"{DeathSeconds}s..\"]",
            [straggler] = $"slowdowns = [\"0s.. x{Slowdown}\"]",
        };
        messages.Inform($"Drill: {straggler} is {Slowdown} times slower, {newcomer} starts at {JoinSeconds} s, {victim} dies at "
            + $"{DeathSeconds} s, and the leader is killed at {LeaderSeconds} s."
            + (run.NeedsAll ? $" This run waits for all sites, so {victim} returns at {ReturnSeconds} s." : ""));
        ScenarioOverrides tried = Script(run, faults, PassesPerSecond, overrides) with { Ledgers = null };
        double seconds = StudyRun.IsIn(root) ? MeasureStudy(new LocalJob(path, tried)) : MeasureTraining(path, tried);
        return Script(run, faults, PassesPerSecond * Math.Min(1, seconds / RunSecondsMin), overrides);
    }

    private static ScenarioOverrides Script(
        Subject run, Dictionary<string, string> faults, double passesPerSecond, ScenarioOverrides overrides)
    {
        string Describe((string Name, long Rows) site) => $"{{ name = {HoconText.Quoted(site.Name)}, "
            + $"speed = {Math.Max(1L, (long)(passesPerSecond * site.Rows))}, {faults.GetValueOrDefault(site.Name)} }}";
        List<string> settings =
        [
            $"fleet.sites=[{string.Join(", ", run.Sites.Select(Describe))}]",
            $"faults.script=[{{ at = {LeaderSeconds}s, kind = aggregator-crash, duration = 1s }}]",
            "devices.overhead=0s", "network.latency=1ms",
        ];
        if (run is { NeedsAll: false, Options.SelectsAll: true })
        {
            settings.Add($"run.members-expected={run.Accepting - 1}");
        }

        if (run.Options.IsAutoPaced)
        {
            settings.Add("run.deadline-min=100ms");
        }

        return overrides with { Implied = [.. overrides.Implied, .. settings] };
    }

    /// <summary>Simulates the run, and returns its length in seconds. A slower pace cannot help a run that fails.</summary>
    private static double MeasureStudy(LocalJob job)
    {
        var trial = new SimulatedStudy(job, job.LoadForSimulator(), MessageSink.None) { ComparesSites = false };
        return trial.Wait().Study is null ? RunSecondsMin : trial.Simulated.Elapsed.TotalSeconds;
    }

    /// <summary>Like <see cref="MeasureStudy"/>, but stops the run once it is known to be long enough.</summary>
    private static double MeasureTraining(string path, ScenarioOverrides overrides)
    {
        ScenarioOverrides bounded = overrides with { Settings = [.. overrides.Settings, $"run.time-budget={RunSecondsMin:0}s"] };
        Scenario scenario = Scenario.Load(path, bounded);
        using var training = new SimulatedTraining(scenario, measuresContributions: false);
        UnscoredRun trained = training.Train(new RunLog(() => 0, barsMax: 0), CancellationToken.None);
        return trained.End.Reason == RunEndReason.Failed ? RunSecondsMin : trained.Summary.VirtualSeconds;
    }

    private static Subject ReadStudy(ConfigSection root, ScenarioOverrides overrides)
    {
        using var file = new StudyFile(root, overrides, SettingPlace.Simulate, MessageSink.None);
        RunOptions run = file.Options.Run;
        return new Subject(run, [.. file.SiteNames.Select((name, site) => (name, file.CountRows(site)))], file.Contributing)
        {
            Accepting = file.SiteNames.Count - file.Declining.Length,
            Needed = run.SelectsAll ? root.Int("run.members-min", 1) : file.SiteNames.Count,
        };
    }

    private static Subject ReadTraining(ConfigSection root, string path, ScenarioOverrides overrides)
    {
        Scenario scenario = SimulationRunner.LoadScenario(path, overrides with { Ledgers = null }, MessageSink.None);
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
        return new Subject(run, sites, accepting)
        {
            Accepting = accepting.Length,
            Needed = Math.Max(root.Int("run.members-min", 1), Math.Max(run.UploadsMin, Steering.MaskedMin(run))),
        };
    }

    /// <summary>What a drill must know about a run.</summary>
    /// <param name="Contributing">The sites that can be struck, because the run uses their rows.</param>
    private sealed record Subject(RunOptions Options, (string Name, long Rows)[] Sites, string[] Contributing)
    {
        public required int Accepting { get; init; }

        /// <summary>The number of sites without which the run cannot continue.</summary>
        public required int Needed { get; init; }

        public bool NeedsAll => Needed >= Accepting;
    }
}
