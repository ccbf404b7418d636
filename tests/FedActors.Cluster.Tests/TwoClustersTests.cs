using FedActors.Cluster.Associations;
using FedActors.Cluster.Members;
using FedActors.Cluster.Membership;
using FedActors.Cluster.Relaying;
using FedActors.Network.Identity;

namespace FedActors.Cluster.Tests;

/// <summary>Seed nodes that exchange leadership during start-up may each form a separate cluster.</summary>
public sealed class TwoClustersTests
{
    [Fact]
    public async Task A_seed_that_led_for_a_moment_while_it_started_ends_in_the_cluster_of_the_one_that_leads()
    {
        AssociationTable one = Port("one"), two = Port("two");
        Relay atOne = new(one, (_, _, _) => { }), atTwo = new(two, (_, _, _) => { });
        await using ClusterMember first = Member(one, atOne, one.Self), second = Member(two, atTwo, one.Self);
        using LocalLine line = LocalLine.BetweenSeeds(one, atOne, two, atTwo);
        await first.JoinAsync(one.Self);

        await Task.WhenAll(second.JoinAsync(two.Self), second.JoinAsync(one.Self, known: 0));

        await RealMember.Until(() => first.Members.Count(member => member.Status == "up") == 2 && second.Members.Count(member => member.Status == "up") == 2, "one cluster of both seeds");
    }

    [Fact]
    public async Task A_seed_that_says_that_it_is_a_member_can_say_who_else_is_one()
    {
        AssociationTable port = Port("one");
        var relay = new Relay(port, (_, _, _) => { });
        var known = new TaskCompletionSource<int?>();
        ClusterMember? member = null;
        await using ClusterMember seed = member = new ClusterMember(port, new SeedSetup(relay, port.Self, () => port.Self, SeedSetup.AwayUsual), _ => { })
        {
            IsUp = () => known.TrySetResult(member!.ProcessOf(new MemberName(PeerRole.Node, "nobody"))),
        };

        await seed.JoinAsync(port.Self);

        Assert.Equal(0, await known.Task.WaitAsync(TimeSpan.FromSeconds(20), TestContext.Current.CancellationToken));
    }

    private static AssociationTable Port(string name) => new(new MemberName(PeerRole.Seed, name), new AssociationOptions(), TimeProvider.System);

    private static ClusterMember Member(AssociationTable port, Relay relay, MemberName leader) => new(port, new SeedSetup(relay, port.Self, () => leader, SeedSetup.AwayUsual), _ => { });
}
