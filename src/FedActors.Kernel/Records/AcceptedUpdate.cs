namespace FedActors.Core.Rounds;

/// <summary>One update in a committed round.</summary>
/// <param name="Key">The task it was made for; of an earlier round where it was carried over.</param>
/// <param name="Examples">The local examples it was trained on.</param>
/// <param name="Weight">Its integer weight in the sum.</param>
/// <param name="Body">SHA-256 of the update.</param>
/// <param name="Loss">What its centre said of its loss, where selection goes by losses; else null.</param>
/// <param name="Took">From the task to the update, as the aggregator saw it, where selection goes by times and the task was sent once; else null.</param>
/// <param name="HandedIn">The version that it was trained for, where it was kept until it could be masked with others; else null.</param>
public sealed record AcceptedUpdate(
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
    /// <summary>The round that it was trained for.</summary>
    public RoundNumber TrainedFor => HandedIn ?? Key.Round;

    /// <summary>How many centres' updates it is the sum of, where it came from a region; else null.</summary>
    public int? Centres { get; init; }
}
