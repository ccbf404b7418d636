namespace FedActors.Network.Wire;

/// <summary>The size limits for the parts of a message. Both nodes and seed nodes enforce them.</summary>
internal static class WireLimits
{
    public const int MessageBytesMax = 1 << 16;

    /// <summary>The maximum length of human-readable text in characters. The sender truncates longer text.</summary>
    public const int DetailMax = 2000;

    /// <summary>The maximum length of a name, address or keyword in characters.</summary>
    public const int NameMax = 512;
    public const int VersionsMax = 32;
    public const int ChannelsMax = 8;
    public const int SeedsMax = 64;

    /// <summary>The maximum number of tensors in a welcome message.</summary>
    public const int TensorsMax = 4096;
    public const int DimensionsMax = 16;

    /// <summary>The maximum number of shared vectors, and of shared scalars, in the summary of a model's tensors.</summary>
    public const int SharedMax = 64;

    /// <summary>
    /// The maximum cohort size for secure aggregation. The keys and certificates of such a cohort always fit in one attachment.
    /// </summary>
    public const int MaskedCohortMax = 1 << 13;

    /// <summary>The highest slot number in a secure aggregation cohort.</summary>
    public const int SlotMax = MaskedCohortMax - 1;

    /// <summary>
    /// The maximum number of neighbours per client in secure aggregation. Their encrypted shares must fit in one message.
    /// </summary>
    public const int NeighboursMax = 400;

    /// <summary>The maximum size of a DER certificate in bytes. FedActors certificates are about 600 bytes.</summary>
    public const int CertificateBytesMax = 2048;

    /// <summary>The maximum size of a signature in bytes: the two integers of ECDSA on P-384.</summary>
    public const int SignatureBytesMax = 96;

    /// <summary>The maximum serialised size of an inline list in bytes. A longer list is sent as an attachment.</summary>
    public const int InlineBytesMax = 1 << 15;

    /// <summary>The maximum size of an attachment in bytes.</summary>
    public const int AttachmentBytesMax = 1 << 25;
}
