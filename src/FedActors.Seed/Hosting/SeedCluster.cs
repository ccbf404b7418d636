using FedActors.Actors;

namespace FedActors.Seed.Hosting;

/// <summary>Makes a seed node a member of the Akka.NET cluster, and admits the nodes that join it.</summary>
internal sealed class SeedCluster
{
    private readonly ConcurrentDictionary<MemberName, PeerIdentity> _connected = new();
    private readonly ClusterEndpoint _endpoint;
    private readonly SeedMembership _membership;
    private volatile Refusal? _elsewhere = new(Reasons.NoLeader, "this seed node has just started and has not discovered the "
        + "leader yet.", Retryable: true, RetryAfterMilliseconds: 200);

    /// <param name="above">The parent federation; null unless this one is a region.</param>
    public SeedCluster(
        SeedNodeSetup setup, SiteKit kit, PeerTransport transport, SeedNetwork network, SeedView view, RunAbove? above = null)
    {
        (ILogger log, int membersMax) = (setup.Log, setup.Options.Limits.MembersMax);
        ClusterEndpoint endpoint = _endpoint = network.Cluster;
        var options = new MemberOptions
        {
            Akka = setup.Options.Akka,
            Warn = text => log.Event(LogLevel.Warning, "cluster", text),
            Actors = setup.Actors,
            HasClient = above is not null,
            History = new RunHistory(view.Catalog, view.State),
        };
        _membership = new SeedMembership(
            kit.Identity, transport, said => log.Event(LogLevel.Information, "cluster", said),
            (who, reason, detail) => endpoint.NoteRefusal(_connected.GetValueOrDefault(who), reason, detail), options: options);
        _membership.Member.Run = () => view.State.Current.RunState(kit.Identity.Name);
        endpoint.Revoked = _membership.Expel;
        endpoint.MemberRefusal = who => _elsewhere ?? (HasPlace(MemberName.Of(who)!.Value, membersMax) ? null : new Refusal(
            Reasons.Overloaded, $"the cluster has reached its limit of {membersMax} sites (seed-node.limits.members); this node "
                + "still takes part in rounds, but not as a cluster member.", Retryable: true));
        endpoint.Attach = (who, outgoing) =>
        {
            _connected[MemberName.Of(who)!.Value] = who;
            return _membership.Attach(who, outgoing);
        };
    }

    /// <summary>The actor tree that hosts this seed node's runs.</summary>
    public ActorTree Tree => _membership.Member.Tree;

    public IReadOnlyList<ClusterRow>? Members() =>
        _membership.Members is { Count: > 0 } members ? [.. members.Select(member => new ClusterRow(member.Name.Name, member.Name.ClusterRole, member.Status))] : null;

    public void Lead()
    {
        _elsewhere = null;
        _membership.Lead();
    }

    public void Follow(SeedIncarnation leader, string address)
    {
        _elsewhere = new Refusal(Reasons.NotLeader, $"seed node {leader.Name} is the leader; connect to "
            + $"{address}.", Retryable: true, Leader: address);
        _endpoint.PartFromNodes();
        _membership.Follow(leader.Name, new Uri(address));
    }

    /// <summary>Runs the host program's shutdown tasks that precede leaving the cluster.</summary>
    public Task PrepareToLeaveAsync() => _membership.Member.PrepareToLeaveAsync();

    /// <summary>Leaves the cluster gracefully. Must be called while the nodes are still connected.</summary>
    public Task LeaveAsync() => _membership.DisposeAsync().AsTask();

    /// <summary>Whether a node may be a cluster member: true if it is one already or the cluster is not full.</summary>
    private bool HasPlace(MemberName node, int membersMax)
    {
        HashSet<MemberName> nodes = [.. _membership.Connected, .. _membership.Members.Select(member => member.Name)];
        return nodes.Contains(node) || nodes.Count(member => !member.IsSeed) < membersMax;
    }
}
