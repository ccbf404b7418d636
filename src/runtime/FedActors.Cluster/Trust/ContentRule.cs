namespace FedActors.Cluster.Trust;

/// <summary>One kind of message that is allowed between cluster members.</summary>
/// <param name="Serializer">The id of the serializer that reads the message.</param>
/// <param name="Manifest">The serializer's name for the message type.</param>
/// <param name="IsOfSeeds">Whether only seed nodes may send the message.</param>
internal sealed record ContentRule(int Serializer, byte[] Manifest, ContentCheck Check, bool IsOfSeeds)
{
    private const int Cluster = 5, Misc = 16, Primitive = 17, System = 22;

    /// <summary>
    /// The allowlist, excluding messages of custom serializers. It deliberately omits objects whose type the sender chooses
    /// (JSON, failures with exceptions, remotely deployed actors) and messages that stop another member or its actors.
    /// </summary>
    public static IReadOnlyList<ContentRule> All { get; } =
    [
        Of(0, ""u8),
        Of(4, ""u8),
        Of(Primitive, "S"u8),
        Of(Primitive, "I"u8),
        Of(Primitive, "L"u8),
        Of(Primitive, "System.String, System.Private.CoreLib"u8),
        Of(Primitive, "System.Int32, System.Private.CoreLib"u8),
        Of(Primitive, "System.Int64, System.Private.CoreLib"u8),
        Of(Misc, "ID"u8, ContentCheck.Wrapped),
        Of(Misc, "AID"u8, ContentCheck.Wrapped),
        Of(Misc, "AR"u8),
        Of(Misc, "RWHB"u8),
        Of(Misc, "RWHR"u8),
        Of(Misc, "PP"u8, isOfSeeds: true),
        Of(System, "Akka.Dispatch.SysMsg.Watch, Akka"u8),
        Of(System, "Akka.Dispatch.SysMsg.Unwatch, Akka"u8),
        Of(System, "Akka.Dispatch.SysMsg.DeathWatchNotification, Akka"u8),
        Of(Cluster, "Akka.Cluster.InternalClusterAction+InitJoin, Akka.Cluster"u8),
        Of(Cluster, "Akka.Cluster.InternalClusterAction+InitJoinAck, Akka.Cluster"u8, isOfSeeds: true),
        Of(Cluster, "Akka.Cluster.InternalClusterAction+InitJoinNack, Akka.Cluster"u8, isOfSeeds: true),
        Of(Cluster, "Akka.Cluster.InternalClusterAction+Join, Akka.Cluster"u8, ContentCheck.Join),
        Of(Cluster, "Akka.Cluster.InternalClusterAction+Welcome, Akka.Cluster"u8, isOfSeeds: true),
        Of(Cluster, "Akka.Cluster.InternalClusterAction+ExitingConfirmed, Akka.Cluster"u8, ContentCheck.Address),
        Of(Cluster, "Akka.Cluster.ClusterUserAction+Leave, Akka.Cluster"u8, ContentCheck.Self),
        Of(Cluster, "Akka.Cluster.GossipEnvelope, Akka.Cluster"u8, ContentCheck.Origin),
        Of(Cluster, "Akka.Cluster.GossipStatus, Akka.Cluster"u8, ContentCheck.Origin),
        Of(Cluster, "HB"u8, ContentCheck.Address),
        Of(Cluster, "HBR"u8, ContentCheck.Origin),
    ];

    private static ContentRule Of(int serializer, ReadOnlySpan<byte> manifest, ContentCheck check = ContentCheck.None, bool isOfSeeds = false) =>
        new(serializer, manifest.ToArray(), check, isOfSeeds);
}

/// <summary>The check that is applied to an allowed message.</summary>
internal enum ContentCheck
{
    /// <summary>No check: the message contains only values or actor paths.</summary>
    None,

    /// <summary>The message wraps another message, which must be allowed too.</summary>
    Wrapped,

    /// <summary>The message names its origin, which must be the actual sender.</summary>
    Origin,

    /// <summary>The message is an address, which must be the sender's.</summary>
    Self,

    /// <summary>The message begins with an address, which must be the sender's.</summary>
    Address,

    /// <summary>The message is a join request, whose address and roles must match the sender's certificate.</summary>
    Join,
}
