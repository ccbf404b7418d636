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
    public static ClusterOptions Read(ConfigSection root, FederationOptions options, string baseDirectory)
    {
        int centres = options.Data.Centres;
        ClusterOptions read = ScenarioSettings.Section.Read(root, ScenarioSettings.Defaults);
        // This setting is validated here because its upper bound, the number of sites, is not known earlier.
        int initial = root.Section("membership").Int("initial", centres, min: 1, max: centres);
        string[] runs = RunNames(root.Section("concurrent"), read, options.Name);
        IReadOnlyList<FleetSite> fleet = FleetReader.Read(root);
        int present = Math.Max(1, initial - fleet.Take(initial).Count(site => !site.IsUpAt(TimeSpan.Zero)));
        var cluster = read with
        {
            Fleet = read.Fleet with { Sites = fleet },
            Run = WithMembersMin(root, options, present, read.OnDemand, isNamed: fleet.Count > 0) with
            {
                // Without link faults, only an ended process is silent, and a real cluster does not wait for one.
                AdaptiveTimeouts = HasLinkFaults(read) ? options.Run.AdaptiveTimeouts : AdaptiveTimeouts.None,
            },
            Client = read.OnDemand ? options.Clients with { HeartbeatInterval = TimeSpan.Zero } : options.Clients,
            Devices = read.Devices with { Trace = ReadTrace(root.Section("devices"), read.Devices, centres, baseDirectory) },
            Membership = initial == centres && read.Membership!.LeaveShare == 0 ? null : read.Membership! with { Initial = initial },
            Faults = FaultsOf(root.Section("faults").SectionList("script"), read, runs, centres, options.Seed),
            Leadership = (read.Seeds == 1 ? AloneLease : new LeadershipOptions()) with { ResignedWait = read.Leadership.ResignedWait, ResignedWaitMax = TimeSpan.FromHours(1) },
            // Asynchronous runs must retain more models, because new versions can be created faster than a site downloads one.
            ModelsKept = options.Run.Versions is null ? ModelsKeptOfRounds : ModelsKeptOfVersions,
            Threads = options.ThreadCount,
        };
        if (fleet.Count > 0 && cluster.Regions > 0)
        {
            throw root.Error("fleet", "named sites cannot be divided among simulated regions; remove cluster.regions.");
        }

        RefuseAttack(root.Section("faults.attack"), cluster.Attack.Kind, options);
        RefuseContradictions(root, cluster);
        RefuseRegions(root.Section("cluster"), cluster, centres);
        return cluster;
    }

    private static bool HasLinkFaults(ClusterOptions cluster) =>
        cluster.Network.Queue > TimeSpan.Zero || cluster.Script.Any(fault => fault.Kind.Silences() != LinkDirection.None);

    /// <summary>Returns the names of all runs, ordered by start time.</summary>
    private static string[] RunNames(ConfigSection section, ClusterOptions cluster, string own)
    {
        IReadOnlyList<ScriptedRun> runs = cluster.ScriptedRuns;
        string? problem = runs.Count == 0 ? null
            : runs.Count >= ScriptedRun.RunsMax ? $"a cluster supports at most {ScriptedRun.RunsMax} runs, including the "
                + "scenario's main run"
            : cluster.Regions > 0 ? "regions take part in one run at a time; remove the concurrent runs or cluster.regions"
            : cluster.OnDemand ? "on-demand sites have no training queue; remove the concurrent runs or membership.on-demand"
            : null;
        if (problem is not null)
        {
            throw section.Error("runs", $"found {runs.Count} concurrent runs, but {problem}.");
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
        Core.Rounds.RunOptions run = root.Section("run").HasValue("members-min")
            ? options.Run

            // The sites of a named fleet are connected before the first round, and an outage must not halt the run.
            : isNamed && !options.Run.SelectsAll
                ? options.Run with { MembersMin = initial, StartsWithMembersMin = true }
            : options.Run with { MembersMin = Math.Min(options.Run.Versions?.BufferSize ?? options.Run.SlotsMax, initial) };
        return onDemand ? run with { SilenceMax = TimeSpan.Zero } : run;
    }

    private static void RefuseContradictions(ConfigSection root, ClusterOptions cluster)
    {
        if (!cluster.OnDemand)
        {
            return;
        }

        string? excluded = cluster.Membership is not null ? "membership.initial"
            : cluster.Devices.Availability != AvailabilityKind.Always ? "devices.availability"
            : cluster.Fleet.Sites.Any(site => site.Joins > TimeSpan.Zero || site.Outages.Count > 0) ? "fleet"
            : cluster.Faults.Any(fault => fault.Kind.StrikesCentre()) ? "faults.script"
            : cluster.Run.Encryption is not null ? "aggregation.encryption"
            : cluster.Run.Late == Core.Rounds.LateUpdatePolicy.Carry ? "run.late"
            : cluster.Run.Versions is not null ? "run.mode"
            : cluster.Seeds > 1 ? "cluster.seeds"
            : null;
        if (excluded is not null)
        {
            throw root.Error(excluded, "with membership.on-demand = true, no site state is kept between tasks, so sites cannot "
                + "join or leave, have scripted faults, deliver late updates or switch to another seed node; remove this "
                + "setting or membership.on-demand.");
        }
    }

    private static void RefuseRegions(ConfigSection section, ClusterOptions cluster, int centres)
    {
        string? flaw = cluster.Regions == 0 ? null
            : cluster.OnDemand ? "regions need site state between tasks, which is not kept with membership.on-demand = true; "
                + "remove one of the two settings"
            : cluster.Regions > Math.Min(centres, cluster.Run.CohortSize) ? "each region needs at least one selected site, and "
                + $"run.cohort selects {cluster.Run.CohortSize} of {centres} sites; use fewer regions or a larger cohort"
            : RegionOptions.ValidateSums(cluster.Run);
        if (flaw is not null)
        {
            throw section.Error("regions", $"found {cluster.Regions}, but {flaw}.");
        }
    }

    private static IReadOnlyList<AvailabilityChange> ReadTrace(ConfigSection section, DeviceOptions devices, int centres, string baseDirectory) =>
        (devices.Availability == AvailabilityKind.Trace, devices.TraceFile.Length > 0) switch
        {
            (true, true) => AvailabilityTrace.Read(Path.Combine(baseDirectory, devices.TraceFile), centres),
            (true, false) => throw section.Error("trace-file", "availability = trace needs the path of a CSV file with the header seconds,centre,state."),
            (false, true) => throw section.Error("trace-file", $"found \"{devices.TraceFile}\", but the file is read only with "
                + "availability = trace; set availability = trace or remove trace-file."),
            _ => [],
        };

    private static void RefuseAttack(ConfigSection section, AttackKind kind, FederationOptions options)
    {
        if (!options.Strategy.Create(options.Run.Local).TrainsPlainly && kind is AttackKind.Alie or AttackKind.Ipm or AttackKind.Copycat)
        {
            throw section.Error("kind", $"found {SettingType.Kebab(kind)}, whose attackers must know the honest updates, but "
                + $"with strategy.name = {options.Strategy.Name} the updates depend on each site's private state; use "
                + $"sign-flip, gaussian, label-flip or model-replacement.");
        }

        if (options.DrawsUpdates && kind is AttackKind.LabelFlip or AttackKind.ModelReplacement)
        {
            throw section.Error("kind", $"found {SettingType.Kebab(kind)}, which trains on wrong labels, but updates are "
                + "generated instead of trained (model.kind = none or training.synthetic = true); use another kind.");
        }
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
