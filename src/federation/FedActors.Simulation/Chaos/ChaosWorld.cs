namespace FedActors.Simulation.Chaos;

/// <summary>
/// The options of one simulated world, all derived from its random seed: population, run, network, machines and faults.
/// </summary>
internal sealed record ChaosWorld
{
    private const int SeedsMax = 5, TargetsMax = 1000;

    public required ulong Seed { get; init; }

    public required int Centres { get; init; }

    public int Seeds => Cluster.Seeds;

    public required TimeSpan FaultSpan { get; init; }

    public required int RoundsAfterHealing { get; init; }

    public required TimeSpan LivenessLimit { get; init; }

    public required ClusterOptions Cluster { get; init; }

    /// <summary>The strategy of the first run.</summary>
    public required Strategy Strategy { get; init; }

    /// <summary>Whether some machines may be too slow ever to meet a deadline.</summary>
    public bool HasSlowTail { get; init; }

    /// <summary>The runs that execute concurrently with the first run; see <see cref="ConcurrentWorlds"/>.</summary>
    public IReadOnlyList<RunSetup> Concurrent { get; init; } = [];

    /// <summary>The computation that the single run performs instead of training; see <see cref="ComputingWorlds"/>.</summary>
    public SimulatedComputation? Computation { get; init; }

    /// <summary>The data and trainers of an automatic run; see <see cref="AutomaticWorlds"/>.</summary>
    public (UnlikeSites Data, ClusterTask Task)? Learning { get; init; }

    // A round attempt uses two key pairs per site. Most simulated worlds reuse cached keys, because generating fresh keys makes
    // the simulation ten times slower.
    private const int KeysPerCentre = 8, FreshKeysEvery = 8;

    public static readonly KnownAgreements Reused = new(KeysPerCentre);

    private static readonly WorldSize Full = new(CentresMax: 10, CentresMaxRarely: 40, SpanSeconds: 30, SpanSecondsMore: 170, FaultsMax: 25);

    /// <summary>Generates a simulated world with a single run from a random seed.</summary>
    public static ChaosWorld Draw(ulong seed) => Draw(seed, Full);

    public static ChaosWorld Draw(ulong seed, WorldSize size)
    {
        var random = new SeededRandom(seed, 0, 0, RandomPurpose.World);
        int centres = 1 + random.NextInt(random.NextBool(0.2) ? size.CentresMaxRarely : size.CentresMax);
        int cohort = 1 + random.NextInt(centres);
        var deadline = TimeSpan.FromSeconds(2 + (random.NextDouble() * 30));
        var faultSpan = TimeSpan.FromSeconds(size.SpanSeconds + (random.NextDouble() * size.SpanSecondsMore));
        bool hasTail = random.NextBool(0.4);
        int seeds = random.NextBool(0.25) ? 1 : 2 + random.NextInt(SeedsMax - 1);
        RunOptions run = RunDraws.Basic(random, seed, cohort, hasTail, deadline);
        ClientOptions client = DrawClient(random);
        (run, Strategy strategy) = RunDraws.WithFeatures(run, centres, hasTail);
        return new ChaosWorld
        {
            Strategy = strategy,
            HasSlowTail = hasTail,
            Seed = seed,
            Centres = centres,
            FaultSpan = faultSpan,
            RoundsAfterHealing = 2 + random.NextInt(3),
            // Each round takes at most the round deadline. Before the first round, the leader also needs time to detect
            // unresponsive sites and resend tasks.
            LivenessLimit = (deadline * 12) + TimeSpan.FromSeconds(120),
            Cluster = new ClusterOptions
            {
                Run = run with { HeartbeatInterval = client.HeartbeatInterval },
                Client = client,
                Network = DrawNetwork(random),
                Devices = DrawDevices(random, hasTail, centres, seed, deadline),
                Vanish = new VanishOptions
                {
                    Probability = random.NextBool(0.3) ? random.NextDouble() * 0.4 : 0,
                    ReturnsAfter = TimeSpan.FromSeconds(1 + (random.NextDouble() * 20)),
                    CostsUpdate = false,
                },
                Journal = new JournalFaultOptions { UnknownShare = random.NextBool(0.5) ? random.NextDouble() * 0.4 : 0 },
                Faults = DrawFaults(random, centres, seeds, faultSpan, size.FaultsMax),
                ShuffleTies = true,
                Seeds = seeds,
                ClosesInPlace = random.NextBool(0.5),
                Leadership = DrawLeadership(random),
                Clocks = new SeedClockOptions
                {
                    OffsetMax = TimeSpan.FromHours(random.NextBool(0.5) ? 0 : random.NextDouble()),
                    DriftMax = random.NextBool(0.5) ? 0 : random.NextDouble() * 0.1,
                },
                Sessions = new SessionOptions { KeepAliveTimeout = TimeSpan.FromSeconds(2 + (random.NextDouble() * 8)) },
                Store = new SimulatedStoreOptions
                {
                    Latency = TimeSpan.FromMilliseconds(0.1 + random.NextExponential(5)),
                    LateShare = random.NextBool(0.3) ? random.NextDouble() * 0.1 : 0,
                    ClockRate = random.NextBool(0.5) ? 1 : 0.9 + (random.NextDouble() * 0.2),
                },
                WorkTime = TimeSpan.FromMilliseconds(random.NextDouble() * 50),
                ModelsKept = 3 + random.NextInt(6),
                Agreements = seed % FreshKeysEvery == 0 ? null : Reused,
            },
        };
    }

