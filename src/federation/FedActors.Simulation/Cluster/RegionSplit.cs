namespace FedActors.Simulation.Cluster;

/// <summary>
/// Splits a simulated world into two levels: a parent run whose participants are regions, and one run per region for that
/// region's sites.
/// </summary>
internal static class RegionSplit
{
    // The spacing between the regions' random seeds, so that their random streams differ.
    private const ulong SeedStride = 0x9E37_79B9_7F4A_7C15;

    public static ClusterTask TaskAbove(ClusterTask task, ClusterOptions options) => options.Regions == 0 ? task : task with { Centres = options.Regions };

    public static ClusterOptions Above(ClusterOptions options) => options.Regions == 0 ? options : options with
    {
        Run = options.Run with
        {
            CohortSize = options.Regions,
            ShiftMin = null,
            OverSelection = 1,
            UploadsMin = Share(options.Run.UploadsMin, options.Regions, options.Run.CohortSize),
            MembersExpected = null,
            MembersMin = Math.Min(options.Regions, Share(options.Run.FirstMembers, options.Regions, options.Run.CohortSize)),
            Selection = new SelectionOptions(),
        },
        Membership = null,
        Vanish = new VanishOptions(),
        Attack = new AttackOptions(),
    };

    public static ClusterTask TaskBelow(ClusterTask task) => task with { Evaluator = null };

    /// <summary>
    /// Returns the options of one region. The cohort is divided among the regions, so that sites are selected as often as they
    /// would be without regions. The parent run decides when the region's run ends.
    /// </summary>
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
                MembersExpected = null,
            MembersMin = Math.Min(own, Share(run.FirstMembers, cohort, run.CohortSize)),
            },
            Faults = [],
        };
    }

    /// <summary>Returns the exclusive end index of the given part when a range is divided into equal parts.</summary>
    public static int End(int total, int part, int parts) => (int)((long)total * (part + 1) / parts);

    /// <summary>Returns the number of the region that contains the given site.</summary>
    public static int RegionOf(int site, int sites, int regions) => Enumerable.Range(0, regions).First(part => site < End(sites, part, regions));

    private static int Share(int of, int part, int whole) => Math.Max(1, (int)Math.Ceiling((double)of * part / whole));
}

/// <summary>A region's position in a two-level world.</summary>
/// <param name="Above">The parent cluster, in which the region takes part as a single site.</param>
/// <param name="First">
/// The number of the region's first site. Sites keep the numbers that they would have in a world without regions.
/// </param>
/// <param name="End">The exclusive end of the region's site numbers.</param>
internal sealed record RegionPlace(SimulatedCluster Above, int Number, int First, int End)
{
    public ClientId Client => new(Number);

    public bool Has(ClientId centre) => centre.Value >= First && centre.Value < End;

    /// <summary>
    /// Called when a new process becomes the region's leader. The parent run treats the new leader as a new incarnation of the
    /// site that represents the region.
    /// </summary>
    public void Lead()
    {
        Above.YoungestOf(Client)?.Crash(silently: false);
        Above.Boot(Client);
    }

    /// <summary>Called when the region's leader has died or stepped down.</summary>
    public void Leave(AggregatorProcess aggregator)
    {
        if (Above.YoungestOf(Client) is { } process && process.ClientOf(Above.FirstRun)?.Region == aggregator)
        {
            process.Crash(silently: false);
        }
    }
}
