namespace FedActors.Core.Execution;

/// <summary>The external services that the aggregator needs to conduct a run.</summary>
internal record RoundPorts
{
    /// <summary>
    /// Returns this aggregator's epoch, acquiring the lease if it is not held yet. Called once, on the work pool, before the
    /// journal is read.
    /// </summary>
    public required Func<Epoch> Lead { get; init; }

    /// <summary>The journal of committed rounds.</summary>
    public required IRoundJournal Journal { get; init; }

    /// <summary>The store of uploaded update bodies.</summary>
    public required IUpdateStore UpdateStore { get; init; }

    /// <summary>The connections to the clients.</summary>
    public required IClientLinks Links { get; init; }

    /// <summary>Null if every query takes a round.</summary>
    internal IFollowUpLinks? FollowUps { get; init; }

    /// <summary>Called on the actor's thread when a follow-up query has ended.</summary>
    internal Action<Query, FollowUpEnd>? FollowedUp { get; init; }

    /// <summary>The host's monotonic clock.</summary>
    public required Func<Instant> Clock { get; init; }

    /// <summary>Returns the standstills of the process up to the last reading of <see cref="Clock"/>, oldest first.</summary>
    internal Func<IReadOnlyList<Standstill>>? Standstills { get; init; }

    /// <summary>
    /// Creates the registry of site certificates for a cohort. Receipts and some sum protocols require this registry.
    /// </summary>
    public Func<ISiteBook>? OpenBook { get; init; }

    /// <summary>
    /// Returns the reason why a receipt is invalid, or null if it is valid. A host sets this callback if it has already
    /// verified receipts on another thread. Without the callback, the aggregator verifies receipts using
    /// <see cref="OpenBook"/>.
    /// </summary>
    public Func<SignedReceipt, string?>? ValidateReceipt { get; init; }

    /// <summary>
    /// The store for receipts. If null, the receipts are not saved, and the round's record contains only their Merkle root.
    /// </summary>
    public IReceiptStore? Receipts { get; init; }

    /// <summary>The identity with which this aggregator countersigns receipts; null if it does not countersign.</summary>
    public ISiteTrust? Identity { get; init; }

    /// <summary>
    /// An optional callback that receives the last committed record (null for a new run) before the model is read.
    /// </summary>
    public Action<RoundRecord?>? Opened { get; init; }

    /// <summary>
    /// Returns the run's desired state when the run is opened. Later changes arrive as <see cref="RunInput.SetWish"/>. If this
    /// callback is null, the run starts normally.
    /// </summary>
    public Func<RunWish>? Wish { get; init; }

    /// <summary>
    /// The maximum model size, in values, for which updates are added on the actor's thread. Adding such an update takes
    /// microseconds, which is less than a round trip to another thread. Larger updates are added on the work pool.
    /// </summary>
    public int FoldInTurnMax { get; init; } = 1 << 14;

    /// <summary>Receives the run's events in order, on the actor's thread. Must return quickly.</summary>
    public Action<Instant, RunEvent>? Observe { get; init; }

    /// <summary>Called when the run has ended.</summary>
    public Action<RunEnd>? Ended { get; init; }

    /// <summary>
    /// Receives each update that is added to the sum, with its body. Used only by simulations and in-process federations.
    /// </summary>
    public Action<FoldOrder, IUpdateSource>? Folded { get; init; }

    /// <summary>Called before each effect; returns false to simulate a crash at that point. Null in production.</summary>
    public Func<RoundEffect, bool>? MayPerform { get; init; }

    /// <summary>Called after each effect; returns false to simulate a crash at that point. Null in production.</summary>
    public Func<RoundEffect, bool>? MayGoOn { get; init; }
}
