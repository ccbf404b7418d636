namespace FedActors.Core.Stores;

/// <summary>
/// The resource limits that a seed node places on its peers. They stop hostile peers and should never affect honest ones. The
/// settings in <c>seed-node.limits</c> define their ranges.
/// </summary>
internal sealed record ServerLimits
{
    /// <summary>
    /// The maximum size in bytes of a model or update that is sent inline in a message. In base64, a payload of this size takes
    /// up a third of the maximum message size.
    /// </summary>
    public const int EnclosedBytesTop = InlineAllowance.AnyLinkBytes;

    /// <summary>
    /// Query answers up to this size are buffered in memory, even if they exceed <see cref="MemoryUpdateBytesMax"/>.
    /// </summary>
    public const int MemoryAnswerBytesMax = 1 << 22;

    private const long MiB = 1 << 20;

    public int ConnectionsMax { get; init; } = 24_000;

    public int SessionsMax { get; init; } = 11_000;

    public int MembersMax { get; init; } = 200;

    public int RunsMax { get; init; } = 16;

    public int WatchersMax { get; init; } = 64;

    public TimeSpan HandshakeTimeout { get; init; } = TimeSpan.FromSeconds(10);

    public TimeSpan HeadTimeout { get; init; } = TimeSpan.FromSeconds(10);

    public TimeSpan IdleTimeout { get; init; } = TimeSpan.FromSeconds(130);

    public int RequestLineBytesMax { get; init; } = 4096;

    public int HeaderBytesMax { get; init; } = 16 * 1024;

    public int HeadersMax { get; init; } = 50;

    public int BodyBytesMax { get; init; } = 64 * 1024;

    public int BytesPerSecondMin { get; init; } = 4096;

    public TimeSpan SlowGrace { get; init; } = TimeSpan.FromSeconds(10);

    public int StreamsMax { get; init; } = 32;

    public int StreamWindowBytes { get; init; } = (int)(8 * MiB);

    public int ConnectionWindowBytes { get; init; } = (int)(32 * MiB);

    /// <summary>The sustained request rate allowed per identity.</summary>
    public double RequestsPerSecond { get; init; } = 4000;

    public int? RequestsBurst { get; init; }

    public int RequestsPerIdentityMax { get; init; } = 16;

    public int SessionsPerIdentityMax { get; init; } = 4;

    public long UploadBytesPerSecond { get; init; } = 2048 * MiB;

    public long UploadBytesBurst { get; init; } = 16384 * MiB;

    public int UploadsPerIdentityMax { get; init; } = 4;

    public long UploadBytesMax { get; init; } = 16384 * MiB;

    public long ChunkBytesMax { get; init; } = 1024 * MiB;

    public int UpdateHeadBytesMax { get; init; } = (int)MiB;

    public long SpoolBytesMax { get; init; } = 65536 * MiB;

    public int UpdatesPerClientMax { get; init; } = 3;

    public int MemoryUpdateBytesMax { get; init; } = 64 * 1024;

    public long MemoryUpdatesBytesMax { get; init; } = 128 * MiB;

    public int EnclosedBytesMax { get; init; } = EnclosedBytesTop;

    public TimeSpan OpenTimeout { get; init; } = TimeSpan.FromSeconds(10);

    public TimeSpan PingInterval { get; init; } = TimeSpan.FromSeconds(10);

    public TimeSpan PingTimeout { get; init; } = TimeSpan.FromSeconds(20);

    public int SessionQueueMax { get; init; } = 256;

    public int FragmentsMax { get; init; } = 64;

    public int MessagesPerSecond { get; init; } = 4000;

    public int MessagesBurst { get; init; } = 8000;

    public int GreetingsPerSecond { get; init; } = 5000;

    public int PingsPerSecond { get; init; } = 1000;

    public TimeSpan MailboxPatience { get; init; } = TimeSpan.FromSeconds(10);

    public int RegistrationsMax { get; init; } = 4;

    public TimeSpan SweepInterval { get; init; } = TimeSpan.FromSeconds(2);

    public TimeSpan StopTimeout { get; init; } = TimeSpan.FromSeconds(2);

    public int RefusalLinesPerSecond { get; init; } = 50;
}
