namespace FedActors.Simulation.Scenarios;

/// <summary>One fault of a scenario.</summary>
/// <param name="Remove">Returns the world without this fault.</param>
internal sealed record StatedFault(string Name, Func<ClusterOptions, ClusterOptions> Remove);

/// <summary>Finds the faults in a scenario's machines, its faults section and a program's cues.</summary>
/// <param name="sites">The number of sites, which the fleet need not all list.</param>
internal sealed class StatedFaults(ClusterOptions world, int sites, Func<int, string> nameSite)
{
    // If more sites have the same kind of fault, they count as one fault.
    private const int NamedMax = 3;

    // A device is slow if it is this many times slower than the median site's.
    private const double SlowFactor = 2;

    private double UsualSpeed { get; } = FindMedian(world, sites, machine => machine.Speed, world.Devices.Compute);

    private double UsualUpload { get; } = FindMedian(world, sites, machine => machine.Upload, world.Devices.Upload);

    private double UsualDownload { get; } = FindMedian(world, sites, machine => machine.Download, world.Devices.Download);

    public StatedFault[] List() => [.. ListSiteKinds().SelectMany(ListOfSites), .. ListScripted(), .. ListRandom()];

    /// <summary>Of two middle values, this is the faster one.</summary>
    private static double FindMedian(ClusterOptions world, int sites, Func<MachineProfile, double?> read, SpeedOptions drawn)
    {
        double[] values = [.. Enumerable.Range(0, sites)
            .Select(site => read(world.Fleet.Sites.ElementAtOrDefault(site)?.Machine ?? new()) ?? drawn.Median).Order()];
        return values[sites / 2];
    }

    private static bool IsSlow(double? speed, double usual) => SlowFactor * speed <= usual;

    private SiteFaultKind[] ListSiteKinds() =>
    [
        new("is a straggler", "stragglers", CueKind.SlowDown)
        {
            IsIn = machine => IsSlow(machine.Speed, UsualSpeed) || machine.Slowdowns.Any(period => period.Factor > 1),
            Repair = machine =>
                machine with { Speed = IsSlow(machine.Speed, UsualSpeed) ? UsualSpeed : machine.Speed, Slowdowns = [] },
        },
        new("has a slow link", "slow links")
        {
            IsIn = machine => IsSlow(machine.Upload, UsualUpload) || IsSlow(machine.Download, UsualDownload),
            Repair = machine => machine with
            {
                Upload = IsSlow(machine.Upload, UsualUpload) ? (long)UsualUpload : machine.Upload,
                Download = IsSlow(machine.Download, UsualDownload) ? (long)UsualDownload : machine.Download,
            },
        },
        new("has little memory", "little memory")
        {
            IsIn = machine => machine.Memory is not null, Repair = machine => machine with { Memory = null },
        },
        new("joins late", "late joins", CueKind.Join)
        {
            IsIn = machine => machine.Joins > TimeSpan.Zero, Repair = machine => machine with { Joins = TimeSpan.Zero },
        },
        new("drops out", "outages", CueKind.DropOut, CueKind.Return)
        {
            IsIn = machine => machine.Outages is not [], Repair = machine => machine with { Outages = [] },
        },
    ];

    private IEnumerable<StatedFault> ListOfSites(SiteFaultKind kind)
    {
        string[] names = [.. world.Fleet.Sites.Where(site => kind.IsIn(site.Machine)).Select(site => site.Name).Union(
            world.Cues.Where(cue => kind.Cues.Contains(cue.Kind)).Select(cue => nameSite(cue.Site)),
            StringComparer.OrdinalIgnoreCase)];
        return names.Length > NamedMax
            ? [new($"{kind.OfMany} at {names.Length} sites", cluster => Remove(kind, names, cluster))]
            : names.Select(name => new StatedFault($"{name} {kind.OfOne}", cluster => Remove(kind, [name], cluster)));
    }

    private ClusterOptions Remove(SiteFaultKind kind, string[] names, ClusterOptions cluster)
    {
        var struck = new HashSet<string>(names, StringComparer.OrdinalIgnoreCase);
        FleetSite Repair(FleetSite site) => struck.Contains(site.Name) ? site with { Machine = kind.Repair(site.Machine) } : site;
        return cluster with
        {
            Fleet = cluster.Fleet with { Sites = [.. cluster.Fleet.Sites.Select(Repair)] },
            Cues = [.. cluster.Cues.Where(cue => !(kind.Cues.Contains(cue.Kind) && struck.Contains(nameSite(cue.Site))))],
        };
    }

    private IEnumerable<StatedFault> ListScripted()
    {
        foreach (FaultKind kind in world.Script.Select(fault => fault.Kind).Distinct())
        {
            yield return new(SettingType.Kebab(kind), cluster => cluster with
            {
                Script = [.. cluster.Script.Where(fault => fault.Kind != kind)],
                Faults = [.. cluster.Faults.Where(fault => fault.Kind != kind)],
            });
        }

        if (world.Cues.Any(cue => cue.Kind == CueKind.KillLeader))
        {
            yield return new("the leader dies",
                cluster => cluster with { Cues = [.. cluster.Cues.Where(cue => cue.Kind != CueKind.KillLeader)] });
        }
    }

    private IEnumerable<StatedFault> ListRandom()
    {
        (DeviceOptions devices, NetworkOptions network) = (world.Devices, world.Network);
        if (world.Vanish.Probability > 0)
        {
            yield return new($"{100 * world.Vanish.Probability:0.##} % dropouts", cluster => cluster with { Vanish = new() });
        }

        if (devices.Compute.SlowShare + devices.Upload.SlowShare + devices.Download.SlowShare > 0)
        {
            yield return new("slow devices", cluster => cluster with { Devices = RemoveSlowShares(cluster.Devices) });
        }

        if (devices.Availability != AvailabilityKind.Always)
        {
            yield return new("limited availability", cluster => cluster with
            {
                Devices = cluster.Devices with { Availability = AvailabilityKind.Always, Trace = [] },
            });
        }

        if (world.Membership is not null)
        {
            yield return new("joins and departures", cluster => cluster with { Membership = null });
        }

        if (network.Loss + network.Duplication + network.Reorder > 0 || network.Queue > TimeSpan.Zero)
        {
            NetworkOptions reliable = network with { Loss = 0, Duplication = 0, Reorder = 0, Queue = TimeSpan.Zero };
            yield return new("an unreliable network", cluster => cluster with { Network = reliable });
        }

        if (world.Attack.Kind != AttackKind.None)
        {
            yield return new("malicious sites", cluster => cluster with { Attack = new() });
        }

        if (world.Journal != new JournalFaultOptions())
        {
            yield return new("journal faults", cluster => cluster with { Journal = new() });
        }
    }

    private static DeviceOptions RemoveSlowShares(DeviceOptions devices) => devices with
    {
        Compute = devices.Compute with { SlowShare = 0 },
        Upload = devices.Upload with { SlowShare = 0 },
        Download = devices.Download with { SlowShare = 0 },
    };

    /// <summary>A fault that a site has through its device or through cues.</summary>
    private sealed record SiteFaultKind(string OfOne, string OfMany, params CueKind[] Cues)
    {
        public required Predicate<MachineProfile> IsIn { get; init; }

        public required Func<MachineProfile, MachineProfile> Repair { get; init; }
    }
}
