namespace FedActors.Core.Clients;

/// <summary>
/// The round-work seam at a site: turns a task into an update. The aggregator's half is <see cref="IAggregation"/>.
/// </summary>
internal interface ISiteWork
{
    /// <summary>Runs on a thread of its own, and may take hours.</summary>
    /// <param name="model">The vector that the task names by its digest.</param>
    LocalUpdate Run(TrainingTask task, ModelVector model, CancellationToken cancellation);

    /// <summary>
    /// The update of that round has been counted: what the site kept for it provisionally now holds. Must be quick.
    /// </summary>
    void Settle(RoundNumber round);
}
