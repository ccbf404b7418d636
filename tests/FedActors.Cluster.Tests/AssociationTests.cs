using Akka.Remote.Transport;
using FedActors.Cluster.Associations;
using FedActors.Cluster.Frames;
using FedActors.Cluster.Members;
using FedActors.Cluster.Relaying;
using FedActors.Network.Channels;
using FedActors.Network.Identity;
using FedActors.Network.Tests.Identity;
using Google.Protobuf;

namespace FedActors.Cluster.Tests;

public sealed class AssociationTests
{
    private const string ToSeed = "akka.fed://fedactors@seed.one:1/user/x";

    private static readonly AssociationOptions Quick = new() { WordDelay = TimeSpan.FromMilliseconds(5), RepeatAfter = TimeSpan.FromMilliseconds(20) };

    [Fact]
    public async Task Nothing_is_lost_doubled_or_out_of_order_when_frames_get_lost_and_connections_change()
    {
        using AssociationTable seed = Port(PeerRole.Seed, "one"), centre = Port(PeerRole.Node, "a");
        var relay = new Relay(seed, (_, _, _) => { });
        var uplink = new Uplink(centre);
        var heard = new Listener();
        seed.Opened = association => association.Attend(heard);
        LocalLine line = LocalLine.Between(relay, uplink, centre.Self);
        line.Loses = count => count % 7 == 3;
        Association sending = centre.Open(seed.Self);
        sending.Attend(new Listener());

        // Like Akka.NET, send no actor messages until the peer has received the handshake.
        sending.Write(AkkaMessages.Handshake(centre.Self.Host));
        await heard.HasAsync(1);
        for (int i = 0; i < 1000; i++)
        {
            Assert.True(sending.Write(AkkaMessages.ToActor(ToSeed, BitConverter.GetBytes(i))));
            if (i % 100 == 99)
            {
                line.Dispose();
                line = LocalLine.Between(relay, uplink, centre.Self);
            }
        }

        await heard.HasAsync(1001);
        Assert.Equal(Enumerable.Range(0, 1000), heard.Payloads.Skip(1).Select(payload => BitConverter.ToInt32(AkkaMessages.ContentOf(payload))));
        line.Dispose();
    }

    [Fact]
    public void A_full_window_says_later_and_leaves_room_for_urgent_messages()
    {
        using AssociationTable port = Port(PeerRole.Node, "a", Quick with { WindowBytes = 1000 });
        Association association = port.Open(new MemberName(PeerRole.Seed, "one"));
        ByteString toUser = AkkaMessages.ToActor(ToSeed, new byte[400]);

        // Akka.Cluster addresses the peer's actor by its path in every message.
        ByteString selection = AkkaMessages.Message((1, AkkaMessages.Payload(new byte[400], 5, "Akka.Cluster.GossipStatus, Akka.Cluster")));
        ByteString toCluster = AkkaMessages.ToActor("akka.fed://fedactors@seed.one:1/", selection.ToByteArray(), 6);

        Assert.Equal([true, true, false], [association.Write(toUser), association.Write(toUser), association.Write(toUser)]);
        Assert.True(association.Write(toCluster));
    }

    [Fact]
    public void What_has_no_room_is_dropped_while_the_other_side_is_away_but_for_urgent_messages()
    {
        var clock = new SetClock();
        using var port = new AssociationTable(new MemberName(PeerRole.Seed, "one"), Quick with { WindowBytes = 1000 }, clock);
        var route = new CountingRoute();
        port.Connect(route);
        Association association = port.Open(new MemberName(PeerRole.Node, "a"));
        ByteString toUser = AkkaMessages.ToActor(ToSeed, new byte[900]), handshake = AkkaMessages.Handshake(new string('a', 900));
        Assert.True(association.Write(toUser) && association.Write(handshake));
        long sent = route.Bytes;

        clock.Now += port.Options.WaitMax;
        Assert.False(association.Write(toUser));
        clock.NextLook();

        Assert.True(association.Write(toUser));
        Assert.False(association.Write(handshake));
        Assert.Equal(sent, route.Bytes);
    }

    [Fact]
    public void Who_says_without_end_that_something_is_missing_does_not_get_all_of_it_each_time()
    {
        using AssociationTable port = Port(PeerRole.Seed, "one", Quick with { RepeatAfter = TimeSpan.FromHours(1) });
        var route = new CountingRoute();
        port.Connect(route);
        Association association = port.Open(new MemberName(PeerRole.Node, "a"));
        for (int i = 0; i < 10; i++)
        {
            association.Write(AkkaMessages.ToActor(ToSeed, new byte[100_000]));
        }

        for (int i = 0; i < 10_000; i++)
        {
            association.Receive(new Frame { Kind = FrameKind.Missing, Association = association.Id, Sender = association.Peer, Receiver = port.Self });
        }

        Assert.InRange(route.Bytes, 30_000_000, 1_000_000_000);
    }

    [Fact]
    public async Task An_association_that_the_other_process_does_not_know_ends_with_the_reason()
    {
        using AssociationTable seed = Port(PeerRole.Seed, "one"), centre = Port(PeerRole.Node, "a");
        var ended = new TaskCompletionSource<string>();
        centre.Ended = (_, reason) => ended.TrySetResult(reason);
        seed.Opened = association => association.Attend(new Listener());
        using LocalLine line = LocalLine.Between(new Relay(seed, (_, _, _) => { }), new Uplink(centre), centre.Self);
        Association association = centre.Open(seed.Self);
        var heard = new Listener();
        association.Attend(heard);
        association.Write(AkkaMessages.Handshake("site.a"));
        await heard.Until(() => seed.Count == 1);

        seed.Opened = null;
        seed.CloseAll("the actor system has ended");

        Assert.Equal("the actor system has ended", await ended.Task.WaitAsync(TimeSpan.FromMinutes(2), TestContext.Current.CancellationToken));
        Assert.True(heard.IsOver);
    }

    private static AssociationTable Port(PeerRole role, string name, AssociationOptions? options = null) => new(new MemberName(role, name), options ?? Quick, TimeProvider.System);

    private sealed class CountingRoute : IFrameRoute
    {
        public long Bytes { get; private set; }

        public void Send(in Frame frame) => Bytes += frame.Payload.Length;
    }

    private sealed class Listener : IHandleEventListener
    {
        private readonly List<byte[]> _payloads = [];

        public IReadOnlyList<byte[]> Payloads => _payloads;

        public bool IsOver { get; private set; }

        public void Notify(IHandleEvent ev)
        {
            lock (_payloads)
            {
                IsOver |= ev is Disassociated;
                if (ev is InboundPayload payload)
                {
                    _payloads.Add(payload.Payload.ToByteArray());
                }
            }
        }

        public Task HasAsync(int count) => Until(() => _payloads.Count >= count);

        public async Task Until(Func<bool> holds)
        {
            using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(2));
            while (!Holds())
            {
                await Task.Delay(5, patience.Token);
            }

            bool Holds()
            {
                lock (_payloads)
                {
                    return holds();
                }
            }
        }
    }
}
