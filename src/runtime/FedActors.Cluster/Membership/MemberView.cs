using Akka.Cluster;

namespace FedActors.Cluster.Membership;

/// <summary>A cluster member as seen by another member.</summary>
/// <param name="Name">The member's identity.</param>
/// <param name="Status">One of joining, up, away, leaving or down.</param>
internal sealed record MemberView(MemberName Name, string Status)
{
    /// <summary>Returns all members of a cluster, seed nodes first.</summary>
    internal static IReadOnlyList<MemberView> Of(ClusterEvent.CurrentClusterState state) =>
    [
        .. from member in state.Members
           where MemberName.Of(member.Address) is not null
           select new MemberView(MemberName.Of(member.Address)!.Value, StatusOf(member, state.Unreachable.Contains(member))),
    ];

    private static string StatusOf(Member member, bool isAway) => member.Status switch
    {
        MemberStatus.Joining or MemberStatus.WeaklyUp when !isAway => "joining",
        MemberStatus.Leaving or MemberStatus.Exiting => "leaving",
        MemberStatus.Down or MemberStatus.Removed => "down",
        _ => isAway ? "away" : "up",
    };
}
