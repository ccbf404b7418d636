namespace FedActors.Core.Clients;

/// <summary>
/// The site's extension point for the work of a round: turns a task into an update. Its counterpart at the aggregator is
/// <see cref="IAggregation"/>.
/// </summary>
internal interface ISiteWork
{
    /// <summary>Computes the update. Runs on a dedicated thread and may take hours.</summary>
    /// <param name="model">The vector that the task identifies by its digest.</param>
    LocalUpdate Run(TrainingTask task, ModelVector model, CancellationToken cancellation);

    /// <summary>
    /// Confirms the state saved provisionally for that round, because its update has been counted. Must return quickly.
    /// </summary>
    void Settle(RoundNumber round);
}
