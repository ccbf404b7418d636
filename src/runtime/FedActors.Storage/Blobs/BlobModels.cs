namespace FedActors.Storage.Blobs;

/// <summary>
/// Stores a run's models as safetensors blobs, and retains the initial model and the most recent ones. Models are written
/// directly from memory without a copy and are not cached. Thread-safe.
/// </summary>
internal sealed class BlobModels : IModelStore
{
    /// <summary>The default number of committed models to keep in addition to the initial model.</summary>
    public const int KeptMaxDefault = 8;
    private const int OpeningsMax = 3;

    private readonly Lock _lock = new();
    private readonly IBlobStore _blobs;
    private readonly ModelShape? _shape;
    private readonly RecentModels _recent;

    /// <summary>Creates the model store for a new run.</summary>
    /// <param name="shape">The tensors of every model.</param>
    /// <param name="keptMax">The number of committed models to keep in addition to the initial model; at least 2.</param>
    public BlobModels(IBlobStore blobs, ModelShape shape, int keptMax = KeptMaxDefault)
        : this(blobs, shape, new RecentModels(keptMax))
    {
    }

    /// <param name="shape">The tensors of every model; null for a computation's blobs, which vary in length.</param>
    internal BlobModels(IBlobStore blobs, ModelShape? shape, RecentModels recent) => (_blobs, _shape, _recent) = (blobs, shape, recent);

    /// <summary>
    /// Whether the caller checks the tensors of what it finds, because an earlier release may have stored others.
    /// </summary>
    internal bool FindsAnyShape { get; init; }

    public Sha256Digest Put(ModelVector model)
    {
        if (_shape is not null && !model.Shape.Equals(_shape))
        {
            throw new ArgumentException($"The store holds models of {_shape}; the given model has {model.Shape}.", nameof(model));
        }

        Sha256Digest digest = ModelFile.Digest(model);
        lock (_lock)
        {
            _blobs.Put(digest, stream =>
            {
                (stream as PartFile)?.Known = digest;
                SafetensorsWriter.Write(stream, model);
            });
            Forget(_recent.Touch(digest));
        }

        return digest;
    }

    public void Keep(Sha256Digest digest)
    {
        lock (_lock)
        {
            Forget(_recent.Commit(digest));
        }
    }

    public void KeepBest(Sha256Digest digest) => KeepFinalists([digest]);

    public void KeepFinalists(IReadOnlyList<Sha256Digest> digests)
    {
        lock (_lock)
        {
            Forget(_recent.Prefer(digests));
        }
    }

    /// <exception cref="MalformedInputException">The blob is damaged.</exception>
    public ModelVector? Find(Sha256Digest digest)
    {
        using FileStream? file = Open(digest);
        if (file is null)
        {
            return null;
        }

        string path = file.Name;
        ModelVector model = _shape is null || FindsAnyShape
            ? SafetensorsReader.ReadModel(file, path)
            : SafetensorsReader.ReadModel(file, _shape, path);
        Sha256Digest found = ModelFile.Digest(model);
        return found == digest
            ? model
            : throw new MalformedInputException(
                path, $"the digest of the model in the file is {found.Short}, not {digest.Short}. The file was changed or "
                    + "damaged; restore it.");
    }

    /// <summary>
    /// Opens a blob's file. Retries if the file is evicted from the cache before it can be opened, because the store may still
    /// have the blob.
    /// </summary>
    private FileStream? Open(Sha256Digest digest)
    {
        for (int attempt = 1; _blobs.Find(digest) is { } path; attempt++)
        {
            try
            {
                return new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read | FileShare.Delete);
            }
            catch (FileNotFoundException) when (attempt < OpeningsMax)
            {
                continue;
            }
        }

        return null;
    }

    private void Forget(IReadOnlyList<Sha256Digest> gone)
    {
        foreach (Sha256Digest old in gone)
        {
            _blobs.Delete(old);
        }
    }
}
