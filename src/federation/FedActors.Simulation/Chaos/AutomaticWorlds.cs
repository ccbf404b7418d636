namespace FedActors.Simulation.Chaos;

/// <summary>
/// Worlds in which a small built-in model trains automatically on unlike sites, with the settings that <c>init</c> writes. Sites
/// die for good, join late or have slow links, and leaders fail. A quorum always remains, so every run must finish.
/// </summary>
internal static class AutomaticWorlds
{
    // A round takes about a second, so these faults strike in all phases of a run.
    private const double SpanSeconds = 90;

    // A linear model needs about this share of a network's rounds.
    private const double LinearShare = 0.15;
    private const int Quorum = 3, FaultsMax = 3;

    private static readonly FaultKind[] Kinds =
    [
        FaultKind.AggregatorCrash, FaultKind.AggregatorCrashInCommit, FaultKind.AggregatorPause, FaultKind.CentreCrash,
        FaultKind.CentreCut, FaultKind.SessionsCut,
    ];

    // With the default lease, most simulated events would be renewals.
    private static readonly LeadershipOptions Lease = new()
    {
        TimeToLive = TimeSpan.FromSeconds(10), RenewInterval = TimeSpan.FromSeconds(3), DemoteAfter = TimeSpan.FromSeconds(7.5),
    };

    public static ChaosWorld Draw(ulong seed)
    {
        var random = new SeededRandom(seed, 0, 52, RandomPurpose.World);
        bool dies = random.NextBool(0.5), joins = random.NextBool(0.4), isMasked = random.NextBool(0.3);
        int sites = dies && joins ? Quorum + 2 : Quorum + 1;
        int[] roles = random.Sample(sites, 3);
        (int dying, int late, int slow) = (roles[0], roles[1], roles[2]);
        int DrawHolder() => random.NextBool(0.6) ? dying : late;
        var data = new UnlikeSites(seed, sites, random.NextBool(0.3) ? null : DrawHolder());
        FederationOptions options = ReadOptions(data, DrawModel(data, random), isMasked, joins ? sites - 1 : sites);
        ExampleSet[] sets = data.DrawTrainingSets(), none = [.. sets.Select(set => set.Subset([]))];
        FederatedTask task = FederatedTask.FromExamples(options, new SiteSets(sets, none));

        TimeSpan DrawTime(double from, double until) => TimeSpan.FromSeconds(from + random.NextInt((int)(until - from)));
        double length = options.Run.Automatic!.FitsConvex ? LinearShare : 1;
        TimeSpan DrawMoment(double from, double until) =>
            TimeSpan.FromSeconds(from) + (length * DrawTime(0, until - from));
        int words = task.InitialModel.Dimension + (isMasked ? SecAggSetting.MetricSlotsMax * SecAggSetting.MetricSlotLength : 0);
        long? upload = random.NextBool(0.4) ? sizeof(float) * words / (1 + random.NextInt(4)) : null;
        var cluster = new ClusterOptions
        {
            Run = options.Run,
            Client = options.Clients,
            Seeds = 2,
            Leadership = Lease,
            ShuffleTies = true,
            PermitsOwnSums = seed % 2 == 1,
            Agreements = ChaosWorld.Reused,
            Devices = new DeviceOptions
            {
                Overhead = TimeSpan.FromSeconds(0.7),
                Sites = new Dictionary<int, FleetSite>
                {
                    [dying] = new() { Machine = new() { Outages = dies ? [new(DrawMoment(8, SpanSeconds), Until: null)] : [] } },
                    [late] = new() { Machine = new() { Joins = joins ? DrawMoment(3, SpanSeconds / 2) : TimeSpan.Zero } },
                    [slow] = new() { Machine = new MachineProfile { Upload = upload } },
                },
            },
            Faults = [.. Enumerable.Range(0, random.NextInt(FaultsMax + 1)).Select(_ => new Fault(
                DrawMoment(8, SpanSeconds), Kinds[random.NextInt(Kinds.Length)], random.NextInt(sites), DrawTime(1, 12)))
                .OrderBy(fault => fault.At)],
        };
        return new ChaosWorld
        {
            Seed = seed,
            Centres = sites,
            Strategy = task.Strategy,
            Cluster = cluster,
            FaultSpan = TimeSpan.FromSeconds(SpanSeconds + 12),
            RoundsAfterHealing = options.Run.RoundsMax,
            LivenessLimit = TimeSpan.FromHours(6),
            Learning = (data, new Scenario(options, cluster, task).Task with { IsSynthetic = true, Evaluator = null }),
        };
    }

    private static string DrawModel(UnlikeSites data, SeededRandom random)
    {
        if (data.Holder is null)
        {
            // The first layer is just large enough for narrow masks. Without weight decay, a lost best model stays lost.
            return "model { kind = mlp, hidden = [48] }, training.weight-decay = 0";
        }

        return random.NextBool(0.5) ? "model.kind = softmax" : "model { kind = mlp, hidden = [12] }";
    }

    private static FederationOptions ReadOptions(UnlikeSites data, string model, bool isMasked, int present) =>
        TabularSettings.Reader.ReadText(
            $$"""
            name = chaos, seed = {{data.Seed}}, threads = 1
            run { cohort = all, deadline = auto, wait-max = auto, members-min = {{present}}, uploads-min = {{Quorum}} }
            data { source = blobs, centres = {{data.Sites}} }
            {{model}}
            training.automatic = true
            {{(isMasked ? "aggregation { encryption = secagg-plus, dropout-rate = 0 }" : "")}}
            """,
            "(chaos)");
}
