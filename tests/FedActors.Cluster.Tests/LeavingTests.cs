using FedActors.Cluster.Associations;
using FedActors.Cluster.Members;
using FedActors.Cluster.Membership;
using FedActors.Cluster.Relaying;
using FedActors.Network.Identity;

namespace FedActors.Cluster.Tests;

public sealed class LeavingTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_data_centre_that_leaves_waits_for_a_slow_seed_while_the_connection_stands(bool stands)
    {
        await using TestMember seed = TestMember.Seed("one");
        var port = new AssociationTable(new MemberName(PeerRole.Node, "anna"), new AssociationOptions(), TimeProvider.System);
        await using var centre = new ClusterMember(port, seed: null, _ => { });
        seed.Join(seed);
        using var line = LocalLine.Between(seed.Relay!, new Uplink(port) { Connected = centre.OnGreeting }, port.Self);
        await Task.WhenAll(seed.SeesAsync(2), RealMember.Until(() => centre.ProcessOf(seed.Name) is not null, "the data centre to be up"));

        line.Loses = _ => true;
        Task leaving = centre.LeaveAsync(TimeSpan.FromMilliseconds(10), connectedMax: TimeSpan.FromMinutes(3));
        await Task.Delay(500, Cancellation);
        Assert.NotNull(centre.System);
        if (stands)
        {
            line.Loses = _ => false;
        }
        else
        {
            line.Dispose();
        }

        await leaving.WaitAsync(TimeSpan.FromMinutes(2), Cancellation);
        await seed.SeesAsync(state => stands ? state.Members.Count == 1 : state.Unreachable.Count == 1);
    }
}
