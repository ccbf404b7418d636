namespace FedActors.Network.Client;

/// <summary>
/// A partial download of one model. It survives an interrupted fetch, so that the next fetch can resume from any seed node.
/// Callers must hold <see cref="Turn"/>.
/// </summary>
/// <param name="shape">The expected tensors; null to accept any.</param>
/// <param name="directory">The directory for memory-mapping a large model; null to keep it in memory.</param>
internal sealed class ModelDownload(Sha256Digest digest, ModelShape? shape, string? directory = null) : IBlobSink
{
    /// <summary>A model of at least this size is mapped from a file, so that it uses no resident memory.</summary>
    public const long MappedBytesMin = 1 << 27;

    // A model of at least this size triggers a garbage collection before its download.
    private const long LongBytes = 1 << 24;

    // Not disposed explicitly, because an abandoned download has no single owner. The finalizer releases the handle.
    private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private SafetensorsIntake? _intake;

    /// <summary>Serialises access, because a cancelled fetch may still be using the download.</summary>
    public SemaphoreSlim Turn { get; } = new(1);

    public Sha256Digest Digest => digest;

    public ModelShape? Shape => shape;

    /// <summary>The previous model, from which a seed node may send a delta; null if there is none or the delta failed.</summary>
    public (Sha256Digest Digest, ModelVector Model)? Before { get; set; }

    public ModelVector? Model { get; private set; }

    public long Position => _intake?.Position ?? 0;

    /// <summary>Whether all bytes have arrived, so that only the digest check remains.</summary>
    public bool IsAllHere => Position > 0 && Position == Length;

    /// <summary>The file's total length; 0 before the download starts.</summary>
    public long Length { get; private set; }

    /// <summary>Restarts the download at the first byte and discards any earlier content.</summary>
    public void Begin(long length)
    {
        Forget();
        Length = length;
        MakeRoom(length);
        _intake = new SafetensorsIntake(length, shape, $"model {digest.Short}", length >= MappedBytesMin ? directory : null);
    }

    /// <exception cref="MalformedInputException">The bytes are not valid for the model. The download is discarded.</exception>
    public void Add(ReadOnlySpan<byte> bytes)
    {
        try
        {
            _hash.AppendData(bytes);
            _intake!.Add(bytes);
        }
        catch (MalformedInputException)
        {
            Forget();
            throw;
        }
    }

    /// <summary>Copies the received bytes from the given offset. Returns the number copied, or 0 at the end.</summary>
    public int CopyTo(long from, Span<byte> destination) => _intake?.CopyTo(from, destination) ?? 0;

    /// <summary>Verifies the digest and returns the model.</summary>
    /// <exception cref="IOException">The download is incomplete.</exception>
    /// <exception cref="WireException">The digest does not match. The download is discarded.</exception>
    public ModelVector Finish()
    {
        if (_intake is not { IsComplete: true } intake)
        {
            throw new IOException($"the download ended after {Position} bytes");
        }

        var found = new Sha256Digest(_hash.GetHashAndReset());
        if (found != digest)
        {
            Forget();
            throw new WireException(Reasons.DigestMismatch, $"the model's digest is {found.Short}; expected {digest.Short}.");
        }

        return Complete(intake.Model);
    }

    public ModelVector Complete(ModelVector model)
    {
        _hash.Dispose();
        return Model = model;
    }

    /// <summary>
    /// Forces a garbage collection to free earlier rounds' models. Otherwise several models accumulate, the node uses five
    /// times the memory that it needs, and zeroing fresh pages for each model takes longer than hashing the model.
    /// </summary>
    private static void MakeRoom(long length)
    {
        if (length >= LongBytes)
        {
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: true);
        }
    }

    private void Forget()
    {
        (_intake, Length) = (null, 0);
        _hash.GetHashAndReset();
    }
}
