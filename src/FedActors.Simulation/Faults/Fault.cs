namespace FedActors.Simulation.Faults;

/// <param name="Target">Which centre, seed or run it strikes; with other kinds it only tells one such fault from another.</param>
/// <param name="Duration">How long it lasts, or how far a clock jumps.</param>
internal sealed record Fault(TimeSpan At, FaultKind Kind, int Target, TimeSpan Duration)
{
    /// <summary>
    /// Whose seeds or store it strikes; null for those of the run itself. A fault of centres strikes this region as the centre that it is for the run; null for the target,
    /// in whichever region that is.
    /// </summary>
    public int? Region { get; init; }

    /// <summary>Chooses between the two forms that some faults have; as good as a coin for faults that were drawn.</summary>
    internal bool IsEven => (long)Duration.TotalMilliseconds % 2 == 0;

    public override string ToString() =>
        $"{At.TotalSeconds,8:0.000} s  {Kind}{Whom}{(Kind.IsFinal() ? "" : $" for {Duration.TotalSeconds:0.###} s")}";

    private string Whom =>
        Kind.StrikesCentre() ? $" of centre {Target}" : Kind.StrikesSeed() ? $" of seed {Target}" : Kind.StrikesRun() ? $" of run {Target}" : "";
}

/// <summary>What can go wrong in a simulated world; the setting <c>faults.script</c> says what each kind does.</summary>
public enum FaultKind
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
}

internal static class FaultKinds
{
    public static bool StrikesCentre(this FaultKind kind) => kind <= FaultKind.CentreForgery;

    public static bool StrikesSeed(this FaultKind kind) => kind is >= FaultKind.SeedCrash and <= FaultKind.SeedClockDrift;

    public static bool StrikesRun(this FaultKind kind) => kind >= FaultKind.RunPause;

    /// <summary>Whether it has no duration, because it ends its run.</summary>
    public static bool IsFinal(this FaultKind kind) => kind is FaultKind.RunStop or FaultKind.RunFailure;
}
