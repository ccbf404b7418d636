namespace FedActors.Simulation.Faults;

/// <param name="Target">
/// The number of the affected site, seed node or run. For faults without a target, the value only distinguishes one fault from
/// another.
/// </param>
/// <param name="Duration">The fault's duration, or the size of a clock jump.</param>
internal sealed record Fault(TimeSpan At, FaultKind Kind, int Target, TimeSpan Duration)
{
    /// <summary>
    /// The region that the fault applies to. For a seed node or store fault, null means the top-level run's seed nodes or
    /// store. For a site fault, a non-null value targets the region in its role as a site of the parent run, and null targets
    /// the given site, whichever region it is in.
    /// </summary>
    public int? Region { get; init; }

    /// <summary>The name of the affected site, and where the scenario gives it. It decides the target.</summary>
    public (string Name, string Origin)? Site { get; init; }

    /// <summary>
    /// Whether the duration is an even number of milliseconds. Faults that have two variants use this flag to choose between
    /// them. For generated faults, both variants are equally likely.
    /// </summary>
    internal bool IsEven => (long)Duration.TotalMilliseconds % 2 == 0;

    public override string ToString() =>
        $"{At.TotalSeconds,8:0.000} s  {Kind}{Whom}{(Kind.IsFinal() ? "" : $" for {Duration.TotalSeconds:0.###} s")}";

    private string Whom =>
        Kind.StrikesCentre() ? $" of site {Target}" : Kind.StrikesSeed() ? " of seed node "
            + $"{Target}" : Kind.StrikesRun() ? $" of run {Target}" : "";
}

/// <summary>The kinds of fault in a simulated world. The setting <c>faults.script</c> describes each kind.</summary>
internal enum FaultKind
{
    CentreCrash,
    CentreLeave,
    CentreCut,
    CentreDeaf,
    CentreMute,
    CentreTwin,
    CentrePoison,
    CentreForgery,
    SeedCrash,
    SeedStop,
    SeedPause,
    SeedCut,
    SeedMute,
    SeedWithoutStore,
    SeedWithoutPeers,
    SeedClockJump,
    SeedClockDrift,
    AggregatorCrash,
    AggregatorCrashInCommit,
    AggregatorPause,
    AggregatorCut,
    AggregatorWithoutStore,
    FalseAlarm,
    LeaseExpired,
    Split,
    SessionsCut,
    ColdStart,
    Storm,
    JournalDoubt,
    StoreOutage,
    StoreStall,
    StoreRestart,
    StoreFull,
    StoreClockJump,
    RunPause,
    RunStop,
    RunFailure,
    CentreQueue,
}

internal static class FaultKinds
{
    public static bool StrikesCentre(this FaultKind kind) => kind is <= FaultKind.CentreForgery or FaultKind.CentreQueue;

    /// <summary>The directions of a site's link that the fault silences, while the site's process keeps running.</summary>
    public static LinkDirection Silences(this FaultKind kind) => kind switch
    {
        FaultKind.CentreCut or FaultKind.CentreQueue => LinkDirection.Both,
        FaultKind.CentreDeaf => LinkDirection.Down,
        FaultKind.CentreMute => LinkDirection.Up,
        _ => LinkDirection.None,
    };

    public static bool StrikesSeed(this FaultKind kind) => kind is >= FaultKind.SeedCrash and <= FaultKind.SeedClockDrift;

    public static bool StrikesRun(this FaultKind kind) => kind is >= FaultKind.RunPause and <= FaultKind.RunFailure;

    /// <summary>Whether the fault ends its run, and therefore has no duration.</summary>
    public static bool IsFinal(this FaultKind kind) => kind is FaultKind.RunStop or FaultKind.RunFailure;
}
