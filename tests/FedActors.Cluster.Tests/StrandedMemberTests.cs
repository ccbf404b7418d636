using Akka.Actor;
using FedActors.Cluster.Associations;
using FedActors.Cluster.Frames;
using FedActors.Cluster.Members;
using FedActors.Cluster.Membership;
using FedActors.Cluster.Relaying;
using FedActors.Network.Identity;

namespace FedActors.Cluster.Tests;

/// <summary>Tests members that have lost every seed node from which Akka.NET would accept gossip.</summary>
public sealed class StrandedMemberTests
{
    [Theory]
    [InlineData("up", "one")]
    [InlineData("joining", "two")]
    public async Task A_data_centre_joins_anew_where_the_seed_knows_it_and_it_does_not_know_the_seed(string status, string nextName)
    {
        await using TestMember first = TestMember.Seed("one", $"akka.cluster.min-nr-of-members = {(status == "up" ? 1 : 3)}");
        AssociationTable port = Port(PeerRole.Node, "anna"), nextPort = Port(PeerRole.Seed, nextName);
        await using var centre = new ClusterMember(port, seed: null, _ => { });
        var uplink = new Uplink(port) { Connected = centre.OnGreeting };
        first.Join(first);
        using (LocalLine.Between(first.Relay!, uplink, port.Self))
        {
            await SeesAsync(centre, status, status);
        }

        // The next seed node behaves as if the first had already reported the site to it.
        ActorSystem before = centre.System!;
        int process = Akka.Cluster.Cluster.Get(before).SelfUniqueAddress.Uid;
        ClusterMember? member = null;
        var relay = new Relay(nextPort, (_, _, _) => { }) { ProcessOf = name => name == port.Self ? process : member!.ProcessOf(name) };
        await using ClusterMember next = member = new ClusterMember(nextPort, new SeedSetup(relay, nextPort.Self, () => nextPort.Self, SeedSetup.AwayUsual), _ => { });
        await next.JoinAsync(nextPort.Self);
        await SeesAsync(next, "up");
        using var line = LocalLine.Between(relay, uplink, port.Self);

        await SeesAsync(next, "up", "up");
        Assert.NotSame(before, centre.System);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_greeting_without_the_member_evicts_it_only_if_it_joined_before_it_dialled(bool joinsFirst)
    {
        await using TestMember seed = TestMember.Seed("one");
        AssociationTable port = Port(PeerRole.Node, "anna");
        await using var site = new ClusterMember(port, seed: null, _ => { });
        seed.Join(seed);
        Action<Greeting> early = site.GreetingHandler();
        using var line = LocalLine.Between(seed.Relay!, new Uplink(port) { Connected = site.GreetingHandler() }, port.Self);
        await SeesAsync(site, "up", "up");
        ActorSystem before = site.System!;

        (joinsFirst ? site.GreetingHandler() : early)(new Greeting(seed.Name, Known: 0, site.ProcessOf(seed.Name)));
        await Task.Delay(100, TestContext.Current.CancellationToken);
        await site.BeginAsync();

        if (joinsFirst)
        {
            await RealMember.Until(() => site.System != before, "a new actor system");
        }
        else
        {
            Assert.Same(before, site.System);
        }
    }

    [Fact]
    public async Task A_seed_that_gets_the_lease_while_it_is_joining_begins_a_cluster_when_no_seed_is_left_to_let_it_in()
    {
        await using TestMember first = TestMember.Seed("one");
        AssociationTable port = Port(PeerRole.Node, "anna"), nextPort = Port(PeerRole.Seed, "two");
        await using var centre = new ClusterMember(port, seed: null, _ => { });
        var uplink = new Uplink(port) { Connected = centre.OnGreeting };
        ClusterMember? member = null;
        var relay = new Relay(nextPort, (_, _, _) => { }) { ProcessOf = name => member!.ProcessOf(name) };
        bool leads = false;
        var setup = new SeedSetup(relay, nextPort.Self, () => Volatile.Read(ref leads) ? nextPort.Self : first.Name, SeedSetup.AwayUsual);
        await using ClusterMember next = member = new ClusterMember(nextPort, setup, _ => { }) { IsUp = relay.Greet };

        // A seed node that knows of no lease waits for an unresponsive site, so the next seed node stays in the Joining state.
        first.Cluster.Join(first.Name.Address);
        using var toFirst = LocalLine.Between(first.Relay!, uplink, port.Self);
        await SeesAsync(centre, "up", "up");
        toFirst.Loses = _ => true;
        using (LocalLine.BetweenSeeds(first.Port, first.Relay!, nextPort, relay))
        {
            await next.JoinAsync(first.Name);
            await SeesAsync(next, "up", "joining", "up");
        }

        using var toNext = LocalLine.Between(relay, uplink, port.Self);
        Volatile.Write(ref leads, true);
        await next.JoinAsync(nextPort.Self);

        await SeesAsync(next, "up", "up");
        await RealMember.Until(() => centre.ProcessOf(nextPort.Self) == next.ProcessOf(nextPort.Self), "the data centre in the next seed's cluster");
    }

    private static AssociationTable Port(PeerRole role, string name) => new(new MemberName(role, name), new AssociationOptions(), TimeProvider.System);

    private static Task SeesAsync(ClusterMember member, params string[] statuses) =>
        RealMember.Until(() => member.Members.Select(other => other.Status).SequenceEqual(statuses), $"members that are {string.Join(", ", statuses)}");
}
