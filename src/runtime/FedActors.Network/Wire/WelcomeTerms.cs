using System.ComponentModel.DataAnnotations;
using System.ComponentModel;

namespace FedActors.Network.Wire;

/// <summary>The content of the welcome message that admits a node.</summary>
internal sealed record WelcomeTerms
{
    /// <summary>The protocol version of this session.</summary>
    [Range(1, int.MaxValue)]
    public required int Version { get; init; }

    public required ClientId Client { get; init; }

    [Range(1, long.MaxValue)]
    public required Incarnation Incarnation { get; init; }

    public required Epoch Epoch { get; init; }

    public required string RunId { get; init; }

    /// <summary>The names and dimensions of the model's tensors in order, so that a node can check its own model.</summary>
    [MaxLength(WireLimits.TensorsMax)]
    public required IReadOnlyList<WireTensor> Tensors { get; init; }

    /// <summary>The https addresses of the known seed nodes, for reconnecting if this one fails.</summary>
    [MaxLength(WireLimits.SeedsMax)]
    public required IReadOnlyList<string> Seeds { get; init; }

    /// <summary>The heartbeat interval in milliseconds. It is longer if many nodes are connected.</summary>
    [Range(1, int.MaxValue)]
    public required int HeartbeatMilliseconds { get; init; }

    /// <summary>The maximum size of an update's file in bytes.</summary>
    [Range(1, long.MaxValue)]
    public required long UploadBytesMax { get; init; }

    /// <summary>The maximum size of one upload request in bytes.</summary>
    [Range(1, long.MaxValue)]
    public required long ChunkBytesMax { get; init; }

    /// <summary>The data type of updates: float32 or float16.</summary>
    [AllowedValues("float32", "float16")]
    public required string UpdateDtype { get; init; }

    /// <summary>
    /// The maximum size in bytes of an update that is sent inline with its UpdateReady message; 0 if inline updates are not
    /// allowed.
    /// </summary>
    [DefaultValue(0)]
    public int EnclosedBytesMax { get; init; }

    /// <summary>The same limit for the answer to a query in a binary frame; 0 if answers have no limit of their own.</summary>
    [DefaultValue(0)]
    public int AnswerBytesMax { get; init; }

    /// <summary>Whether a masked update may be uploaded before its digest is known, and offered before it has arrived.</summary>
    [DefaultValue(false)]
    public bool StreamsUpdates { get; init; }

    /// <summary>
    /// The additional channel that the seed node selected from the node's list of supported channels; null for none.
    /// </summary>
    public string? Channel { get; init; }

    /// <summary>
    /// The digest of the untrained tensors, which are not in <see cref="Tensors"/>; null if all tensors are trained.
    /// </summary>
    public Sha256Digest? Rest { get; init; }

    /// <summary>The digest of the model's integer and constant buffers; null if the initial model records none.</summary>
    public Sha256Digest? Kept { get; init; }

    /// <summary>
    /// The properties of a built-in model that cannot be inferred from its tensors, such as its activation function; null for
    /// other models.
    /// </summary>
    public string? Design { get; init; }

    /// <summary>
    /// The digest of the run's description, which a site must accept; null if the seed node runs an earlier release.
    /// </summary>
    public Sha256Digest? Description { get; init; }

    /// <summary>
    /// A summary that is sent instead of <see cref="Tensors"/> if the tensor list does not fit in a message; otherwise null.
    /// </summary>
    public ShapeOutline? Outline { get; init; }

    /// <summary>
    /// Returns a copy of these terms that lists the model's tensors, or that summarises them if the list does not fit in a
    /// message.
    /// </summary>
    public WelcomeTerms Describing(ModelShape shape, Strategy strategy)
    {
        // Reserves space for the fields that are set per node.
        const int Room = 256;
        WelcomeTerms listed = this with
        {
            Tensors = [.. shape.Tensors.Select(tensor => new WireTensor(tensor.Name, tensor.Dimensions) { IsBuffer = tensor.IsBuffer })],
        };
        return WireJson.Write(listed, new ArrayBufferWriter<byte>()) <= WireLimits.MessageBytesMax - Room ? listed
            : this with { Tensors = [], Outline = new(ShapeOutline.DigestOf(shape), strategy.SharedVectors, strategy.SharedNumbers) };
    }
}

/// <summary>
/// A summary of the run's tensors. A node combines it with its own model to reconstruct the tensor list and verify it.
/// </summary>
/// <param name="Digest">The digest of all tensors, including the strategy's.</param>
/// <param name="Vectors">The names of the vectors that the strategy shares in addition to the model.</param>
/// <param name="Numbers">The names of the scalars that the strategy shares.</param>
internal sealed record ShapeOutline(
    Sha256Digest Digest,
    [property: MaxLength(WireLimits.SharedMax)] IReadOnlyList<string> Vectors,
    [property: MaxLength(WireLimits.SharedMax)] IReadOnlyList<string> Numbers)
{
    public static Sha256Digest DigestOf(ModelShape shape) => Sha256Digest.Of(Encoding.UTF8.GetBytes(shape.ToString()));
}

/// <summary>One tensor of the model.</summary>
internal sealed record WireTensor(string Name, [property: MaxLength(WireLimits.DimensionsMax), Range(1, int.MaxValue)] IReadOnlyList<int> Dimensions)
{
    /// <summary>Whether the seed node averages this tensor instead of applying the strategy's step.</summary>
    [DefaultValue(false)]
    public bool IsBuffer { get; init; }
}
