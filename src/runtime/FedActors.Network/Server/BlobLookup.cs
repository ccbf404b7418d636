using Microsoft.Win32.SafeHandles;

namespace FedActors.Network.Server;

/// <summary>
/// Looks up blobs in the store, which may have to fetch them from a database. Concurrent requests for one blob share a lookup,
/// and the number of concurrent lookups is limited.
/// </summary>
internal sealed class BlobLookup(IBlobStore blobs)
{
    /// <summary>The maximum number of concurrent lookups, which is half of a seed node's database connections.</summary>
    public const int LookupsMax = 8;

    /// <summary>
    /// The maximum number of concurrent lookups started by one identity, so that requests for unknown digests cannot starve
    /// other clients.
    /// </summary>
    public const int LookupsPerIdentityMax = 2;

    /// <summary>
    /// Blobs up to this size are cached in memory, because opening a file for each of a thousand nodes costs more than sending
    /// the content.
    /// </summary>
    public const int SmallBytesMax = 1 << 17;

    // The maximum number of attempts to open a blob, because a cached file can be evicted between being looked up and being
    // opened.
    private const int OpeningsMax = 3;

    private readonly Lock _lock = new();
    private readonly Dictionary<Sha256Digest, (string Asker, Task<FoundBlob?> Task)> _running = [];

    /// <summary>
    /// Starts or joins a lookup and returns its task, whose result is null if the blob is not in the store. Returns null
    /// instead of a task if too many lookups are in progress.
    /// </summary>
    /// <param name="isAskersLimit">Set to true if the lookup was refused because of the per-identity limit.</param>
    public Task<FoundBlob?>? Find(Sha256Digest digest, string asker, out bool isAskersLimit)
    {
        isAskersLimit = false;
        lock (_lock)
        {
            if (_running.TryGetValue(digest, out (string Asker, Task<FoundBlob?> Task) running))
            {
                return running.Task;
            }

            if (_running.Count == LookupsMax)
            {
                return null;
            }

            isAskersLimit = _running.Values.Count(other => other.Asker == asker) == LookupsPerIdentityMax;
            if (isAskersLimit)
            {
                return null;
            }

            // Use a dedicated thread, because a lookup blocks for seconds if the store is unreachable.
            Task<FoundBlob?> task = Task.Factory.StartNew(() => Look(digest), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
            _running.Add(digest, (asker, task));
            return task;
        }
    }

    private FoundBlob? Look(Sha256Digest digest)
    {
        try
        {
            for (int attempt = 1; blobs.Find(digest) is { } path; attempt++)
            {
                try
                {
                    using SafeFileHandle file = FoundBlob.OpenFile(path);
                    return new FoundBlob(path, ReadSmall(file));
                }
                catch (FileNotFoundException) when (attempt < OpeningsMax)
                {
                    continue;
                }
            }

            return null;
        }
        finally
        {
            lock (_lock)
            {
                _running.Remove(digest);
            }
        }
    }

    private static byte[]? ReadSmall(SafeFileHandle file)
    {
        long length = RandomAccess.GetLength(file);
        if (length > SmallBytesMax)
        {
            return null;
        }

        var bytes = new byte[length];
        int count = RandomAccess.Read(file, bytes, 0);
        return count == length ? bytes : throw new EndOfStreamException("A blob's file was truncated while it was being read.");
    }
}

/// <summary>A blob that was found in the store.</summary>
/// <param name="Path">The blob's file, which can be evicted at any time.</param>
/// <param name="Small">The content if the blob is small; otherwise null.</param>
internal sealed record FoundBlob(string Path, byte[]? Small)
{
    public Stream Open() => Small is { } bytes
        ? new MemoryStream(bytes, writable: false) : new FileStream(OpenFile(Path), FileAccess.Read, bufferSize: 0);

    /// <summary>Opens the file in a mode that allows it to be deleted while open.</summary>
    public static SafeFileHandle OpenFile(string path) =>
        File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.Read | FileShare.Delete, FileOptions.SequentialScan);
}
