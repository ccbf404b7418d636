namespace FedActors.Data.Streams;

/// <summary>
/// Keeps copies of table files with what was parsed from them, for a site's next question. A file counts as unchanged only if
/// every byte is equal. Beyond the limit, the least recently used files are dropped; runs keep what they have. Thread-safe.
/// </summary>
internal sealed class TableCache(long bytesMax)
{
    // A file above this share of the cache is copied to a temporary file, which the garbage collector closes.
    private const int InMemoryDivisor = 64;

    private readonly Lock _gate = new();
    private readonly OrderedDictionary<string, CachedFile> _files = [];

    /// <summary>Creates a cache of an eighth of the process's memory, and at most 1 GiB.</summary>
    public TableCache()
        : this(Math.Min(1L << 30, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 8))
    {
    }

    /// <summary>The estimated memory that the cache holds.</summary>
    public long Bytes => _gate.Read(() => _files.Values.Sum(file => file.Bytes));

    /// <summary>Returns the file's present contents, or null if the path is no readable file of a size that is kept.</summary>
    public CachedFile? Open(string path)
    {
        CachedFile? file = Read(path, _gate.Read(() => _files.GetValueOrDefault(path)));
        using Lock.Scope turn = _gate.EnterScope();
        _files.Remove(path);
        if (file is not null)
        {
            _files.Add(path, file);
            Trim();
        }

        return file;
    }

    private CachedFile? Read(string path, CachedFile? known)
    {
        try
        {
            // A pipe has no length, and must not be opened twice.
            if (new FileInfo(path) is not { Exists: true, Length: > 0 })
            {
                return null;
            }

            using var stream = new FileStream(
                path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
            if (!stream.CanSeek || stream.Length > bytesMax)
            {
                return null;
            }

            if (known?.HasContentsOf(stream) == true)
            {
                return known;
            }

            stream.Position = 0;
            return stream.Length > bytesMax / InMemoryDivisor
                ? new CachedFile(SnapshotFile.Write(stream.CopyTo), bytes: 0, Trim)
                : new CachedFile(SnapshotFile.WriteInMemory(stream.CopyTo), stream.Length, Trim);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The caller reads the file itself, and reports the fault.
            return null;
        }
    }

    private void Trim()
    {
        using Lock.Scope turn = _gate.EnterScope();
        while (Bytes > bytesMax)
        {
            _files.RemoveAt(0);
        }
    }
}
