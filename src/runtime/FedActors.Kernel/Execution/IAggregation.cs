namespace FedActors.Core.Execution;

/// <summary>
/// The aggregator's extension point for interpreting a round's sum. The kernel treats models and updates as opaque: a "model"
/// is the digest of the data that the sites fetch for a task, and an update is any data that <see cref="Sum"/> can add. Methods
/// are called one at a time, in the order in which they are declared.
/// </summary>
/// <remarks>
/// A new kind of aggregation implements this interface and <see cref="ISiteWork"/>. It also extends <see cref="RoundRules"/> if
/// it needs to size tasks, record metrics or end runs. The state machines and executors do not change. Smaller changes have
/// narrower extension points: <see cref="ISumProtocol"/> for hiding updates, Strategy for the server step of training, and
/// IRobustRule for combining individual updates.
/// </remarks>
internal interface IAggregation
{
    /// <summary>The accumulator for updates, usually created by the run's <see cref="ISumProtocol"/>.</summary>
    ISumWork Sum { get; }

    /// <summary>The number of values in the sum; 0 before <see cref="Open"/> is called.</summary>
    int Dimension { get; }

    /// <summary>
    /// Whether rounds can still be closed. False if state that is needed to close a round has been permanently lost, in which
    /// case the aggregator stops.
    /// </summary>
    bool CanClose => true;

    /// <summary>Loads the state of the last committed round, or the initial state if there is none.</summary>
    void Open(RoundRecord? last);

    /// <summary>
    /// Stores the starting model for the first round after <see cref="Open"/>, so that the sites can fetch the model.
    /// </summary>
    Sha256Digest StoreModel();

    /// <summary>Prepares <see cref="Sum"/> for a new attempt at a round, sized for that attempt's updates.</summary>
    void OpenSum(RoundEffect.OpenSum attempt);

    /// <summary>Returns a further query that the round may send before it closes, or null.</summary>
    /// <param name="sum">The sum of the answers to the last such query; empty if there is none.</param>
    Query? NextFollowUp(ReadOnlyMemory<long> sum) => null;

    /// <summary>
    /// Computes and stores the starting model of the next round. The current state must stay available, because the round may
    /// still fail and have to be closed again.
    /// </summary>
    /// <param name="total">Returns the sum. Call <see cref="ISumWork.Release"/> before invoking this delegate.</param>
    CloseResult Close(RoundPlan plan, Func<IClosedSum> total);

    /// <summary>
    /// Called once the round's record is in the journal. From then on, everything that the record refers to must be retained in
    /// the stores.
    /// </summary>
    void Keep(RoundRecord committed);

    /// <summary>Makes the result of the last <see cref="Close"/> the current state. Runs on the actor's thread.</summary>
    void Advance(RoundRecord committed);

    // The members below are needed only for round schedules that define custom effects.

    QueryTask? Query => null;

    ClosedRound? FindClosed() => null;

    void Notify(RoundEffect.Notice notice) => throw Unknown(notice);

    RoundInput Perform(RoundEffect.Job job, Func<IClosedSum> total) => throw Unknown(job);

    static InvariantBrokenException Unknown(RoundEffect effect) => new($"The aggregation cannot perform {effect.GetType().Name}.");
}
