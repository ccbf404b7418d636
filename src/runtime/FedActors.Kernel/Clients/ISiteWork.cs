namespace FedActors.Core.Clients;

/// <summary>
/// The extension point for a site's work in a round, which turns a task into an update. The aggregator's counterpart is
/// <see cref="IAggregation"/>.
/// </summary>
internal interface ISiteWork
{
    /// <summary>Computes the update. Runs on a dedicated thread and may take hours.</summary>
    /// <param name="model">The input vector (the global model or a query), which the task refers to by digest.</param>
    LocalUpdate Run(TrainingTask task, ModelVector model, CancellationToken cancellation);

    /// <summary>
    /// Confirms the state saved provisionally for the given round, once the update for that round has been counted. Must return
    /// quickly.
    /// </summary>
    void Settle(RoundNumber round);
}
