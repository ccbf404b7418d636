namespace FedActors.Core.Execution;

/// <summary>
/// The round-work seam at the aggregator: what a round's sum means. For the kernel a "model" is the digest of whatever the sites
/// fetch for a task, and an update is whatever <see cref="Sum"/> adds. Calls come one at a time, in the order below.
/// </summary>
/// <remarks>
/// A new kind of aggregation implements this, <see cref="ISiteWork"/> for the sites' half, and <see cref="RoundRules"/> if it
/// sizes tasks, records metrics or ends a run by itself. The machines and executors do not change. Smaller changes have smaller
/// seams: another way to hide updates is an <see cref="ISumProtocol"/>; within training, another server step is a Strategy and
/// another way to combine single updates is an IRobustRule.
/// </remarks>
internal interface IAggregation
{
    /// <summary>What the updates are added to; usually the work of the run's <see cref="ISumProtocol"/>.</summary>
    ISumWork Sum { get; }

    /// <summary>The length of the sum; 0 before <see cref="Open"/>.</summary>
    int Dimension { get; }

    /// <summary>False if state that every attempt needs is lost for good. The aggregator then ends.</summary>
    bool CanClose => true;

    /// <summary>Loads what the last committed round left, or the initial state if there is none.</summary>
    void Open(RoundRecord? last);

    /// <summary>Stores what the first round after <see cref="Open"/> starts from, for the sites to fetch.</summary>
    Sha256Digest StoreModel();

    /// <summary>Opens <see cref="Sum"/> for an attempt, with the length that its updates have.</summary>
    void OpenSum(RoundEffect.OpenSum attempt);

    /// <summary>
    /// Makes and stores what the next round starts from. The round may still fail, and may be closed again, so the present state
    /// must stay available.
    /// </summary>
    /// <param name="total">Reads the sum. Call <see cref="ISumWork.Release"/> before using it.</param>
    CloseResult Close(RoundPlan plan, Func<IClosedSum> total);

    /// <summary>The record is in the journal: what it names must stay in the stores.</summary>
    void Keep(RoundRecord committed);

    /// <summary>The result of the last <see cref="Close"/> becomes the present state. Runs on the actor's turn.</summary>
    void Advance(RoundRecord committed);

    // Only for schedules with effects of their own.

    QueryTask? Query => null;

    ClosedRound? FindClosed() => null;

    void Notify(RoundEffect.Notice notice) => throw Unknown(notice);

    RoundInput Perform(RoundEffect.Job job, Func<IClosedSum> total) => throw Unknown(job);

    static InvariantBrokenException Unknown(RoundEffect effect) => new($"The aggregation cannot perform {effect.GetType().Name}.");
}
