using System.Text;
using FedActors.Cluster.Trust;

namespace FedActors.Cluster.Tests;

public sealed class GossipStateTests
{
    private static readonly byte[] A = Encoding.ASCII.GetBytes("process a"), B = Encoding.ASCII.GetBytes("process b");

    [Fact]
    public void Who_has_seen_what_others_have_changed_covers_it()
    {
        GossipState one = State(("x", 1), ("y", 2)), later = State(("x", 1), ("y", 3), ("z", 1)), apart = State(("x", 2), ("y", 1));

        Assert.Equal((true, false), (later.Covers(one), one.Covers(later)));
        Assert.Equal((true, false), (later.HasNewsFor(one), one.HasNewsFor(later)));
        Assert.Equal((false, false), (apart.Covers(one), one.Covers(apart)));
        Assert.Equal((true, true), (apart.HasNewsFor(one), one.HasNewsFor(apart)));
        Assert.True(one.Covers(GossipState.Read(one.SeenBy(A, B))!));
    }

    [Fact]
    public void A_process_stays_or_leaves_or_is_not_known()
    {
        GossipState state = State();

        Assert.Equal((true, false), (state.IsStaying(A), state.IsLeaving(A)));
        Assert.Equal((false, true), (state.IsStaying(B), state.IsLeaving(B)));
        Assert.Equal((false, false), (state.IsStaying([1]), state.IsLeaving([1])));
    }

    [Fact]
    public void Any_bytes_are_a_state_or_none()
    {
        var random = new Random(7);
        byte[] whole = State(("x", 1), ("y", 2)).SeenBy(A, B);
        for (int i = 0; i < 50_000; i++)
        {
            byte[] bytes = whole[..random.Next(1, whole.Length + 1)];
            for (int change = random.Next(4); change > 0; change--)
            {
                bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            }

            if (GossipState.Read(bytes) is { } state)
            {
                Assert.True(state.Covers(state));
                Assert.False(state.HasNewsFor(state));
            }
        }
    }

    /// <summary>Builds a gossip state in which a is up and b is leaving, with the given vector clock.</summary>
    private static GossipState State(params (string Author, byte Count)[] clock)
    {
        byte[] state = ProtoBytes.With(ProtoBytes.With([], 1, A), 1, B), versions = [];
        foreach ((int index, (string author, byte count)) in clock.Index())
        {
            state = ProtoBytes.With(state, 3, Encoding.ASCII.GetBytes(author));
            versions = ProtoBytes.With(versions, 2, [1 << 3, (byte)index, 2 << 3, count]);
        }

        state = ProtoBytes.With(ProtoBytes.With(state, 4, [1 << 3, 0, 3 << 3, 1]), 4, [1 << 3, 1, 3 << 3, 2]);
        return GossipState.Read(ProtoBytes.With(state, 6, versions))!;
    }
}
