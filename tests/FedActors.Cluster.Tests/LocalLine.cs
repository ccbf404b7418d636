using FedActors.Cluster.Associations;
using FedActors.Cluster.Members;
using FedActors.Cluster.Relaying;
using FedActors.Network.Channels;

namespace FedActors.Cluster.Tests;

/// <summary>An in-process connection between a seed node's relay and another member.</summary>
internal sealed class LocalLine : IDisposable
{
    private const int BytesMax = 1 << 22;

    private readonly IChannelEnd _down, _up;
    private int _count;

    private LocalLine(Func<ChannelQueue, IChannelEnd> attachDown, Func<ChannelQueue, IChannelEnd> attachUp)
    {
        ChannelQueue toSeed = new(BytesMax), fromSeed = new(BytesMax);
        _up = attachUp(fromSeed);
        _down = attachDown(toSeed);
        _ = new ChannelPump(toSeed, frame => Pass(frame, _up));
        _ = new ChannelPump(fromSeed, frame => Pass(frame, _down));
    }

    /// <summary>Selects the frames to drop, by their zero-based index.</summary>
    public Func<int, bool> Loses { get; set; } = _ => false;

    public static LocalLine Between(TestMember seed, TestMember centre) => Between(seed.Relay!, centre.Uplink!, centre.Name);

    public static LocalLine Between(Relay seed, Uplink centre, MemberName name) => new(centre.Attach, outgoing => seed.Attach(name, outgoing));

    public static LocalLine BetweenSeeds(TestMember one, TestMember other) => BetweenSeeds(one.Port, one.Relay!, other.Port, other.Relay!);

    public static LocalLine BetweenSeeds(AssociationTable one, Relay atOne, AssociationTable other, Relay atOther) =>
        new(outgoing => atOther.Attach(one.Self, outgoing), outgoing => atOne.Attach(other.Self, outgoing));

    public void Dispose()
    {
        _down.End();
        _up.End();
    }

    private void Pass(ReadOnlyMemory<byte> frame, IChannelEnd end)
    {
        if (!Loses(Interlocked.Increment(ref _count)))
        {
            end.Receive(frame);
        }
    }
}
