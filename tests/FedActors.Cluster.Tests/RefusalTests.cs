using Akka.Actor;
using FedActors.Cluster.Frames;
using FedActors.Cluster.Members;
using FedActors.Network.Client;
using FedActors.Network.Identity;
using FedActors.Network.Tests.Server;
using Shared;

namespace FedActors.Cluster.Tests;

/// <summary>Tests that bad input is refused with a reason on both sides and does not affect other members.</summary>
public sealed class RefusalTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_refused_message_costs_only_itself_also_where_Akka_numbers_it()
    {
        await using TestMember seed = TestMember.Seed("one"), centre = TestMember.Centre("a");
        using var line = LocalLine.Between(seed, centre);
        seed.Join(seed);
        centre.Join(seed);
        await centre.SeesAsync(2);
        IActorRef echo = seed.System.ActorOf(Props.Create(() => new Echo()), "echo");
        IActorRef remote = await centre.System.ActorSelection($"{seed.Name.Address}/user/echo").ResolveOne(Patience, Cancellation);

        remote.Tell(PoisonPill.Instance);
        ((IInternalActorRef)remote).Stop();

        Assert.Equal("still there", await remote.Ask<string>("still there", Patience, Cancellation));
        using Inbox watcher = Inbox.Create(centre.System);
        watcher.Watch(remote);
        Assert.Equal("watched", await remote.Ask<string>("watched", Patience, Cancellation));
        seed.System.Stop(echo);
        Assert.IsType<Terminated>(await watcher.ReceiveAsync(Patience));
        foreach (TestMember side in (TestMember[])[seed, centre])
        {
            Assert.Contains("node a sent a message with Akka serializer id 16 and manifest 'PP', which only seed nodes may send.", side.Refusals);
            Assert.Contains(side.Refusals, refusal => refusal.Contains("'Akka.Dispatch.SysMsg.Terminate, Akka', which is not allowed between cluster members", StringComparison.Ordinal));
            Assert.DoesNotContain(side.Refusals, refusal => refusal.Contains("ended", StringComparison.Ordinal));
        }
    }

    [Fact]
    public async Task A_message_above_the_limit_is_refused_where_it_is_sent_and_names_type_size_and_limit()
    {
        using TestFederation federation = Federation();
        await using SeedFixture server = await SeedFixture.Start(federation: federation);
        await using RealMember seed = RealMember.Seed(federation, "seed-1", server), centre = RealMember.Centre(federation, "hospital-a", server);
        seed.OfSeed!.Lead();
        await centre.SeesAsync("up", "up");
        seed.Member.System!.ActorOf(Props.Create(() => new Echo()), "echo");
        IActorRef remote = await centre.Member.System!.ActorSelection($"{seed.Name.Address}/user/echo").ResolveOne(Patience, Cancellation);

        remote.Tell(new string('x', Frame.PayloadBytesMax));
        remote.Tell(new Unknown());

        Assert.Equal("the next one", await remote.Ask<string>("the next one", Patience, Cancellation));
        await centre.SaysAsync("max allowed size 128000 bytes, actual size of encoded System.String was 128");
        await centre.SaysAsync($"A message of type {typeof(Unknown)} cannot be sent between cluster members.");
        Assert.DoesNotContain(centre.Said, said => said.Contains("ended", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Whatever_a_program_of_its_own_writes_costs_no_session_and_both_sides_hear_why()
    {
        using TestFederation federation = Federation();
        await using SeedFixture server = await SeedFixture.Start(federation: federation);
        await using RealMember seed = RealMember.Seed(federation, "seed-1", server), honest = RealMember.Centre(federation, "hospital-a", server);
        await using var liar = new RawMember(federation.Load("hospital-b"), server);
        seed.OfSeed!.Lead();
        MemberName self = new(PeerRole.Node, "hospital-b");
        Frame frame = new() { Kind = FrameKind.Data, IsUrgent = true, Association = 7, Number = 1, Sender = self, Receiver = seed.Name, Payload = AkkaMessages.Handshake("site.hospital-a").Memory };

        await liar.WriteAsync(new byte[1_000_000]);
        await liar.WriteAsync(new byte[100]);
        await liar.WriteAsync(frame.ToBytes());
        await liar.WriteAsync((frame with { Sender = honest.Name }).ToBytes());
        await liar.WriteAsync((frame with { Payload = new byte[10] }).ToBytes());

        foreach (string reason in (string[])
            [
                "node hospital-b sent a frame of 1000000 bytes to the cluster; the limit is",
                "a frame from node hospital-b has kind 0",
                "node hospital-b claimed to be 'site.hospital-a' in Akka's handshake; its certificate names site.hospital-b",
                "node hospital-b sent a frame as node hospital-a; its certificate allows it to send only under its own name",
                "node hospital-b sent a payload that is not an Akka.Remote message",
            ])
        {
            await RealMember.Until(() => seed.Said.Any(said => said.Contains(reason, StringComparison.Ordinal)), reason);
            await RealMember.Until(() => liar.Refusals.Any(said => said.Contains(reason, StringComparison.Ordinal)), reason);
        }

        Assert.IsType<LinkEvent.Connected>(Assert.Single(liar.Happened));
        await honest.SeesAsync("up", "up");
        Assert.DoesNotContain(honest.Said, said => said.Contains("refused", StringComparison.Ordinal) || said.Contains("ended", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_flood_slows_down_its_sender_and_nobody_else()
    {
        await using TestMember seed = TestMember.Seed("one"), honest = TestMember.Centre("a");
        using var line = LocalLine.Between(seed, honest);
        seed.Join(seed);
        honest.Join(seed);
        await honest.SeesAsync(2);
        seed.System.ActorOf(Props.Create(() => new Echo()), "echo");
        IActorRef remote = await honest.System.ActorSelection($"{seed.Name.Address}/user/echo").ResolveOne(Patience, Cancellation);
        MemberName flooder = new(PeerRole.Node, "b");
        var toFlooder = new Network.Channels.ChannelQueue(1 << 20);
        Network.Channels.IChannelEnd end = seed.Relay!.Attach(flooder, toFlooder);
        byte[] frame = new Frame { Kind = FrameKind.Data, Association = 7, Number = 9, Sender = flooder, Receiver = seed.Name, Payload = AkkaMessages.ToActor($"{seed.Name.Address}/user/echo", new byte[100_000]).Memory }.ToBytes();

        for (int i = 0; i < 1000; i++)
        {
            end.Receive(frame);
        }

        Assert.Equal("quick", await remote.Ask<string>("quick", Patience, Cancellation));
        const string reason = "node b exceeds the limit of 8 MB or 8000 messages per second that a seed node accepts from one cluster member: the sender is being throttled.";
        Assert.Contains(reason, seed.Refusals);
        Assert.Contains(Waiting(toFlooder), told => told.Kind == FrameKind.Refused && told.Reason == reason);
        Assert.Empty(honest.Refusals);
        end.End();
    }

    [Fact]
    public async Task A_data_centre_that_has_more_to_tell_than_a_seed_takes_at_once_waits_and_loses_nothing()
    {
        const int count = 50_000;
        await using TestMember seed = TestMember.Seed("one"), centre = TestMember.Centre("a");
        using var line = LocalLine.Between(seed, centre);
        seed.Join(seed);
        centre.Join(seed);
        await centre.SeesAsync(2);
        var heard = new TaskCompletionSource<bool>();
        seed.System.ActorOf(Props.Create(() => new Order(count, heard)), "order");
        IActorRef order = await centre.System.ActorSelection($"{seed.Name.Address}/user/order").ResolveOne(Patience, Cancellation);

        for (int i = 0; i < count; i++)
        {
            order.Tell(i);
        }

        Assert.True(await heard.Task.WaitAsync(TimeSpan.FromMinutes(1), Cancellation));
        Assert.All(centre.Refusals, refusal => Assert.Contains("the sender is being throttled", refusal, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_flood_of_news_about_the_cluster_holds_up_nobody_who_joins()
    {
        await using TestMember seed = TestMember.Seed("one"), flooder = TestMember.Centre("a"), late = TestMember.Centre("b");
        using LocalLine line = LocalLine.Between(seed, flooder), other = LocalLine.Between(seed, late);
        seed.Join(seed);
        flooder.Join(seed);
        await flooder.SeesAsync(2);
        ActorSelection daemon = flooder.System.ActorSelection($"{seed.Name.Address}/system/cluster/core/daemon");
        object gossip = flooder.System.Serialization.Deserialize([], 5, "Akka.Cluster.InternalClusterAction+InitJoin, Akka.Cluster");

        for (int i = 0; i < 3000; i++)
        {
            daemon.Tell(gossip);
        }

        const string reason = "node a exceeds the limit of 50 association requests and Akka.Cluster messages per second that a seed node accepts from one node.";
        await RealMember.Until(() => seed.Refusals.Contains(reason) && flooder.Refusals.Contains(reason), reason);
        late.Join(seed);
        await Task.WhenAll(seed.SeesAsync(3), late.SeesAsync(3));
        Assert.Empty(late.Refusals);
    }

    private static IEnumerable<Frame> Waiting(Network.Channels.ChannelQueue queue)
    {
        while (queue.TryTake(out ReadOnlyMemory<byte> bytes))
        {
            Assert.Null(Frame.Read(bytes, out Frame frame));
            yield return frame;
        }
    }

    private static TestFederation Federation()
    {
        var federation = new TestFederation();
        federation.Seed("seed-1");
        federation.Node("hospital-a");
        federation.Node("hospital-b");
        return federation;
    }

    private sealed record Unknown;

    /// <summary>Reports whether consecutive numbers from 0 arrive exactly once and in order.</summary>
    private sealed class Order : ReceiveActor
    {
        private int _next;

        public Order(int count, TaskCompletionSource<bool> heard) => Receive<int>(number =>
        {
            if (number != _next++ || _next == count)
            {
                heard.TrySetResult(number == count - 1);
            }
        });
    }

    private sealed class Echo : ReceiveActor
    {
        public Echo() => ReceiveAny(message => Sender.Tell(message));
    }
}
