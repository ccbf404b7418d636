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
    public static ScenarioOverrides AddTo(LocalKinds kinds, string path, ScenarioOverrides overrides, MessageSink messages)
    {
        var job = new LocalJob(path, overrides);
        ConfigSection root = job.LoadForSimulator();
        if (Array.Find(Own, root.HasValue) is { } stated)
        {
            throw new UsageException($"--drill chooses who is present in one run, and what fails. Remove {stated} or --drill.");
        }

        ILocalKind kind = kinds.Find(root);
        DrillSubject run = kind.ReadSubject(job, root);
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

        // A slower pace cannot help a run that fails.
        double seconds = kind.MeasureSeconds(job with { Overrides = tried }, RunSecondsMin) ?? RunSecondsMin;
        return Script(run, faults, PassesPerSecond * Math.Min(1, seconds / RunSecondsMin), overrides);
    }

    private static ScenarioOverrides Script(
        DrillSubject run, Dictionary<string, string> faults, double passesPerSecond, ScenarioOverrides overrides)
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
}

/// <summary>What a drill must know about a run.</summary>
/// <param name="Contributing">The sites that can be struck, because the run uses their rows.</param>
internal sealed record DrillSubject(RunOptions Options, (string Name, long Rows)[] Sites, string[] Contributing)
{
    public required int Accepting { get; init; }

    /// <summary>The number of sites without which the run cannot continue.</summary>
    public required int Needed { get; init; }

    public bool NeedsAll => Needed >= Accepting;
}
