namespace FedActors.Cli.Live;

/// <summary>Translates a scenario into the settings of real processes and a timetable of faults.</summary>
/// <param name="Cluster">The scenario's machines and faults, with each named site at its number.</param>
internal sealed record LivePlan(ClusterOptions Cluster, IReadOnlyList<string> Sites)
{
    public const int SitesMax = 32;

    private static readonly FaultKind[] Playable =
    [
        FaultKind.CentreCrash, FaultKind.CentreLeave, FaultKind.SeedCrash, FaultKind.SeedStop, FaultKind.AggregatorCrash,
        FaultKind.ColdStart, FaultKind.RunPause, FaultKind.RunStop, FaultKind.CentreCut, FaultKind.CentreDeaf,
        FaultKind.CentreMute, FaultKind.CentreQueue,
    ];

    public required IReadOnlyList<string> SeedSettings { get; init; }

    /// <summary>The settings that all nodes get.</summary>
    public IReadOnlyList<string> SiteSettings { get; init; } = [];

    /// <summary>The faults that silence a site's link.</summary>
    public IEnumerable<Fault> Cuts => Cluster.Faults.Where(fault => fault.Kind.Silences() != LinkDirection.None);

    /// <summary>Refuses what real processes cannot play, before any data are loaded.</summary>
    public static void Require(ScenarioRunOptions run)
    {
        (ConfigSection root, ClusterOptions cluster) = (run.Root, run.Cluster);
        (string Path, bool IsUsed)[] sections =
        [
            ("network.loss", cluster.Network.Loss > 0), ("network.duplication", cluster.Network.Duplication > 0),
            ("network.reorder", cluster.Network.Reorder > 0), ("faults.attack", cluster.Attack.Kind != AttackKind.None),
            ("faults.journal", root.HasValue("faults.journal")), ("cluster.seeds", cluster.Seeds > 1),
            ("cluster.regions", cluster.Regions > 0), ("network.queue", cluster.Network.Queue > TimeSpan.Zero),
            ("cluster.store-latency", root.HasValue("cluster.store-latency")), ("membership.on-demand", cluster.OnDemand),
            ("membership.leave-share", cluster.Membership?.LeaveShare > 0),
            ("devices.availability", cluster.Devices.Availability != AvailabilityKind.Always),
            ("concurrent.runs", cluster.ScriptedRuns.Count > 0), ("table", root.HasValue("table")),
            ("validation", run.Options.Validation is not null),
        ];
        (string Path, string Name)[] refused =
        [
            .. sections.Where(section => section.IsUsed).Select(section => (section.Path, section.Path)),
            .. cluster.Faults.Select(fault => fault.Kind).Except(Playable)
            .Select(kind => ("faults.script", SettingType.Kebab(kind))),
        ];
        if (refused.Length > 0)
        {
            throw root.Error(
                refused[0].Path, $"--live cannot play {string.Join(", ", refused.Select(each => each.Name))}. Remove "
                + $"that, or simulate in virtual time. It plays fleet, devices, late joiners, faults.vanish and the faults "
                + $"{string.Join(", ", Playable.Select(SettingType.Kebab))}.");
        }

        if (run.Options.Data.Centres > SitesMax)
        {
            throw root.Error(
                "data.centres", $"found {run.Options.Data.Centres} sites, but --live starts at most {SitesMax} nodes. "
                + "Lower data.centres and run.cohort, or simulate in virtual time.");
        }

        if (cluster.Fleet.Sites.FirstOrDefault(site => !SiteNames.IsName(site.Name, PeerRole.Node)
            || site.Name is LocalFederation.SeedName or LocalFederation.OperatorName) is { } odd)
        {
            throw new MalformedInputException(odd.Origin, $"a node cannot be named \"{odd.Name}\"; use a name such as north-2.");
        }
    }

    /// <param name="now">The scenario's time. A node counts its slowdowns from its own start.</param>
    public IEnumerable<string> NodeSettings(int site, TimeSpan now)
    {
        var device = Device.Draw(Cluster.Devices, Cluster.Run.Seed, site);
        IEnumerable<Period> slowdowns = (device.Profile?.Slowdowns ?? [])
            .Where(period => !(period.Until <= now + TimeSpan.FromMilliseconds(1)))
            .Select(period => new Period(period.From > now ? period.From - now : default, period.Until - now, period.Factor));

        // In virtual time, the task, the model, the update and its offer each cross the network once.
        TimeSpan overhead = (device.Profile?.Overhead ?? Cluster.Devices.Overhead) + (4 * Cluster.Network.Latency);
        return
        [
            .. SiteSettings, "threads=1", $"node.emulate.speed={device.ExamplesPerSecond:0.########}",
            $"node.emulate.overhead={overhead.TotalMilliseconds:0}ms",
            $"node.emulate.upload={Math.Clamp(device.UploadBytesPerSecond, 1, 1e12):0}",
            $"node.emulate.download={Math.Clamp(device.DownloadBytesPerSecond, 1, 1e12):0}",
            $"node.emulate.slowdowns=[{string.Join(',', slowdowns.Select(period => $"\"{period}\""))}]",
            .. device.Profile?.Memory is { } memory ? [$"node.emulate.memory={memory}"] : (string[])[],

            // The timetable kills and starts the process instead.
            "node.emulate.joins=0s", "node.emulate.outages=[]",
        ];
    }

    /// <summary>Returns the periods in which each process is down.</summary>
    public IEnumerable<Downtime> Downtimes()
    {
        foreach ((int number, string name) in Sites.Index())
        {
            MachineProfile site = Cluster.Devices.Sites.GetValueOrDefault(number)?.Machine ?? new();
            foreach (Period period in (Period[])[new(default, site.Joins), new(default, JoinOf(number)), .. site.Outages])
            {
                yield return new Downtime(name, period);
            }
        }

        foreach (Fault fault in Cluster.Faults.Except(Cuts).Where(fault => !fault.Kind.StrikesRun()))
        {
            yield return new Downtime(
                fault.Kind.StrikesCentre() ? Sites[fault.Target] : LocalFederation.SeedName,
                new(fault.At, fault.At + fault.Duration),
                IsGraceful: fault.Kind is FaultKind.CentreLeave or FaultKind.SeedStop);
        }
    }

    public LinkDirection CutAt(int site, TimeSpan now) => Cuts
        .Where(fault => fault.Target == site && now >= fault.At && now < fault.At + fault.Duration)
        .Aggregate(LinkDirection.None, (cut, fault) => cut | fault.Kind.Silences());

    public RunWish DesiredStateAt(TimeSpan now) =>
        Cluster.Faults.Any(fault => fault.Kind == FaultKind.RunStop && now >= fault.At) ? RunWish.Stop
            : Cluster.Faults.Any(fault => fault.Kind == FaultKind.RunPause && now >= fault.At && now < fault.At + fault.Duration)
                ? RunWish.Pause
            : RunWish.Run;

    private TimeSpan JoinOf(int site) => Cluster.Membership is { } late && site >= late.Initial
        ? late.JoinsFrom + ((late.JoinsUntil - late.JoinsFrom) * (site - late.Initial) / Math.Max(
            1, Sites.Count - late.Initial - 1)) : default;
}

/// <param name="IsGraceful">Whether the process is asked to stop instead of being killed.</param>
internal sealed record Downtime(string Process, Period Period, bool IsGraceful = false);
