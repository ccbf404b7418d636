using System.Diagnostics;
using Akka.Actor;
using FedActors.Cluster.Members;
using FedActors.Cluster.Membership;
using FedActors.Network.Client;
using FedActors.Network.Identity;

namespace FedActors.Bench.Cluster;

/// <summary>
/// A seed node without rounds. It joins the cluster, follows the leader and sends requests to actors at the sites.
/// </summary>
internal sealed class AskingSeed : IAsyncDisposable
{
    private static readonly TimeSpan AnswerMax = TimeSpan.FromSeconds(30);

    private readonly PeerTransport _transport;
    private readonly SeedMembership _membership;

    /// <summary>Connects to the leader. The actor system starts when the first site becomes a cluster member.</summary>
    public AskingSeed(string kitDirectory, SeedProcess leader)
    {
        var kit = SiteKit.Load(kitDirectory);
        _transport = new PeerTransport(new SiteCredentials(kit));
        _membership = new SeedMembership(kit.Identity, _transport, Said.Add, (who, reason, detail) => Said.Add($"refused {who}: {reason} {detail}"));
        _membership.Follow(leader.Name, new Uri(leader.Address));
    }

    public ClusterMember Member => _membership.Member;

    public System.Collections.Concurrent.ConcurrentBag<string> Said { get; } = [];

    public IActorRef[] Find(IEnumerable<ClusterMember> centres, string name) => Task.WhenAll(centres.Select(centre =>
        Member.System!.ActorSelection($"{AddressOf(centre)}/user/{name}").ResolveOne(AnswerMax))).GetAwaiter().GetResult();

    /// <summary>Sends a request to all actors at once and returns the time until the last reply.</summary>
    public static TimeSpan Ask(IReadOnlyList<IActorRef> actors)
    {
        long began = Stopwatch.GetTimestamp();
        Task.WhenAll(actors.Select(actor => actor.Ask<int>(1, AnswerMax))).GetAwaiter().GetResult();
        return Stopwatch.GetElapsedTime(began);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _membership.DisposeAsync();
        _transport.Dispose();
    }

    private static Address AddressOf(ClusterMember member) => Akka.Cluster.Cluster.Get(member.System!).SelfAddress;
}
