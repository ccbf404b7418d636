using FedActors.Hocon;

namespace FedActors.Simulation.Scenarios;

/// <summary>
/// Reads the simulator's sections of a scenario file: devices, network, membership, faults and concurrent runs.
/// </summary>
internal static class ScenarioReader
{
    private const int ModelsKeptOfRounds = 4, ModelsKeptOfVersions = 64;

    /// <summary>
    /// The lease timings for a cluster with a single seed node. No other seed node competes for the lease, so it is renewed
    /// rarely. This speeds up long simulations without affecting results.
    /// </summary>
    private static readonly LeadershipOptions AloneLease = new()
    {
        TimeToLive = TimeSpan.FromMinutes(10), RenewInterval = TimeSpan.FromMinutes(3), DemoteAfter = TimeSpan.FromMinutes(7.5),
    };

    /// <summary>Reads the simulator's sections. The run's own settings must have been read already.</summary>
    /// <param name="baseDirectory">The directory against which relative paths in the file are resolved.</param>
    /// <param name="rules">The run's own conflicts, if they have not been reported yet.</param>
    /// <param name="overrides">What a command or a program adds to the file; null for nothing.</param>
    public static ClusterOptions Read(
        ConfigSection root, FederationOptions options, string baseDirectory, SettingRules? rules = null,
        ScenarioOverrides? overrides = null)
    {
        overrides ??= new();
        int centres = options.Data.Centres;
        ClusterOptions read = overrides.ChooseFaults(ReadStated(root, options, baseDirectory, overrides));
        (IReadOnlyList<FleetSite> fleet, int initial) = (read.Fleet.Sites, read.Membership?.Initial ?? centres);
        HashSet<int> absent = AvailabilityTrace.FindDownAtStart(read.Devices.Trace);
        absent.UnionWith(Enumerable.Range(0, fleet.Count).Where(site => !fleet[site].Machine.IsUpAt(TimeSpan.Zero)));
        absent.UnionWith(read.Cues.Where(cue => cue.IsLateJoin).Select(cue => cue.Site));
        int present = Math.Max(1, initial - absent.Count(site => site < initial));
        bool isNamed = fleet.Count > 0 || read.Cues.Any(cue => cue.Kind != CueKind.KillLeader);
        var cluster = read with
        {
            Run = WithMembersMin(root, options, present, read.OnDemand, isNamed) with
            {
                // Without link faults, only an ended process is silent, and a real cluster does not wait for one.
                AdaptiveTimeouts = HasLinkFaults(read) ? options.Run.AdaptiveTimeouts : AdaptiveTimeouts.None,
            },
            Client = read.OnDemand ? options.Clients with { HeartbeatInterval = TimeSpan.Zero } : options.Clients,
            Leadership = (read.Seeds == 1 ? AloneLease : new LeadershipOptions()) with { ResignedWait = read.Leadership.ResignedWait, ResignedWaitMax = TimeSpan.FromHours(1) },
            // Asynchronous runs must retain more models, because new versions can be created faster than a site downloads one.
            ModelsKept = options.Run.Versions is null ? ModelsKeptOfRounds : ModelsKeptOfVersions,
            Threads = options.ThreadCount,
        };
        FileRules.Require(root, ScenarioRules.Add(rules ?? new(), cluster, options));
        return cluster;
    }

    /// <summary>Like <see cref="Read"/>. A study asks all sites, and decides on its masks itself.</summary>
    public static ClusterOptions ReadForQueries(ConfigSection root, FederationOptions options, string baseDirectory)
    {
        RunOptions allSites = options.Run with { CohortSize = options.Data.Centres, Encryption = null };
        ClusterOptions cluster = Read(root, options with { Run = allSites }, baseDirectory);
        HostSettings.RejectUnknown(root);
        return cluster with { Run = cluster.Run with { StartsWithMembersMin = false } };
    }

    private static ClusterOptions ReadStated(
        ConfigSection root, FederationOptions options, string baseDirectory, ScenarioOverrides overrides)
    {
        int centres = options.Data.Centres;
        ClusterOptions read = ScenarioSettings.Section.Read(root, ScenarioSettings.Defaults);

        // This setting is validated here because its upper bound, the number of sites, is not known earlier.
        int initial = root.Section("membership").Int("initial", centres, min: 1, max: centres);
        string[] runs = RunNames(root.Section("concurrent"), read, options.Name);
        bool hasAllThroughout = initial == centres && read.Membership!.LeaveShare == 0;
        return read with
        {
            Fleet = read.Fleet with { Sites = FleetReader.Read(root, options) },
            Devices = read.Devices with
            {
                Trace = FleetReader.ReadTrace(root.Section("devices"), read.Devices, centres, baseDirectory, overrides.Traces),
            },
            Membership = hasAllThroughout ? null : read.Membership! with { Initial = initial },
            Faults = FaultsOf(root.Section("faults").SectionList("script"), read, runs, centres, options.Seed),
            Cues = overrides.Cues,
            Vanish = read.Vanish with { Interval = overrides.VanishInterval },
        };
    }

