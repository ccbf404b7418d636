namespace FedActors.Storage.Blobs;

/// <summary>
/// A local LRU cache of blobs as files, in a directory that one process owns. A copy damaged by a crash is detected by its
/// digest and fetched again.
/// </summary>
internal sealed class BlobCache : IDisposable
{
    private const int OpeningsMax = 3;

    private readonly Lock _lock = new();
    private readonly BlobTurns _turns = new();
    private readonly List<Sha256Digest> _used;
    private readonly FileBlobs _files;
    private readonly FileStream _guard;
    private readonly int _countMax;
    private readonly string? _ownDirectory;

    public BlobCache(string? directory, int countMax)
    {
        _countMax = countMax;
        _ownDirectory = directory is null ? Directory.CreateTempSubdirectory("fedactors-blobs-").FullName : null;
        string path = directory ?? _ownDirectory!;
        Directory.CreateDirectory(path);
        try
        {
            _guard = new FileStream(Path.Combine(path, "lock"), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException error) when (!DiskRoom.IsUsedUp(error))
        {
            throw new MalformedInputException(path, "another process is using this directory as its blob cache. Give each seed "
                + "node its own directory.");
        }

        _files = new FileBlobs(path, BlobFlush.Never);
        _used = [.. _files.List()];
    }

    /// <summary>Returns the path of the cached copy, or null if there is no intact copy.</summary>
    public string? Find(Sha256Digest digest)
    {
        try
        {
            string? path = _files.Find(digest);
            if (path is not null)
            {
                Use(digest);
            }

            return path;
        }
        catch (MalformedInputException)
        {
            // The store still has the blob, so just delete the damaged copy.
            Delete(digest);
            return null;
        }
    }

    /// <summary>
    /// Returns the path of the cached copy, fetching it if necessary, or null if the store lacks the blob. Concurrent callers
    /// share one fetch.
    /// </summary>
    /// <param name="fetch">Writes the blob's content, which is then verified. Returns false if the blob does not exist.</param>
    public string? Fetch(Sha256Digest digest, Func<Stream, bool> fetch)
    {
        if (Find(digest) is { } copy)
        {
            return copy;
        }

        lock (_turns.Of(digest))
        {
            if (Find(digest) is { } another)
            {
                return another;
            }

            if (!_files.TryPut(digest, fetch))
            {
                return null;
            }

            Use(digest);
            return _files.PathOf(digest);
        }
    }

    /// <summary>Opens the cached copy, creating it if necessary.</summary>
    public FileStream Open(Sha256Digest digest, Action<Stream> write)
    {
        for (int attempt = 1; ; attempt++)
        {
            string path = Fetch(digest, stream =>
            {
                write(stream);
                return true;
            })!;
            try
            {
                return new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read | FileShare.Delete);
            }
            catch (FileNotFoundException) when (attempt < OpeningsMax)
            {
                // The cached copy was evicted to make room for more recently used blobs, so try again.
                continue;
            }
        }
    }

    public void Delete(Sha256Digest digest)
    {
        bool isHere;
        lock (_lock)
        {
            isHere = _used.Remove(digest);
        }

        if (isHere)
        {
            _files.Delete(digest);
        }
    }

    public void Dispose()
    {
        _guard.Dispose();
        if (_ownDirectory is not null)
        {
            Directory.Delete(_ownDirectory, recursive: true);
        }
    }

    private void Use(Sha256Digest digest)
    {
        Sha256Digest[] old;
        lock (_lock)
        {
            _used.Remove(digest);
            _used.Add(digest);
            old = [.. _used.Take(Math.Max(0, _used.Count - _countMax))];
        }

        foreach (Sha256Digest gone in old)
        {
            Delete(gone);
        }
    }
}
