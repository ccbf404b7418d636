using Akka.Actor;
using FedActors.Cluster.Associations;
using FedActors.Cluster.Members;
using FedActors.Cluster.Membership;
using FedActors.Cluster.Relaying;
using FedActors.Network.Identity;

namespace FedActors.Cluster.Tests;

/// <summary>A restarted member has the address of its old actor system, which must be removed first.</summary>
public sealed class SuccessorTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_member_that_is_put_out_makes_way_for_a_successor_that_the_seed_talks_with_already(bool isSeed)
    {
        var port = new AssociationTable(new MemberName(PeerRole.Seed, "one"), new AssociationOptions(), TimeProvider.System);
        var relay = new Relay(port, (_, _, _) => { });
        var setup = new SeedSetup(relay, port.Self, () => port.Self, SeedSetup.AwayUsual);
        await using var seed = new ClusterMember(port, setup, _ => { }, new MemberOptions { Akka = "{ remote.retry-gate-closed-for = 100ms }" });
        await using TestMember old = Start(), successor = Start();
        using LocalLine toOld = Connect(old);
        await seed.JoinAsync(port.Self);
        old.Cluster.Join(port.Self.Address);
        await old.SeesAsync(2);

        await old.System.Terminate();
        using LocalLine toSuccessor = Connect(successor);
        await ReachAsync(seed.System!, successor.Name);
        Akka.Cluster.Cluster.Get(seed.System!).Down(old.Name.Address);
        await RealMember.Until(() => seed.Members.Count == 1, "the removal of the old member");

        successor.Cluster.Join(port.Self.Address);
        await successor.SeesAsync(2);
        await RealMember.Until(() => seed.ProcessOf(old.Name) == successor.Cluster.SelfUniqueAddress.Uid, "the successor in its place");

        TestMember Start() => isSeed ? TestMember.Seed("two") : TestMember.Centre("two");

        LocalLine Connect(TestMember member) => isSeed ? LocalLine.BetweenSeeds(port, relay, member.Port, member.Relay!) : LocalLine.Between(relay, member.Uplink!, member.Name);
    }

    /// <summary>
    /// Retries until there is a reply. Akka.NET briefly drops messages to the address of a terminated actor system.
    /// </summary>
    private static async Task ReachAsync(ActorSystem from, MemberName to)
    {
        var questions = new List<Task>();
        await RealMember.Until(
            () =>
            {
                questions.Add(from.ActorSelection($"{to.Address}/user").ResolveOne(TimeSpan.FromMinutes(1)));
                return questions.Exists(question => question.IsCompletedSuccessfully);
            },
            $"an answer of {to}");
    }
}
