using FedActors.Cluster.Membership;
using FedActors.Daemon;
using FedActors.Daemon.Logging;
using FedActors.Network.Client;
using FedActors.Sites.Records;

namespace FedActors.Hosting;

/// <summary>A member as its settings describe it.</summary>
/// <param name="Kit">The directory with its certificate.</param>
/// <param name="Seeds">Where seeds are dialled.</param>
/// <param name="Proxy">How, as <c>node.proxy</c> says it.</param>
/// <param name="Run">Runs it until it is asked to stop.</param>
/// <param name="Contact">Whether a seed answers the node; null for a seed.</param>
internal sealed record MemberTerms(string Kit, IReadOnlyList<string> Seeds, string Proxy, Func<HostLog, StopRequest, IOwnActors?, HostExit> Run, SeedContact? Contact = null)
{
    /// <summary>The requests and the log of a node's site; null for a seed.</summary>
    public SiteRecords? Site { get; init; }
}

/// <summary>Reads a member's configuration file with changes to it.</summary>
internal delegate MemberTerms MemberReader(string file, IReadOnlyList<string> settings, IServiceProvider services);