    private static bool HasLinkFaults(ClusterOptions cluster) =>
        cluster.Network.Queue > TimeSpan.Zero || cluster.Script.Any(fault => fault.Kind.Silences() != LinkDirection.None);

    /// <summary>Returns the names of all runs, ordered by start time.</summary>
    private static string[] RunNames(ConfigSection section, ClusterOptions cluster, string own)
    {
        IReadOnlyList<ScriptedRun> runs = cluster.ScriptedRuns;
        if (runs.Count >= ScriptedRun.RunsMax)
        {
            throw section.Error("runs", $"found {runs.Count} concurrent runs, but a cluster supports at most "
                + $"{ScriptedRun.RunsMax} runs, including the scenario's main run.");
        }

        // Run names are used as report directory names, and some file systems ignore case.
        var names = new HashSet<string>(StringComparer.OrdinalIgnoreCase) { own };
        foreach ((ConfigSection entry, ScriptedRun run) in section.SectionList("runs").Zip(runs))
        {
            if (!names.Add(run.Name))
            {
                throw entry.Error("name", $"found \"{run.Name}\", but another run has that name; give each run a unique name.");
            }
        }

        return [own, .. runs.OrderBy(run => run.At).Select(run => run.Name)];
    }

    /// <summary>
    /// Makes the first round wait until there are enough sites for a full cohort, unless run.members-min is set.
    /// </summary>
    private static Core.Rounds.RunOptions WithMembersMin(
        ConfigSection root, FederationOptions options, int initial, bool onDemand, bool isNamed)
    {
        Core.Rounds.RunOptions run = root.Section("run").HasValue("members-min") || options.Run.MembersExpected is not null
            ? options.Run

            // The sites of a named fleet are connected before the first round, and an outage must not halt the run.
            : isNamed && !options.Run.SelectsAll
                ? options.Run with { MembersMin = initial, StartsWithMembersMin = true }
            : options.Run with { MembersMin = Math.Min(options.Run.Versions?.BufferSize ?? options.Run.SlotsMax, initial) };
        return onDemand ? run with { SilenceMax = TimeSpan.Zero, HeartbeatInterval = TimeSpan.Zero } : run;
    }

    /// <summary>
    /// Expands the fault script's entries into faults. An entry that affects a fraction of the sites becomes one fault for each
    /// randomly chosen site.
    /// </summary>
    private static List<Fault> FaultsOf(IReadOnlyList<ConfigSection> entries, ClusterOptions cluster, string[] runs, int centres, ulong worldSeed)
    {
        var faults = new List<Fault>();
        foreach ((ConfigSection entry, ScriptedFault fault) in entries.Zip(cluster.Script))
        {
            // The upper bounds depend on the numbers of sites and seed nodes, so these settings are validated here.
            int centre = entry.Int("centre", fault.Centre, min: 0, max: centres - 1), seed = entry.Int("seed", fault.Seed, min: 0, max: cluster.Seeds - 1);
            if (fault.Region >= cluster.Regions)
            {
                throw entry.Error("region", $"found {fault.Region}; with cluster.regions = {cluster.Regions}, "
                    + $"{(cluster.Regions == 0 ? "there are no regions" : $"regions are numbered from 0 to {cluster.Regions - 1}")}.");
            }

            if (fault.Kind.StrikesRun())
            {
                int run = Array.IndexOf(runs, fault.Run ?? runs[0]);
                faults.Add(run >= 0
                    ? new Fault(fault.At, fault.Kind, run, fault.Duration)
                    : throw entry.Error("run", $"found \"{fault.Run}\"; the runs are {string.Join(", ", runs)}."));
                continue;
            }

            if (fault.Share is not { } share)
            {
                faults.Add(new Fault(fault.At, fault.Kind, fault.Kind.StrikesSeed() ? seed : centre, fault.Duration)
                {
                    Region = fault.Region,
                    Site = fault.Site is { } name ? (name, $"{entry.OriginOf("site")}") : null,
                });
                continue;
            }

            var random = new SeededRandom(worldSeed, faults.Count, 0, RandomPurpose.Faults);
            faults.AddRange(random.Sample(centres, (int)Math.Ceiling(centres * share)).Order().Select(struck => new Fault(fault.At, fault.Kind, struck, fault.Duration)));
        }

        return faults;
    }
}
