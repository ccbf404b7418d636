namespace FedActors.Node.Hosting;

/// <summary>This node's part in the cluster, with its log.</summary>
internal static class NodeCluster
{
    /// <summary>A membership that begins with the first connection; null for a guest.</summary>
    public static CentreMembership? Of(NodeOptions options, SiteKit kit, ILogger log, IOwnActors? actors)
    {
        if (options.Membership != NodeMembership.Member)
        {
            return actors is null ? null : throw new ArgumentException("node.membership is guest, and this program has actors of "
                + "its own, which only members can have. Set node.membership = member.");
        }

        var member = new MemberOptions { Akka = options.Akka, Actors = actors };
        return new CentreMembership(kit.Identity, text => log.Event(LogLevel.Information, "cluster", text), member);
    }

    /// <summary>
    /// Its way into the cluster, which has not begun. A newer process of the site ends this one, as it does in a run.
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
