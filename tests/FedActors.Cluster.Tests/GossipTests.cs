using Akka.Cluster;

namespace FedActors.Cluster.Tests;

/// <summary>Tests how seed nodes handle cluster gossip from sites.</summary>
public sealed class GossipTests
{
    private const string Talkative = "akka.cluster { gossip-interval = 100ms, unreachable-nodes-reaper-interval = 100ms }\n";

    // Use Akka.NET's default failure detector, which marks every member that a site cannot reach as unreachable.
    private const string Suspicious = Talkative + """
        akka.cluster.failure-detector {
          implementation-class = "Akka.Remote.PhiAccrualFailureDetector, Akka.Remote"
          monitored-by-nr-of-members = 9, heartbeat-interval = 100ms, acceptable-heartbeat-pause = 200ms, expected-response-after = 100ms
        }
        """;

    [Theory]
    [InlineData("down")]
    [InlineData("leaving")]
    [InlineData("unreachable")]
    public async Task Nobody_is_put_out_or_held_up_by_what_a_data_centre_says_of_others(string lie)
    {
        string settings = lie == "unreachable" ? Suspicious : Talkative;
        await using TestMember seed = TestMember.Seed("one"), liar = TestMember.Centre("a", settings), other = TestMember.Centre("b"), late = TestMember.Centre("c");
        using LocalLine toLiar = LocalLine.Between(seed, liar), toOther = LocalLine.Between(seed, other), toLate = LocalLine.Between(seed, late);
        foreach (TestMember member in (TestMember[])[seed, liar, other])
        {
            member.Join(seed);
        }

        await Task.WhenAll(seed.SeesAsync(3), other.SeesAsync(3));
        if (lie == "down")
        {
            liar.Cluster.Down(other.Name.Address);
        }
        else if (lie == "leaving")
        {
            liar.Cluster.Leave(other.Name.Address);
        }

        // Wait until the false state is part of the lying member's gossip.
        await liar.SeesAsync(state => state.Members.Any(member => member.Address == other.Name.Address && (member.Status != MemberStatus.Up || state.Unreachable.Contains(member))));
        late.Join(seed);

        await Task.WhenAll(seed.SeesAsync(4), other.SeesAsync(4), late.SeesAsync(4));
        Assert.Empty(seed.Cluster.State.Unreachable);
    }
}
