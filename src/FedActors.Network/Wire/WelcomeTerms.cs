using System.ComponentModel.DataAnnotations;
using System.ComponentModel;

namespace FedActors.Network.Wire;

/// <summary>What a node is told when it is let in.</summary>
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

    /// <summary>The model's tensors by name with their dimensions, in order, for nodes that check what they train.</summary>
    [MaxLength(WireLimits.TensorsMax)]
    public required IReadOnlyList<WireTensor> Tensors { get; init; }

    /// <summary>The seeds known, as https addresses: where to look when this one is gone.</summary>
    [MaxLength(WireLimits.SeedsMax)]
    public required IReadOnlyList<string> Seeds { get; init; }

    /// <summary>Time between greetings in milliseconds; longer where many nodes are connected.</summary>
    [Range(1, int.MaxValue)]
    public required int HeartbeatMilliseconds { get; init; }

    /// <summary>The longest update file that is taken, in bytes.</summary>
    [Range(1, long.MaxValue)]
    public required long UploadBytesMax { get; init; }

    /// <summary>The longest piece of an update that one request may bring, in bytes.</summary>
    [Range(1, long.MaxValue)]
    public required long ChunkBytesMax { get; init; }

    /// <summary>How updates travel: float32 or float16.</summary>
    [AllowedValues("float32", "float16")]
    public required string UpdateDtype { get; init; }

    /// <summary>The longest update file that may come with its offer instead of by a request, in bytes; 0 where none may.</summary>
    [DefaultValue(0)]
    public int EnclosedBytesMax { get; init; }

    /// <summary>Which of the node's channels the seed carries beside the session's frames; null for none.</summary>
    public string? Channel { get; init; }

    /// <summary>The digest of the tensors that are not trained and hence are not among <see cref="Tensors"/>; null where all are.</summary>
    public Sha256Digest? Rest { get; init; }

    /// <summary>The digest of the integer and constant buffers; null if the first model records none.</summary>
    public Sha256Digest? Kept { get; init; }

    /// <summary>What the tensors do not show of a built-in model, such as its activation; null for other models.</summary>
    public string? Design { get; init; }

    /// <summary>The digest of the run's description, which a site decides on; null from seeds of earlier releases.</summary>
    public Sha256Digest? Description { get; init; }

    /// <summary>Stands for <see cref="Tensors"/> if they do not fit a message; otherwise null.</summary>
    public ShapeOutline? Outline { get; init; }

    /// <summary>These terms with the model's tensors, or with their outline.</summary>
    public WelcomeTerms Describing(ModelShape shape, Strategy strategy)
    {
        // For the fields that are filled in for each node.
        const int Room = 256;
        WelcomeTerms listed = this with
        {
            Tensors = [.. shape.Tensors.Select(tensor => new WireTensor(tensor.Name, tensor.Dimensions) { IsBuffer = tensor.IsBuffer })],
        };
        return WireJson.Write(listed, new ArrayBufferWriter<byte>()) <= WireLimits.MessageBytesMax - Room ? listed
            : this with { Tensors = [], Outline = new(ShapeOutline.DigestOf(shape), strategy.SharedVectors, strategy.SharedNumbers) };
    }
}

/// <summary>Lets a node derive the run's tensors from its own model, and check them.</summary>
/// <param name="Digest">Of all tensors, the strategy's included.</param>
/// <param name="Vectors">The vectors that the strategy shares beside the model.</param>
/// <param name="Numbers">The numbers that it shares.</param>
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
    /// <summary>Whether the seed averages it instead of taking the strategy's step.</summary>
    [DefaultValue(false)]
    public bool IsBuffer { get; init; }
}
