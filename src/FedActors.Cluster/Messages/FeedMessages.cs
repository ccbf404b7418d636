namespace FedActors.Cluster.Messages;

/// <summary>What a subscription asks of the leading seed. It is repeated until a <see cref="FeedReply"/> comes.</summary>
/// <param name="Id">Identifies the request among those of its sender.</param>
/// <param name="Run">The one run that it is about; null for all.</param>
/// <param name="Feed">The feed that the subscription has read so far. Any other feed answers with the list of runs.</param>
/// <param name="Position">How many events of that feed it has read.</param>
/// <param name="CommitsAfter">Asks instead for the commits of <paramref name="Run"/> after this round, from the journal.</param>
internal sealed record FeedRequest(long Id, string? Run, long Feed, long Position, int? CommitsAfter = null);

/// <param name="Id">That of the request.</param>
/// <param name="Position">Where the next request continues in <paramref name="Feed"/>.</param>
/// <param name="Runs">The runs, if the feed does not have the requested position.</param>
internal sealed record FeedReply(
    long Id, long Feed, long Position, RunNotification[] Events, IReadOnlyList<ListedRun>? Runs = null);
