namespace FedActors.Cluster.Messages;

/// <summary>A subscription's request to the leader. It is resent until a <see cref="FeedReply"/> arrives.</summary>
/// <param name="Id">The request's id, unique among the requests from the same sender.</param>
/// <param name="Run">The run to follow; null for all runs.</param>
/// <param name="Feed">
/// The id of the event feed that the subscription has been reading. If the leader's feed has a different id, the leader replies
/// with the list of runs.
/// </param>
/// <param name="Position">The number of events that the subscription has already read from the feed.</param>
/// <param name="CommitsAfter">
/// If set, requests the journal's commits of <paramref name="Run"/> after this round, instead of events from the feed.
/// </param>
internal sealed record FeedRequest(long Id, string? Run, long Feed, long Position, int? CommitsAfter = null);

/// <param name="Id">The id of the request.</param>
/// <param name="Position">The position in <paramref name="Feed"/> for the next request.</param>
/// <param name="Runs">The list of runs, sent if the feed does not contain the requested position.</param>
internal sealed record FeedReply(
    long Id, long Feed, long Position, RunNotification[] Events, IReadOnlyList<ListedRun>? Runs = null);
