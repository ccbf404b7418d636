namespace FedActors.Core.Clients;

/// <summary>
/// A task that the parent run gives to a region. The region performs the task by running one round among its sites.
/// </summary>
/// <param name="Round">The round number in the parent run. The region's round has the same number.</param>
/// <param name="Model">The digest of the starting model, which is also the result of the region's previous round.</param>
/// <param name="RunSeed">The random seed for the batch order.</param>
/// <param name="Local">The sites' training settings.</param>
/// <param name="Order">
/// The scale and bounds of the region's sum; null if the region acts as a single site and sends the mean of its sites' updates.
/// </param>
internal sealed record RegionTask(RoundNumber Round, Sha256Digest Model, ulong RunSeed, LocalTraining Local, RegionOrder? Order)
{
    /// <summary>
    /// The number of examples that the region reported to the parent run. The example count in the region's update must not
    /// exceed this number.
    /// </summary>
    public long ExamplesMax { get; init; }

    /// <summary>The time left until the deadline of the parent run's round.</summary>
    public TimeSpan TimeLeft { get; init; }

    /// <summary>
    /// The last committed round of the parent run that includes a sum from this region, or 0 if there is none. Null if the
    /// parent run does not send this information.
    /// </summary>
    public RoundNumber? LastCounted { get; init; }

    /// <summary>
    /// The reason why the parent run ended, if this task only delivers the parent run's final model; otherwise null.
    /// </summary>
    public string? End { get; init; }

    /// <summary>The parameters of secure aggregation among regions; null if sums are sent unmasked.</summary>
    public MaskedTask? Masked { get; init; }

    /// <summary>The query to answer in a federated computation; null for a training task.</summary>
    public QueryTask? Query { get; init; }

    /// <summary>Creates a region task from the training task received from the parent run.</summary>
    public static RegionTask Of(ClientMessage.TrainTask task) =>
        new(task.TrainedFor, task.TrainedFrom, task.RunSeed, task.Local, task.Region)
        {
            TimeLeft = task.TimeLeft, LastCounted = task.LastCounted, Masked = task.Masked, Query = task.Query,
        };

    /// <summary>Whether both tasks request the same work, so that the same sum can be submitted for either.</summary>
    public bool AsksTheSameAs(RegionTask other) =>
        Round == other.Round && Model == other.Model && RunSeed == other.RunSeed && Local == other.Local && Order?.Scale == other.Order?.Scale
        && Masked?.Setting.Encoding == other.Masked?.Setting.Encoding;
}
