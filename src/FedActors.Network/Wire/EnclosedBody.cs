namespace FedActors.Network.Wire;

/// <summary>
/// A small payload that is sent inline to save a request: a model with its task, or an update with its UpdateReady message.
/// This is only an optimisation: if the payload is missing or invalid, it is transferred separately.
/// </summary>
/// <param name="file">The bytes of a safetensors file, which must not be modified afterwards.</param>
internal sealed class EnclosedBody(ReadOnlyMemory<byte> file) : IEquatable<EnclosedBody>
{
    public const int BytesMax = ServerLimits.EnclosedBytesTop;

    public ReadOnlyMemory<byte> File { get; } = file.Length <= BytesMax ? file
        : throw new ArgumentException($"A body of {file.Length} bytes cannot be sent inline; the limit is "
            + $"{BytesMax}.", nameof(file));

    public bool Equals(EnclosedBody? other) => other is not null && File.Span.SequenceEqual(other.File.Span);

    public override bool Equals(object? obj) => Equals(obj as EnclosedBody);

    public override int GetHashCode()
    {
        var hash = default(HashCode);
        hash.AddBytes(File.Span);
        return hash.ToHashCode();
    }
}
