namespace FedActors.Network.Wire;

/// <summary>
/// A small payload that is sent inline to save a request: a model with its task, or an update with its UpdateReady message.
/// This is only an optimisation: if the payload is missing or invalid, it is transferred separately.
/// </summary>
/// <param name="file">The bytes of a safetensors file, which must not be modified afterwards.</param>
internal sealed class EnclosedBody(ReadOnlyMemory<byte> file) : IEquatable<EnclosedBody>
{
    /// <summary>The limit for models, and for any body in a text frame.</summary>
    public const int BytesMax = ServerLimits.EnclosedBytesTop;

    private readonly IUpdateFile? _source;

    /// <summary>Creates a body that is copied straight into its frame.</summary>
    public EnclosedBody(IUpdateFile source)
        : this(ReadOnlyMemory<byte>.Empty) => _source = source;

    public int Length => (int)(_source?.Length ?? file.Length);

    public ReadOnlyMemory<byte> File
    {
        get
        {
            if (_source is null)
            {
                return file;
            }

            var bytes = new byte[Length];
            CopyTo(bytes);
            return bytes;
        }
    }

    public void CopyTo(Span<byte> destination)
    {
        file.Span.CopyTo(destination);
        _source?.CopyTo(0, destination);
    }

    public bool Equals(EnclosedBody? other) => other is not null && File.Span.SequenceEqual(other.File.Span);

    public override bool Equals(object? obj) => Equals(obj as EnclosedBody);

    public override int GetHashCode()
    {
        var hash = default(HashCode);
        hash.AddBytes(File.Span);
        return hash.ToHashCode();
    }
}
