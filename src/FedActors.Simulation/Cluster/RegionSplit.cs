namespace FedActors.Simulation.Cluster;

/// <summary>What a world of one level becomes where regions stand between its centres and the run: a run of regions, and one of centres in each.</summary>
internal static class RegionSplit
{
    // Spreads the seeds of regions: what they draw for themselves must not be alike.
    private const ulong SeedStride = 0x9E37_79B9_7F4A_7C15;

    public static ClusterTask TaskAbove(ClusterTask task, ClusterOptions options) => options.Regions == 0 ? task : task with { Centres = options.Regions };

    public static ClusterOptions Above(ClusterOptions options) => options.Regions == 0 ? options : options with
    {
        Run = options.Run with
        {
            CohortSize = options.Regions,
            OverSelection = 1,
            UploadsMin = Share(options.Run.UploadsMin, options.Regions, options.Run.CohortSize),
            MembersMin = Math.Min(options.Regions, Share(options.Run.MembersMin, options.Regions, options.Run.CohortSize)),
            Selection = new SelectionOptions(),
        },
        Membership = null,
        Vanish = new VanishOptions(),
        Attack = new AttackOptions(),
    };

    public static ClusterTask TaskBelow(ClusterTask task) => task with { Evaluator = null };

    /// <summary>The run of one region: its centres are asked as often as in a world of one level, and all that ends a run is decided above.</summary>
    public static ClusterOptions Below(ClusterOptions options, RegionPlace place)
    {
        RunOptions run = options.Run;
        int cohort = End(run.CohortSize, place.Number, options.Regions) - End(run.CohortSize, place.Number - 1, options.Regions), own = place.End - place.First;
        return options with
        {
            Regions = 0,
            Run = RegionOptions.Of(run) with
            {
                RunId = $"{run.RunId}, region {place.Number}",
                Seed = run.Seed + (SeedStride * (ulong)(place.Number + 1)),
                CohortSize = Math.Min(cohort, own),
                UploadsMin = Math.Min(own, Share(run.UploadsMin, cohort, run.CohortSize)),
                MembersMin = Math.Min(own, Share(run.MembersMin, cohort, run.CohortSize)),
            },
            Faults = [],
        };
    }

    /// <summary>Where the part of that number ends when so many are dealt out evenly.</summary>
    public static int End(int total, int part, int parts) => (int)((long)total * (part + 1) / parts);

    /// <summary>The number of the region that has that site.</summary>
    public static int RegionOf(int site, int sites, int regions) => Enumerable.Range(0, regions).First(part => site < End(sites, part, regions));

    private static int Share(int of, int part, int whole) => Math.Max(1, (int)Math.Ceiling((double)of * part / whole));
}

/// <summary>Where a region is in a world of two levels.</summary>
/// <param name="Above">The world whose centre it is.</param>
/// <param name="First">The first of its centres, whose numbers are those that they would have in a world of one level.</param>
/// <param name="End">The centre after its last one.</param>
internal sealed record RegionPlace(SimulatedCluster Above, int Number, int First, int End)
{
    public ClientId Client => new(Number);

    public bool Has(ClientId centre) => centre.Value >= First && centre.Value < End;

    /// <summary>Another process leads the region: it is another life of the centre above.</summary>
    public void Lead()
    {
        Above.YoungestOf(Client)?.Crash(silently: false);
        Above.Boot(Client);
    }

    /// <summary>The process that led the region has gone, or leads no more.</summary>
    public void Leave(AggregatorProcess aggregator)
    {
        if (Above.YoungestOf(Client) is { } process && process.ClientOf(Above.FirstRun)?.Region == aggregator)
        {
            process.Crash(silently: false);
        }
    }
}
