namespace FedActors.Node.Hosting;

/// <summary>Sets up this node's cluster membership and its logging.</summary>
internal static class NodeCluster
{
    /// <summary>
    /// Creates the membership, which joins the cluster on the first connection. Returns null for a non-member node.
    /// </summary>
    public static CentreMembership? Of(NodeOptions options, SiteKit kit, ILogger log, IOwnActors? actors)
    {
        if (options.Membership != NodeMembership.Member)
        {
            return actors is null ? null : throw new ArgumentException("node.membership is \"guest\", but this program has its "
                + "own actors, which require cluster membership. Set node.membership = member.");
        }

        var member = new MemberOptions
        {
            Akka = options.Akka, Actors = actors, Warn = text => log.Event(LogLevel.Warning, "cluster", text),
        };
        return new CentreMembership(kit.Identity, text => log.Event(LogLevel.Information, "cluster", text), member);
    }

    /// <summary>
    /// Creates the node's link to the cluster without starting it. As with a run's sessions, a newer process of the same site
    /// supersedes this process.
    /// </summary>
    public static MemberLink Link(IClusterMembership membership, NodeOptions options, ILogger log, StopRequest stop)
    {
        string? said = null;
        return new MemberLink(membership, options.Seeds, refusal =>
        {
            if (refusal.Reason == Reasons.Superseded)
            {
                stop.Ask(refusal.Detail, HostExit.Refused);
            }
            else if (refusal.Detail != Interlocked.Exchange(ref said, refusal.Detail))
            {
                log.Event(LogLevel.Warning, "cluster", $"not in the cluster ({refusal.Reason}): {refusal.Detail}",
                    ("reason", refusal.Reason));
            }
        });
    }
}
