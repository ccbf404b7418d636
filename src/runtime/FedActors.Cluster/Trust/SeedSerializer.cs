using Akka.Actor;
using Akka.Cluster.Serialization;

namespace FedActors.Cluster.Trust;

/// <summary>
/// Replaces Akka.Cluster's serializer on a seed node. Akka adopts any newer state that a member gossips, so one member could
/// evict any other. With this serializer, seed nodes trust only the gossip of other seed nodes. A site's gossip is used only to
/// learn which state the site has seen and whether it is leaving. Akka instantiates this class by reflection with this
/// parameter.
/// </summary>
/// <param name="system">The seed node's actor system.</param>
internal sealed class SeedSerializer(ExtendedActorSystem system) : ClusterMessageSerializer(system)
{
    private const string Gossip = "Akka.Cluster.GossipEnvelope, Akka.Cluster", Welcome = "Akka.Cluster.InternalClusterAction+Welcome, Akka.Cluster";
    private const string Status = "Akka.Cluster.GossipStatus, Akka.Cluster", Leave = "Akka.Cluster.ClusterUserAction+Leave, Akka.Cluster";

    private GossipState? _known;

    /// <summary>The id of the Akka serializer that this one replaces.</summary>
    public override int Identifier => 5;

    public override byte[] ToBinary(object obj)
    {
        byte[] bytes = base.ToBinary(obj);
        if (StateIn(bytes, Manifest(obj)) is { } own)
        {
            Volatile.Write(ref _known, own);
        }

        return bytes;
    }

    public override object FromBinary(byte[] bytes, string manifest)
    {
        if (manifest == Gossip && !IsOfSeed(bytes))
        {
            return OfCentre(bytes);
        }

        if (StateIn(bytes, manifest) is { } told && (Volatile.Read(ref _known) is not { } known || told.Covers(known)))
        {
            Volatile.Write(ref _known, told);
        }

        return base.FromBinary(bytes, manifest);
    }

    /// <summary>Translates a site's gossip into the equivalent safe Akka message.</summary>
    private object OfCentre(byte[] envelope)
    {
        Span<ProtoField> fields = stackalloc ProtoField[4];
        if (!ProtoField.TryRead(envelope, fields) || GossipState.Read(envelope.AsMemory(fields[3].Start, fields[3].Length)) is not { } told || Volatile.Read(ref _known) is not { } known)
        {
            throw new ArgumentException("A node's Akka.Cluster gossip message cannot be read.");
        }

        ReadOnlySpan<byte> from = fields[1].Of(envelope), to = fields[2].Of(envelope);
        if (told.IsLeaving(from) && known.IsStaying(from))
        {
            return base.FromBinary(AddressOf(from).ToArray(), Leave);
        }

        // The node's state is out of date. Convert its gossip to a status message with an empty vector clock, which makes Akka
        // reply with the current state.
        if (!told.Covers(known) && !told.HasNewsFor(known))
        {
            return base.FromBinary(ProtoBytes.With(ProtoBytes.With([], 1, from), 3, []), Status);
        }

        // Ignore changes that the node learnt from another seed node. That seed node will gossip them itself.
        return base.FromBinary(ProtoBytes.With(envelope, 3, known.SeenBy(to, told.Covers(known) ? from : to)), Gossip);
    }

    private static GossipState? StateIn(byte[] message, string manifest)
    {
        Span<ProtoField> fields = stackalloc ProtoField[4];
        int field = manifest == Gossip ? 3 : manifest == Welcome ? 2 : 0;
        return field > 0 && ProtoField.TryRead(message, fields) ? GossipState.Read(message.AsMemory(fields[field].Start, fields[field].Length)) : null;
    }

    private static bool IsOfSeed(byte[] envelope)
    {
        Span<ProtoField> fields = stackalloc ProtoField[3];
        ReadOnlySpan<byte> address = ProtoField.TryRead(envelope, fields[..2]) ? AddressOf(fields[1].Of(envelope)) : default;
        return ProtoField.TryRead(address, fields) && MemberName.Parse(System.Text.Encoding.ASCII.GetString(fields[2].Of(address))) is { IsSeed: true };
    }

    private static ReadOnlySpan<byte> AddressOf(ReadOnlySpan<byte> process)
    {
        Span<ProtoField> fields = stackalloc ProtoField[2];
        return ProtoField.TryRead(process, fields) ? fields[1].Of(process) : default;
    }
}
