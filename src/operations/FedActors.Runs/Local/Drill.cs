namespace FedActors.Runs.Local;

/// <summary>A ready-made scenario for any tables: a straggler, a newcomer, a death and a failover.</summary>
internal static class Drill
{
    private const int SitesMin = 3, Slowdown = 6, JoinSeconds = 1, DeathSeconds = 24, LeaderSeconds = 28;

    // Every machine is slowed to this pace, whatever its rows, and further until the run lasts long enough to meet the faults.
    private const double QueriesPerSecond = 8, RunSecondsMin = 1.4 * LeaderSeconds;

    private static readonly string[] Own = ["fleet", "faults", "membership", "run.members-min"];

    /// <summary>Returns the overrides with the scenario's settings. Those of the user prevail.</summary>
    /// <exception cref="UsageException">The run cannot continue through these faults, or has a scenario already.</exception>
    public static ScenarioOverrides AddTo(string path, ScenarioOverrides overrides, MessageSink messages)
    {
        using StudyFile file = Load(path, overrides);
        string[] sites = file.Contributing;
        if (sites.Length < SitesMin)
        {
            string[] others = [.. file.SiteNames.Except(sites)];
            string cause =
                others is [] ? "" : $" Sites that decline or have too few rows do not count: {string.Join(", ", others)}.";
            throw new UsageException($"--drill needs {SitesMin} or more sites, but found {sites.Length}.{cause}");
        }

        (string newcomer, string victim, string straggler) = (sites[0], sites[^2], sites[^1]);
        Dictionary<string, string> faults = new()
        {
            [newcomer] = $"joins = {JoinSeconds}s",
            [victim] = $"outages = [\"{DeathSeconds}s..\"]",
            [straggler] = $"slowdowns = [\"0s.. x{Slowdown}\"]",
        };
        messages.Inform($"Drill: {straggler} is {Slowdown} times slower, {newcomer} starts at {JoinSeconds} s, {victim} dies at "
            + $"{DeathSeconds} s, and the leader is killed at {LeaderSeconds} s.");
        ScenarioOverrides tried = Script(file, faults, QueriesPerSecond, overrides);
        var trial = new LocalJob(path, tried with { Ledgers = null });
        return Script(file, faults, QueriesPerSecond * MeasureLength(trial), overrides);
    }

    private static ScenarioOverrides Script(
        StudyFile file, Dictionary<string, string> faults, double queriesPerSecond, ScenarioOverrides overrides)
    {
        List<string> sites = file.SiteNames;
        string Describe(string site, int number) => $"{{ name = {HoconText.Quoted(site)}, "
            + $"speed = {Math.Max(1L, (long)(queriesPerSecond * file.CountRows(number)))}, {faults.GetValueOrDefault(site)} }}";
        return overrides with
        {
            Settings =
            [
                $"fleet.sites=[{string.Join(", ", sites.Select(Describe))}]",
                $"faults.script=[{{ at = {LeaderSeconds}s, kind = aggregator-crash, duration = 1s }}]",
                $"run.members-expected={sites.Count - file.Declining.Length - 1}",
                "run.deadline-min=100ms", "devices.overhead=0s", "network.latency=1ms",
                .. overrides.Settings,
            ],
        };
    }

    /// <summary>Simulates the run, and returns the share of the needed time that it lasts, up to 1.</summary>
    private static double MeasureLength(LocalJob job)
    {
        var trial = new SimulatedStudy(job, job.LoadForSimulator(), MessageSink.None) { ComparesSites = false };
        return trial.Wait().Study is null ? 1 : Math.Min(1, trial.Simulated.Elapsed.TotalSeconds / RunSecondsMin);
    }

    private static StudyFile Load(string path, ScenarioOverrides overrides)
    {
        ConfigSection root = new LocalJob(path, overrides).LoadForSimulator();
        if (Array.Find(Own, root.HasValue) is { } stated)
        {
            throw new UsageException($"--drill chooses who is present, and what fails. Remove {stated} or --drill.");
        }

        StudyFile? file = StudyRun.IsIn(root) ? new(root, overrides, SettingPlace.Simulate, MessageSink.None) : null;
        if (file is not { Options.Run.SelectsAll: true })
        {
            file?.Dispose();
            throw new UsageException("--drill needs trees, --model auto or a private model whose sites may change, as fedactors "
                + "init writes them. For another run, describe the faults in fleet.sites and faults.script.");
        }

        return file;
    }
}
