namespace FedActors.Core.Rounds;

/// <summary>One update in a committed round.</summary>
/// <param name="Key">The key of the update's task. The task belongs to an earlier round if the update arrived late.</param>
/// <param name="Examples">The number of local examples that the update was trained on.</param>
/// <param name="Weight">The update's integer weight in the sum.</param>
/// <param name="Body">The SHA-256 digest of the update.</param>
/// <param name="Loss">The loss that the site reported. Null unless cohort selection uses losses.</param>
/// <param name="Took">
/// The time from sending the task to receiving the update. Null unless cohort selection uses durations and the task was sent
/// only once.
/// </param>
/// <param name="HandedIn">
/// The model version that the update was trained for. Set only if the update was deferred so that it could be masked together
/// with other updates; otherwise null.
/// </param>
internal sealed record AcceptedUpdate(
    TaskKey Key,
    ClientId Client,
    Incarnation Incarnation,
    long Examples,
    long Weight,
    Sha256Digest Body,
    double? Loss = null,
    TimeSpan? Took = null,
    RoundNumber? HandedIn = null)
{
    /// <summary>The round that the update was trained for.</summary>
    public RoundNumber TrainedFor => HandedIn ?? Key.Round;

    /// <summary>The number of site updates that this update combines, if it is a region's sum; otherwise null.</summary>
    public int? Centres { get; init; }
}
