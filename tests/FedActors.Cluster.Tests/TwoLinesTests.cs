using Akka.Remote.Transport;
using FedActors.Cluster.Associations;
using FedActors.Cluster.Frames;
using FedActors.Cluster.Members;
using FedActors.Cluster.Relaying;
using FedActors.Network.Channels;
using FedActors.Network.Identity;

namespace FedActors.Cluster.Tests;

/// <summary>A member that switches connections briefly has two.</summary>
public sealed class TwoLinesTests
{
    // Disable timed retransmission, so that the switch itself must resend any lost messages.
    private static readonly AssociationOptions Patient = new() { RepeatAfter = TimeSpan.FromHours(1) };

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Whichever_of_two_connections_ends_the_other_one_carries_both_ways(bool isOlderFirst)
    {
        using AssociationTable seed = Port(PeerRole.Seed, "one"), centre = Port(PeerRole.Node, "a");
        var relay = new Relay(seed, (_, _, _) => { });
        var uplink = new Uplink(centre);
        using LocalLine older = LocalLine.Between(relay, uplink, centre.Self), newer = LocalLine.Between(relay, uplink, centre.Self);
        await ExchangeAsync(centre, seed, 3);

        (LocalLine first, LocalLine last) = isOlderFirst ? (older, newer) : (newer, older);
        first.Dispose();
        await ExchangeAsync(centre, seed, 3);
        Assert.Equal(TimeSpan.Zero, relay.ConnectedMembers.AwayFor(centre.Self));
        last.Dispose();
        Assert.NotEqual(TimeSpan.Zero, relay.ConnectedMembers.AwayFor(centre.Self));
    }

    [Fact]
    public async Task What_the_newer_connection_loses_comes_over_the_older_one_when_it_ends()
    {
        using AssociationTable seed = Port(PeerRole.Seed, "one"), centre = Port(PeerRole.Node, "a");
        var relay = new Relay(seed, (_, _, _) => { });
        var uplink = new Uplink(centre);
        using LocalLine older = LocalLine.Between(relay, uplink, centre.Self), newer = LocalLine.Between(relay, uplink, centre.Self);
        (Association sending, Association answering, Heard atSeed, Heard atCentre) = await OpenAsync(centre, seed);

        newer.Loses = _ => true;
        sending.Write(AkkaMessages.ToActor($"{seed.Self.Address}/user/x", [1]));
        answering.Write(AkkaMessages.ToActor($"{centre.Self.Address}/user/x", [2]));
        newer.Dispose();

        await Task.WhenAll(atSeed.HasAsync(2), atCentre.HasAsync(1));
    }

    [Fact]
    public async Task A_greeting_that_is_read_after_the_end_of_its_connection_takes_nothing_over()
    {
        using AssociationTable seed = Port(PeerRole.Seed, "one"), centre = Port(PeerRole.Node, "a");
        var uplink = new Uplink(centre);
        using LocalLine line = LocalLine.Between(new Relay(seed, (_, _, _) => { }), uplink, centre.Self);
        await ExchangeAsync(centre, seed, 3);

        IChannelEnd late = uplink.Attach(new ChannelQueue(1 << 20));
        late.End();
        late.Receive(new Frame { Kind = FrameKind.Greeting, Sender = seed.Self, Receiver = centre.Self }.ToBytes());

        await ExchangeAsync(centre, seed, 3);
    }

    [Fact]
    public async Task A_data_centre_that_changes_seeds_is_there_for_both_whichever_hears_of_it_first()
    {
        using AssociationTable one = Port(PeerRole.Seed, "one"), two = Port(PeerRole.Seed, "two"), centre = Port(PeerRole.Node, "a");
        Relay atOne = new(one, (_, _, _) => { }), atTwo = new(two, (_, _, _) => { });
        var uplink = new Uplink(centre);
        LocalLine older = LocalLine.Between(atOne, uplink, centre.Self);
        using LocalLine newer = LocalLine.Between(atTwo, uplink, centre.Self);

        // Each seed node learns of the other's connection to the site after making its own.
        using LocalLine seeds = LocalLine.BetweenSeeds(one, atOne, two, atTwo);
        await RealMember.Until(() => atOne.ConnectedMembers.Of(centre.Self) == two.Self && atTwo.ConnectedMembers.Of(centre.Self) == one.Self, "each seed to hear of the other's connection");
        older.Dispose();

        await RealMember.Until(() => atTwo.ConnectedMembers.Of(centre.Self) == two.Self, "the end of the older connection");
        Assert.Equal(TimeSpan.Zero, atTwo.ConnectedMembers.AwayFor(centre.Self));
        await ExchangeAsync(centre, one, 3);
        await ExchangeAsync(centre, two, 3);
    }

    /// <summary>Opens an association and sends the given number of messages in each direction.</summary>
    private static async Task ExchangeAsync(AssociationTable centre, AssociationTable seed, int count)
    {
        (Association sending, Association answering, Heard atSeed, Heard atCentre) = await OpenAsync(centre, seed);
        for (int i = 0; i < count; i++)
        {
            sending.Write(AkkaMessages.ToActor($"{seed.Self.Address}/user/x", [1]));
            answering.Write(AkkaMessages.ToActor($"{centre.Self.Address}/user/x", [2]));
        }

        await Task.WhenAll(atSeed.HasAsync(1 + count), atCentre.HasAsync(count));
    }

    private static async Task<(Association Sending, Association Answering, Heard AtSeed, Heard AtCentre)> OpenAsync(AssociationTable centre, AssociationTable seed)
    {
        Heard atSeed = new(), atCentre = new();
        var opened = new TaskCompletionSource<Association>();
        seed.Opened = association =>
        {
            association.Attend(atSeed);
            opened.TrySetResult(association);
        };
        Association sending = centre.Open(seed.Self);
        sending.Attend(atCentre);
        sending.Write(AkkaMessages.Handshake(centre.Self.Host));
        Association answering = await opened.Task.WaitAsync(TimeSpan.FromSeconds(10), TestContext.Current.CancellationToken);
        await atSeed.HasAsync(1);
        return (sending, answering, atSeed, atCentre);
    }

    private static AssociationTable Port(PeerRole role, string name) => new(new MemberName(role, name), Patient, TimeProvider.System);

    private sealed class Heard : IHandleEventListener
    {
        private int _count;

        public void Notify(IHandleEvent ev)
        {
            if (ev is InboundPayload)
            {
                Interlocked.Increment(ref _count);
            }
        }

        public Task HasAsync(int count) => RealMember.Until(() => Volatile.Read(ref _count) == count, $"{count} messages");
    }
}