    public ChaosWorld WithFaults(IReadOnlyList<Fault> faults) => this with { Cluster = Cluster with { Faults = faults } };

    /// <summary>Describes the world as text: its options, then one line per fault.</summary>
    public string Describe() => ChaosText.Of(this);

    /// <summary>
    /// Generates lease timings: either the default timings, or the defaults scaled by a common factor of up to three.
    /// </summary>
    private static LeadershipOptions DrawLeadership(SeededRandom random)
    {
        double scale = random.NextBool(0.5) ? 1 : 0.5 + (2.5 * random.NextDouble());
        var defaults = new LeadershipOptions();
        return defaults with
        {
            TimeToLive = defaults.TimeToLive * scale,
            RenewInterval = defaults.RenewInterval * scale,
            DemoteAfter = defaults.DemoteAfter * scale,
            ResignedWaitMax = TimeSpan.FromSeconds(10),
        };
    }

    private static ClientOptions DrawClient(SeededRandom random) => new()
    {
        HeartbeatInterval = TimeSpan.FromSeconds(0.5 + (random.NextDouble() * 2)),
        RetryDelay = TimeSpan.FromMilliseconds(200 + (random.NextDouble() * 2000)),
        RetryDelayMax = TimeSpan.FromSeconds(5),
    };

    private static NetworkOptions DrawNetwork(SeededRandom random) => new()
    {
        Latency = TimeSpan.FromMilliseconds(1 + (random.NextExponential(40) % 500)),
        LatencySigma = random.NextDouble(),
        Loss = random.NextBool(0.5) ? random.NextDouble() * 0.2 : 0,
        Duplication = random.NextBool(0.5) ? random.NextDouble() * 0.2 : 0,
        Reorder = random.NextBool(0.5) ? random.NextDouble() * 0.3 : 0,
    };

    /// <summary>
    /// Generates machine speeds that allow the deadline to be met. The slowest machine needs at most a third of the deadline.
    /// If the speed distribution has a tail of slow machines, the limit applies to the median machine instead.
    /// </summary>
    private static DeviceOptions DrawDevices(SeededRandom random, bool hasTail, int centres, ulong seed, TimeSpan deadline)
    {
        var devices = new DeviceOptions
        {
            Compute = new SpeedOptions
            {
                Median = 100,
                Distribution = (DistributionKind)random.NextInt(3),
                Sigma = random.NextDouble(),
                SlowShare = random.NextBool(0.3) ? 0.2 : 0,
            },
            Overhead = TimeSpan.FromMilliseconds(random.NextDouble() * 200),
            DurationSigma = random.NextDouble() * 0.3,
        };
        double[] speeds = [.. Enumerable.Range(0, centres).Select(centre => Device.Draw(devices, seed, centre).ExamplesPerSecond).Order()];
        double wanted = ChaosTask.ExamplesMax / (deadline.TotalSeconds * (0.05 + (0.25 * random.NextDouble())));
        double factor = wanted / speeds[hasTail ? centres / 2 : 0];
        return devices with { Compute = devices.Compute with { Median = 100 * factor } };
    }

    private static List<Fault> DrawFaults(SeededRandom random, int centres, int seeds, TimeSpan span, int countMax)
    {
        FaultKind[] kinds = [.. Enum.GetValues<FaultKind>().Where(kind => !kind.StrikesRun() && kind != FaultKind.CentreQueue)];
        var faults = new List<Fault>();
        // Most simulated worlds leave time to recover between faults. One in ten has up to four times as many faults, which
        // leaves hardly any recovery time.
        int count = random.NextInt(random.NextBool(0.1) ? 4 * countMax : countMax);
        for (int i = 0; i < count; i++)
        {
            var at = TimeSpan.FromMicroseconds((long)(span.TotalMicroseconds * random.NextDouble()));
            var duration = TimeSpan.FromMilliseconds((long)(100 + random.NextExponential(8000)));
            FaultKind kind = kinds[random.NextInt(kinds.Length)];
            int targets = kind.StrikesCentre() ? centres : kind.StrikesSeed() ? seeds : TargetsMax;
            faults.Add(new Fault(at, kind, random.NextInt(targets), duration));
        }

        return [.. faults.OrderBy(fault => fault.At)];
    }
}

/// <summary>
/// The size limits for a generated world. Faults are injected during a period of <paramref name="SpanSeconds"/> plus a random
/// fraction of <paramref name="SpanSecondsMore"/>.
/// </summary>
internal sealed record WorldSize(int CentresMax, int CentresMaxRarely, int SpanSeconds, int SpanSecondsMore, int FaultsMax);
