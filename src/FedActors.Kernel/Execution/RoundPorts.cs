namespace FedActors.Core.Execution;

/// <summary>Everything outside the actor that the kernel needs to lead a run.</summary>
public record RoundPorts
{
    /// <summary>
    /// The epoch this aggregator leads at; called once, before the journal is read, on the work pool. Where the lease is held
    /// already it only names it.
    /// </summary>
    public required Func<Epoch> Lead { get; init; }

    /// <summary>Committed rounds.</summary>
    public required IRoundJournal Journal { get; init; }

    /// <summary>Update bodies that have arrived.</summary>
    public required IUpdateStore UpdateStore { get; init; }

    /// <summary>The way to the clients.</summary>
    public required IClientLinks Links { get; init; }

    /// <summary>The host's monotonic clock.</summary>
    public required Func<Instant> Clock { get; init; }

    /// <summary>Opens a book of the sites in a cohort; needed for receipts, and by some sum protocols.</summary>
    public Func<ISiteBook>? OpenBook { get; init; }

    /// <summary>
    /// Says why a receipt is refused, as a sentence, or null: for a host that has checked it before, on a thread that others do
    /// not wait for. Null where the aggregator checks receipts itself, by <see cref="OpenBook"/>.
    /// </summary>
    public Func<SignedReceipt, string?>? ValidateReceipt { get; init; }

    /// <summary>Where receipts are kept; null where they are only stood for by the record.</summary>
    public IReceiptStore? Receipts { get; init; }

    /// <summary>This aggregator's identity, by which it countersigns receipts; null where it does not.</summary>
    public ISiteTrust? Identity { get; init; }

    /// <summary>Told of the last committed round, or that there is none, before its model is read; may be null.</summary>
    public Action<RoundRecord?>? Opened { get; init; }

    /// <summary>
    /// What an operator wants of the run when it is opened; later wishes come as <see cref="RunInput.SetWish"/>. Null for going
    /// on.
    /// </summary>
    public Func<RunWish>? Wish { get; init; }

    /// <summary>
    /// The longest model whose updates are added on the actor's turn. Adding so few values takes some microseconds, less than
    /// handing them to another thread and hearing from it; longer ones go to the work pool.
    /// </summary>
    public int FoldInTurnMax { get; init; } = 1 << 14;

    /// <summary>Told what happens, in order, on the actor's turn: it must be quick.</summary>
    public Action<Instant, RunEvent>? Observe { get; init; }

    /// <summary>Told when the run is over.</summary>
    public Action<RunEnd>? Ended { get; init; }

    /// <summary>Told each update that went into the open sum, with its body: for checkers; null in production.</summary>
    public Action<FoldOrder, IUpdateSource>? Folded { get; init; }

    /// <summary>Asked before each effect; false where the process has died by then: for rehearsals; null in production.</summary>
    public Func<RoundEffect, bool>? MayPerform { get; init; }

    /// <summary>Asked after each effect; false where the process has died by then: for rehearsals; null in production.</summary>
    public Func<RoundEffect, bool>? MayGoOn { get; init; }
}
