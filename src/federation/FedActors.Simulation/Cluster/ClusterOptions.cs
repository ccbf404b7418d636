namespace FedActors.Simulation.Cluster;

/// <summary>The options of a simulated world: its run, machines, network, membership changes and faults.</summary>
internal sealed record ClusterOptions
{
    /// <summary>The first run's options. The run's random seed is also the random seed of the world.</summary>
    public required RunOptions Run { get; init; }

    public ClientOptions Client { get; init; } = new();

    public NetworkOptions Network { get; init; } = new();

    public DeviceOptions Devices { get; init; } = new();

    /// <summary>The schedule on which sites join and leave; null if all sites are present from the start.</summary>
    public MembershipOptions? Membership { get; init; }

    public FleetOptions Fleet { get; init; } = new();

    /// <summary>An operator's changes to the first run.</summary>
    public IReadOnlyList<(TimeSpan At, Steering Change)> Steering { get; init; } = [];

    public VanishOptions Vanish { get; init; } = new();

    public AttackOptions Attack { get; init; } = new();

    public JournalFaultOptions Journal { get; init; } = new();

    public IReadOnlyList<ScriptedFault> Script { get; init; } = [];

    public IReadOnlyList<Fault> Faults { get; init; } = [];

    /// <summary>What a program has scripted. This is not a setting.</summary>
    public IReadOnlyList<Cue> Cues { get; init; } = [];

    /// <summary>Whether all sites claim <see cref="Capabilities.PermitsOwnSums"/>. This is not a setting.</summary>
    public bool PermitsOwnSums { get; init; } = true;

    public bool OnDemand { get; init; }

    /// <summary>Whether simultaneous events occur in random order.</summary>
    public bool ShuffleTies { get; init; }

    /// <summary>
    /// The number of regions that the sites are grouped into, each with its own seed nodes and store; 0 for no regions.
    /// </summary>
    public int Regions { get; init; }

    /// <summary>The number of real threads for training and evaluation. It affects only the wall-clock time.</summary>
    public int Threads { get; init; } = 1;

    /// <summary>The concurrent runs defined in the scenario file.</summary>
    public IReadOnlyList<ScriptedRun> ScriptedRuns { get; init; } = [];

    /// <summary>The number of tasks from concurrent runs that a site can train at the same time.</summary>
    public int TrainingSlots { get; init; } = 1;

    public int Seeds { get; init; } = 1;

    public LeadershipOptions Leadership { get; init; } = new();

    public SeedClockOptions Clocks { get; init; } = new();

    public SessionOptions Sessions { get; init; } = new();

    public SimulatedStoreOptions Store { get; init; } = new();

    /// <summary>The virtual time that the aggregator takes to close or commit a round.</summary>
    public TimeSpan WorkTime { get; init; } = TimeSpan.FromMicroseconds(100);

    /// <summary>
    /// Whether the next model overwrites the current one in memory, as happens when a model is too large to keep two copies.
    /// </summary>
    public bool ClosesInPlace { get; init; }

    /// <summary>
    /// A cache of key pairs for secure aggregation, shared with other simulated worlds; null to generate fresh keys.
    /// </summary>
    internal KnownAgreements? Agreements { get; init; }

    /// <inheritdoc cref="ISiteTrust.SkipsPairMasks"/>
    internal bool SkipsPairMasks { get; init; }

    /// <summary>The number of models that the store retains.</summary>
    public int ModelsKept { get; init; } = 4;

    /// <summary>Counts the named or scripted sites that are not there at the start.</summary>
    public int CountLateSites() =>
        Fleet.Sites.Count(site => !site.Machine.IsUpAt(TimeSpan.Zero)) + Cues.Count(cue => cue.IsLateJoin);

    /// <summary>Returns each stated join, outage, slowdown or other fault after the start. A trace counts as one.</summary>
    /// <param name="findStart">Returns the second at which a round began.</param>
    public FaultEvent[] ListEvents(Func<int, string> nameSite, Func<int, double> findStart)
    {
        IEnumerable<FaultEvent> ListOwn(FleetSite site) =>
        [
            new($"{site.Name} joins", site.Machine.Joins.TotalSeconds),
            .. site.Machine.Outages.Select(period => new FaultEvent($"{site.Name} drops out", period.From.TotalSeconds)),
            .. site.Machine.Slowdowns.Select(period => new FaultEvent($"{site.Name} slows down", period.From.TotalSeconds)),
        ];
        FaultEvent Locate(Cue cue) => new(
            $"{(cue.Kind == CueKind.KillLeader ? "the leader" : nameSite(cue.Site))} {cue.Verb}",
            cue.Round is { } round ? findStart(round) : cue.At.TotalSeconds);
        FaultEvent[] events =
        [
            .. Fleet.Sites.SelectMany(ListOwn),
            .. Script.Select(fault => new FaultEvent(SettingType.Kebab(fault.Kind), fault.At.TotalSeconds)),
            .. Devices.Trace.Where(change => change.At > TimeSpan.Zero).Take(1)
                .Select(change => new FaultEvent("the trace begins", change.At.TotalSeconds)),
            new("sites begin to join or leave", Membership?.JoinsFrom.TotalSeconds ?? 0),
            .. Cues.Where(cue => !cue.IsAtStart && cue.Kind != CueKind.Return).Select(Locate),
        ];
        return [.. events.Where(each => each.Seconds > 0)];
    }
}

/// <summary>The sites that are present at the start, and the sites that join or leave later.</summary>
internal sealed record MembershipOptions
{
    public required int Initial { get; init; }

    public TimeSpan JoinsFrom { get; init; }

    public TimeSpan JoinsUntil { get; init; }

    public double LeaveShare { get; init; }
}

/// <summary>Options for simulating sites that drop out at a random point during their task.</summary>
internal sealed record VanishOptions
{
    public double Probability { get; init; }

    public TimeSpan ReturnsAfter { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// If this is set, the probability applies to each such interval instead of each task, so that the dropouts do not depend
    /// on the run's rounds. This is not a setting.
    /// </summary>
    public TimeSpan? Interval { get; init; }

    /// <summary>
    /// Whether a site that vanishes is certain to miss that attempt. Otherwise it may have delivered already, or return in
    /// time. This is not a setting.
    /// </summary>
    public bool CostsUpdate { get; init; } = true;
}
