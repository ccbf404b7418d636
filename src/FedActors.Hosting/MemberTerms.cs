using FedActors.Cluster.Membership;
using FedActors.Daemon;
using FedActors.Daemon.Logging;
using FedActors.Network.Client;
using FedActors.Sites.Records;

namespace FedActors.Hosting;

/// <summary>The settings and entry point of a hosted member.</summary>
/// <param name="Kit">The directory with the member's certificate.</param>
/// <param name="Seeds">The addresses of the seed nodes.</param>
/// <param name="Proxy">The proxy setting, in the format of <c>node.proxy</c>.</param>
/// <param name="Run">Runs the member until a stop is requested.</param>
/// <param name="Contact">The node's connection state, or null for a seed node.</param>
internal sealed record MemberTerms(
    string Kit, IReadOnlyList<string> Seeds, string Proxy, Func<HostLog, StopRequest, IOwnActors?, Task<HostExit>> Run,
    SeedContact? Contact = null)
{
    /// <summary>The site's approval requests and log, or null for a seed node.</summary>
    public SiteRecords? Site { get; init; }
}

/// <summary>Reads a member's configuration file and applies overrides.</summary>
internal delegate MemberTerms MemberReader(
    string file, IReadOnlyList<string> settings, IServiceProvider services, FedActorsOptions given);
