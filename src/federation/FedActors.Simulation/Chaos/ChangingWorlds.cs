namespace FedActors.Simulation.Chaos;

/// <summary>Worlds whose computation continues through stragglers, deaths and newcomers. Only some sites consent.</summary>
internal static class ChangingWorlds
{
    private static readonly WorldSize Size =
        new(CentresMax: 5, CentresMaxRarely: 8, SpanSeconds: 10, SpanSecondsMore: 40, FaultsMax: 12);

    private static readonly KnownAgreements Keys = new(keysPerCentre: 32);

    public static ChaosWorld Draw(ulong seed)
    {
        var random = new SeededRandom(seed, 0, 65, RandomPurpose.World);
        var world = ChaosWorld.Draw(seed, Size);
        int count = world.Centres + 2, founders = Math.Max(SecAggSetting.CohortMin, count - random.NextInt(3));
        bool isMasked = random.NextBool(0.85);
        var inner = new ChaosComputation(rounds: 10 + random.NextInt(40))
        {
            HasSeries = random.NextBool(0.5), CheckpointEvery = 1 << random.NextInt(4),
        };

        // The core is padded with sites that have agreed.
        int objectors = isMasked ? random.NextInt(Math.Min(founders, 5)) : 0;
        int coreSize = objectors == 0 ? 0 : Math.Max(objectors, SecAggSetting.CohortMin);
        ClientId[] core = [.. random.Sample(founders, coreSize).Select(site => new ClientId(site))];
        var source = new ChangingComputation(inner, count, founders) { Objectors = core[..objectors] };
        ClientId[] sites = source.ListSites();
        Dictionary<int, FleetSite> fleet = sites.ToDictionary(
            site => site.Value,
            site => DrawSite(random, world.FaultSpan, isLate: site.Value >= founders, site.Value > 1 && !core.Contains(site)));
        return world with
        {
            Centres = count,
            Computation = inner.Among(count, isMasked) with
            {
                Source = source, Core = core, Founders = sites[..founders], Newcomers = sites[founders..],
            },
            RoundsAfterHealing = inner.Rounds,
            LivenessLimit = world.LivenessLimit + TimeSpan.FromSeconds(15 * inner.Rounds),
            Cluster = world.Cluster with
            {
                Run = DrawRun(random, world.Cluster.Run, survivors: fleet.Values.Count(site => site.Machine.Outages is [])),
                Devices = new() { Compute = new() { Median = 5 * ChaosTask.ExamplesMax }, Sites = fleet },
                Agreements = Keys,
                Faults = [.. world.Cluster.Faults.Where(fault => fault.Kind != FaultKind.CentrePoison)
                    .Select(fault => fault.Kind.StrikesCentre() ? fault with { Target = random.NextInt(count) } : fault)],
            },
        };
    }

    private static RunOptions DrawRun(SeededRandom random, RunOptions run, int survivors)
    {
        bool isAutoPaced = random.NextBool(0.7);
        return run with
        {
            UploadsMin = 1 + random.NextInt(survivors),
            IsAutoPaced = isAutoPaced,
            AdaptiveDeadline = isAutoPaced ? new() : run.AdaptiveDeadline,
        };
    }

    private static FleetSite DrawSite(SeededRandom random, TimeSpan span, bool isLate, bool mayDie)
    {
        TimeSpan joins = isLate ? span * random.NextDouble() : TimeSpan.Zero;
        var machine = new MachineProfile
        {
            Joins = joins,
            Outages = mayDie && random.NextBool(0.3) ? [new Period(joins + (span * random.NextDouble()), Until: null)] : [],
            Slowdowns = random.NextBool(0.2) ? [new Period(span * random.NextDouble() / 2, null, 20)] : [],
        };
        return new FleetSite { Machine = machine };
    }
}
