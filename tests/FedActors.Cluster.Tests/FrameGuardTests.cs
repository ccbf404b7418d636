using FedActors.Cluster.Associations;
using FedActors.Cluster.Frames;
using FedActors.Cluster.Members;
using FedActors.Cluster.Relaying;
using FedActors.Cluster.Trust;
using FedActors.Network.Channels;
using FedActors.Network.Identity;
using Google.Protobuf;

namespace FedActors.Cluster.Tests;

public sealed class FrameGuardTests
{
    private const string Actor = "akka.fed://fedactors@seed.one:1/user/x", Daemon = "akka.fed://fedactors@seed.one:1/system/cluster/core/daemon";
    private const string Join = "Akka.Cluster.InternalClusterAction+Join, Akka.Cluster", Gossip = "Akka.Cluster.GossipStatus, Akka.Cluster";
    private const string Leave = "Akka.Cluster.ClusterUserAction+Leave, Akka.Cluster";

    private static readonly MemberName Seed = new(PeerRole.Seed, "one"), Centre = new(PeerRole.Node, "a"), Other = new(PeerRole.Node, "b");

    [Fact]
    public void What_a_data_centre_may_say_is_let_through()
    {
        Assert.Null(Objection(AkkaMessages.Handshake("site.a")));
        Assert.Null(Objection(AkkaMessages.ToActor(Actor, [1, 2, 3], sender: "akka.fed://fedactors@site.a:1/user/y")));
        Assert.Null(Objection(AkkaMessages.ToActor(Actor, [1, 2, 3], serializer: 1001, manifest: "count")));
        Assert.Null(Objection(AkkaMessages.ToActor(Daemon, JoinOf("site.a", "centre"), 5, Join)));
        Assert.Null(Objection(AkkaMessages.ToActor(Daemon, From("site.a"), 5, Gossip)));
        Assert.Null(Objection(AkkaMessages.ToActor(Daemon, AddressOf("site.a"), 5, Leave)));
    }

    [Theory]
    [InlineData(1, "", "is not allowed between cluster members")]
    [InlineData(2, "Google.Protobuf.WellKnownTypes.Any, Google.Protobuf", "is not allowed between cluster members")]
    [InlineData(3, "", "is not allowed between cluster members")]
    [InlineData(-5, "", "is not allowed between cluster members")]
    [InlineData(16, "STF", "'STF', which is not allowed")]
    [InlineData(16, "PP", "'PP', which only seed nodes may send")]
    [InlineData(22, "Akka.Dispatch.SysMsg.Terminate, Akka", "is not allowed between cluster members")]
    [InlineData(5, "Akka.Cluster.ClusterUserAction+Down, Akka.Cluster", "is not allowed between cluster members")]
    [InlineData(5, "Akka.Cluster.InternalClusterAction+Welcome, Akka.Cluster", "which only seed nodes may send")]
    public void What_names_types_or_stops_others_is_refused_also_within_a_selection(int serializer, string manifest, string reason)
    {
        Assert.Contains(reason, Objection(AkkaMessages.ToActor(Actor, [], serializer, manifest)), StringComparison.Ordinal);
        ByteString selection = AkkaMessages.Message((1, AkkaMessages.Payload([], serializer, manifest)), (2, Name("user")), (2, Name("x")));
        Assert.Contains(reason, Objection(AkkaMessages.ToActor("akka.fed://fedactors@seed.one:1/", selection.ToByteArray(), 6)), StringComparison.Ordinal);
    }

    [Fact]
    public void Who_claims_another_address_role_or_receiver_is_refused_with_the_reason()
    {
        Assert.Contains("claimed to be 'site.b' in Akka's handshake", Objection(AkkaMessages.Handshake("site.b")), StringComparison.Ordinal);
        Assert.Contains("tried to join as another member", Objection(AkkaMessages.ToActor(Daemon, JoinOf("site.b", "centre"), 5, Join)), StringComparison.Ordinal);
        Assert.Contains("tried to join with the role 'seed'", Objection(AkkaMessages.ToActor(Daemon, JoinOf("site.a", "centre", "seed"), 5, Join)), StringComparison.Ordinal);
        Assert.Contains("in the name of another member", Objection(AkkaMessages.ToActor(Daemon, From("site.b"), 5, Gossip)), StringComparison.Ordinal);
        Assert.Contains("in the name of another member", Objection(AkkaMessages.ToActor(Daemon, AddressOf("site.b"), 5, Leave)), StringComparison.Ordinal);
        Assert.Contains("another member's actor", Objection(AkkaMessages.ToActor(Actor, [], sender: "akka.fed://fedactors@seed.one:1/user/y")), StringComparison.Ordinal);
        Assert.Contains("to an actor on another member", Objection(AkkaMessages.ToActor("akka.fed://fedactors@site.b:1/user/x", [])), StringComparison.Ordinal);
        Assert.Contains("only actors under /user can be reached", Objection(AkkaMessages.ToActor("akka.fed://fedactors@seed.one:1/system/log", [])), StringComparison.Ordinal);
        Assert.Contains("send only under its own name", FrameGuard.Objection(Centre, Frame(AkkaMessages.Handshake("site.b")) with { Sender = Other }), StringComparison.Ordinal);
        Assert.Contains("sites' nodes communicate only with seed nodes", FrameGuard.Objection(Centre, Frame(AkkaMessages.Handshake("site.a")) with { Receiver = Other }), StringComparison.Ordinal);
    }

    [Fact]
    public void Any_bytes_are_a_frame_or_a_reason()
    {
        var random = new Random(7);
        using var port = new AssociationTable(Seed, new AssociationOptions(), TimeProvider.System);
        int refused = 0;
        var relay = new Relay(port, (_, _, _) => refused++);
        var line = (RelayConnection)relay.Attach(Centre, new ChannelQueue(1 << 20));
        byte[] whole = Frame(AkkaMessages.ToActor(Daemon, JoinOf("site.a", "centre"), 5, Join)).ToBytes();
        for (int i = 0; i < 50_000; i++)
        {
            byte[] bytes = whole[..random.Next(i % 2 == 0 ? whole.Length : 1, whole.Length + 1)];
            for (int change = random.Next(4); change > 0; change--)
            {
                bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            }

            if (Frames.Frame.Read(bytes, out Frame frame) is null && FrameGuard.Objection(Centre, frame) is null)
            {
                Assert.Equal(Centre, frame.Sender);
            }

            // Run the relay's whole path, also for refused frames. An exception here would crash the seed node.
            relay.Take(line, bytes);
        }

        Assert.InRange(refused, 1, 50_000);
        line.End();
    }

    private static string? Objection(ByteString message) => FrameGuard.Objection(Centre, Frame(message));

    private static Frame Frame(ByteString message) => new() { Kind = FrameKind.Data, Number = 1, Sender = Centre, Receiver = Seed, Payload = message.Memory };

    private static ByteString Name(string actor) => AkkaMessages.Message((2, ByteString.CopyFromUtf8(actor)));

    private static byte[] From(string host) => AkkaMessages.Message((1, Unique(host))).ToByteArray();

    private static byte[] JoinOf(string host, params string[] roles) =>
        AkkaMessages.Message([(1, Unique(host)), .. roles.Select(role => (2, (ByteString?)ByteString.CopyFromUtf8(role)))]).ToByteArray();

    private static ByteString Unique(string host) => AkkaMessages.Message((1, ByteString.CopyFrom(AddressOf(host))));

    private static byte[] AddressOf(string host) => AkkaMessages.Message((1, ByteString.CopyFromUtf8("fedactors")), (2, ByteString.CopyFromUtf8(host))).ToByteArray();
}
