namespace FedActors.Cluster.Messages;

/// <summary>A subscription's request to the leader. It is resent until a <see cref="FeedReply"/> arrives.</summary>
/// <param name="Id">Identifies the request among those of its sender.</param>
/// <param name="Run">The run to follow; null for all runs.</param>
/// <param name="Feed">
/// The id of the feed that the subscription has been reading. A feed with another id replies with the list of runs.
/// </param>
/// <param name="Position">The number of events already read from that feed.</param>
/// <param name="CommitsAfter">
/// If set, requests the commits of <paramref name="Run"/> after this round from the journal instead.
/// </param>
internal sealed record FeedRequest(long Id, string? Run, long Feed, long Position, int? CommitsAfter = null);

/// <param name="Id">The id of the request.</param>
/// <param name="Position">The position in <paramref name="Feed"/> for the next request.</param>
/// <param name="Runs">The list of runs, sent if the feed does not contain the requested position.</param>
internal sealed record FeedReply(
    long Id, long Feed, long Position, RunNotification[] Events, IReadOnlyList<ListedRun>? Runs = null);
