namespace FedActors.Network.Client;

/// <summary>
/// What has come of one model so far. It outlives the fetch that was interrupted: the next one for the same model goes on from there, at any seed.
/// Whoever holds <see cref="Turn"/> may use it.
/// </summary>
/// <param name="shape">Its tensors; null takes what comes.</param>
/// <param name="directory">Where a large model is kept instead of in memory; null for nowhere.</param>
internal sealed class ModelDownload(Sha256Digest digest, ModelShape? shape, string? directory = null) : IBlobSink
{
    /// <summary>From this size on a model is kept in a file, and costs the node no resident memory.</summary>
    public const long MappedBytesMin = 1 << 27;

    // Models from this size on are worth a collection of their own.
    private const long LongBytes = 1 << 24;

    // Nobody knows who uses an abandoned download last: its handle is the finalizer's.
    private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private SafetensorsIntake? _intake;

    /// <summary>A fetch that was cancelled may still be about to let go.</summary>
    public SemaphoreSlim Turn { get; } = new(1);

    public Sha256Digest Digest => digest;

    public ModelShape? Shape => shape;

    /// <summary>A model whose step to this one a seed may send instead; null where there is none, or where it did not help.</summary>
    public (Sha256Digest Digest, ModelVector Model)? Before { get; set; }

    public ModelVector? Model { get; private set; }

    public long Position => _intake?.Position ?? 0;

    /// <summary>Whether nothing is missing but the check of the digest.</summary>
    public bool IsAllHere => Position > 0 && Position == Length;

    /// <summary>How many bytes the whole file has; 0 before any has come.</summary>
    public long Length { get; private set; }

    /// <summary>Begins with the first byte; what was here is forgotten.</summary>
    public void Begin(long length)
    {
        Forget();
        Length = length;
        MakeRoom(length);
        _intake = new SafetensorsIntake(length, shape, $"model {digest.Short}", length >= MappedBytesMin ? directory : null);
    }

    /// <exception cref="MalformedInputException">They are not the model's; all that came is forgotten.</exception>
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

    /// <summary>Gives back what has come from that byte on, as it came; returns how much, 0 at the end.</summary>
    public int CopyTo(long from, Span<byte> destination) => _intake?.CopyTo(from, destination) ?? 0;

    /// <summary>Checks the whole.</summary>
    /// <exception cref="IOException">It is not all here yet.</exception>
    /// <exception cref="WireException">It is another model; all that came is forgotten.</exception>
    public ModelVector Finish()
    {
        if (_intake is not { IsComplete: true } intake)
        {
            throw new IOException($"it ended after {Position} bytes");
        }

        var found = new Sha256Digest(_hash.GetHashAndReset());
        if (found != digest)
        {
            Forget();
            throw new WireException(Reasons.DigestMismatch, $"the model has the digest {found.Short}; {digest.Short} was asked for.");
        }

        return Complete(intake.Model);
    }

    public ModelVector Complete(ModelVector model)
    {
        _hash.Dispose();
        return Model = model;
    }

    /// <summary>
    /// The models of past rounds are let go by now, but left to itself the collector lets several of them pile up: a node then holds five times
    /// what it needs, and the system clears new pages for each round's model, which takes longer than hashing it.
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
