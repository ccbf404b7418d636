namespace FedActors.Storage.Blobs;

/// <summary>
/// Stores blobs as files named by digest in a directory that one process owns. Each blob is written to a temporary file,
/// flushed and renamed, and the directory is flushed, so writes are atomic across crashes. Files from other processes are
/// verified before first use, and leftover temporary files are deleted on opening.
/// </summary>
/// <remarks>
/// After a failed flush, the operating system may mark unwritten pages as clean (PostgreSQL's "fsyncgate"), so the file is
/// abandoned instead of flushed again. If the disk was full, a retry writes a new file. After any other failure, all writes are
/// refused until the process restarts.
/// </remarks>
internal sealed class FileBlobs : IBlobStore
{
    /// <summary>The extension of blob files.</summary>
    public const string Extension = ".safetensors";
    private const string Unfinished = ".part";
    private const int CopyBytes = 1 << 17;

    private readonly Lock _lock = new();
    private readonly HashSet<Sha256Digest> _whole = [];
    private readonly BlobTurns _turns = new();
    private readonly string _directory;
    private readonly BlobFlush _flush;
    private readonly IDisk _disk;
    private readonly DiskHealth _health;
    private readonly string _life = Guid.NewGuid().ToString("n")[..8];
    private long _writes;

    public FileBlobs(string directory)
        : this(directory, BlobFlush.ToDisk)
    {
    }

    internal FileBlobs(string directory, BlobFlush flush, IDisk? disk = null, DiskHealth? health = null)
    {
        (_directory, _flush, _disk, _health) = (Path.GetFullPath(directory), flush, disk ?? LocalDisk.Instance, health ?? new DiskHealth());
        if (flush == BlobFlush.ReadOnly)
        {
            return;
        }

        Directory.CreateDirectory(_directory);
        foreach (string left in Directory.GetFiles(_directory, $"*{Unfinished}"))
        {
            File.Delete(left);
        }

        // An earlier process may have died between renaming a blob and flushing the directory, so flush it now.
        Flush("opening the blob directory", () =>
        {
            _disk.FlushDirectory(_directory);
            _disk.FlushDirectory(Path.GetDirectoryName(_directory)!);
        }, isName: true);
    }

    /// <exception cref="StoreException">The disk is full or has failed. No partial blob remains.</exception>
    public void Put(Sha256Digest digest, Action<Stream> write) => TryPut(digest, stream =>
    {
        write(stream);
        return true;
    });

    /// <summary>
    /// Stores a blob if its content is available. A small blob can be passed to a callback instead of being written to a file.
    /// </summary>
    /// <param name="digest">The expected SHA-256 of the content, which is verified.</param>
    /// <param name="write">Writes the content. Returns false if it is unavailable, in which case nothing is stored.</param>
    /// <param name="smallMax">The maximum size of a small blob in bytes; 0 to write every blob to a file.</param>
    internal bool TryPut(Sha256Digest digest, Func<Stream, bool> write, int smallMax = 0, Action<byte[]>? keepSmall = null)
    {
        Invariant.Require(_flush != BlobFlush.ReadOnly);

        // Hold the lock, so that a caller cannot treat the blob as durable while another thread is still flushing its directory
        // entry.
        lock (_turns.Of(digest))
        {
            string doing = $"storing blob {digest.Short}";
            _health.Require(_directory, doing);
            return Find(digest) is not null || Write(digest, doing, write, smallMax, keepSmall);
        }
    }

    /// <exception cref="MalformedInputException">The file is damaged.</exception>
    public string? Find(Sha256Digest digest)
    {
        string path = PathOf(digest);
        if (!File.Exists(path))
        {
            return null;
        }

        if (IsKnown(digest))
        {
            return path;
        }

        lock (_turns.Of(digest))
        {
            return IsKnown(digest) || Examine(digest, path) ? path : null;
        }
    }

    public void Delete(Sha256Digest digest)
    {
        lock (_lock)
        {
            _whole.Remove(digest);
        }

        File.Delete(PathOf(digest));
    }

    /// <summary>Reads a blob and returns whether it matches its digest, or null if it does not exist.</summary>
    public bool? Verify(Sha256Digest digest)
    {
        try
        {
            using var file = new FileStream(PathOf(digest), FileMode.Open, FileAccess.Read, FileShare.Read | FileShare.Delete, CopyBytes);
            Span<byte> found = stackalloc byte[SHA256.HashSizeInBytes];
            SHA256.HashData(file, found);
            return new Sha256Digest(found) == digest;
        }
        catch (Exception error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    internal IReadOnlyList<Sha256Digest> List() =>
        !Directory.Exists(_directory) ? [] : [.. Directory.EnumerateFiles(_directory, $"*{Extension}").Select(file => Sha256Digest.ReadName(Path.GetFileNameWithoutExtension(file))).OfType<Sha256Digest>()];

    internal string PathOf(Sha256Digest digest) => Path.Combine(_directory, $"{digest}{Extension}");

    private bool Write(Sha256Digest digest, string doing, Func<Stream, bool> write, int smallMax, Action<byte[]>? keepSmall)
    {
        string path = PathOf(digest), part = $"{path}.{_life}-{Interlocked.Increment(ref _writes)}{Unfinished}";
        bool isSmall = false;
        try
        {
            using (var file = new PartFile(part, smallMax, _disk) { IsDurable = _flush == BlobFlush.ToDisk })
            {
                if (!write(file))
                {
                    return false;
                }

                if (file.Digest() is var found && found != digest)
                {
                    throw new MalformedInputException($"blob {digest.Short}", $"the written content ({file.Length} bytes, "
                        + $"digest {found.Short}) is not the expected blob; nothing was stored.");
                }

                if (file.Small is { } bytes)
                {
                    isSmall = true;
                    keepSmall!(bytes);
                    return true;
                }

                Flush(doing, file.FlushToDisk);
            }

            DurableFile.Move(part, path);
            Flush(doing, () => _disk.FlushDirectory(_directory), isName: true);
        }
        catch (Exception error) when (error is not StoreException and (IOException or UnauthorizedAccessException))
        {
            // Replace the temporary file's name in the message. That name changes on every attempt, which would make a repeated
            // failure look like a new one.
            string what = error.Message.Replace(part, path, StringComparison.Ordinal);
            throw new StoreException(_directory, doing, $"{what} Free space or repair the disk; the write will be retried with "
                + "a new file.", error);
        }
        finally
        {
            // This has no effect if the file was renamed successfully.
            if (!isSmall)
            {
                DurableFile.Discard(part);
            }
        }

        lock (_lock)
        {
            _whole.Add(digest);
        }

        return true;
    }

    /// <summary>
    /// Flushes to disk. After any failure other than a full disk, all writes are refused until the process restarts.
    /// </summary>
    private void Flush(string doing, Action flush, bool isName = false)
    {
        if (_flush != BlobFlush.ToDisk)
        {
            return;
        }

        try
        {
            flush();
        }
        catch (IOException error) when (isName || !DiskRoom.IsUsedUp(error))
        {
            // Mark the disk as failed. After a failed flush, a file can be abandoned and written again, but a directory cannot.
            throw new StoreException(_directory, doing, _health.Fail(error.Message.TrimEnd('.')), error);
        }
    }

    private bool IsKnown(Sha256Digest digest)
    {
        lock (_lock)
        {
            return _whole.Contains(digest);
        }
    }

    /// <summary>Verifies a file that this process did not write. Returns false if it has been deleted meanwhile.</summary>
    private bool Examine(Sha256Digest digest, string path)
    {
        if (Verify(digest) is not { } isWhole)
        {
            return false;
        }

        if (!isWhole)
        {
            throw new MalformedInputException(
                path, "the file does not match the digest in its name: it was changed or damaged. Restore it from a backup, or "
                    + "delete it if the run has since committed a later round.");
        }

        lock (_lock)
        {
            _whole.Add(digest);
        }

        return true;
    }
}

/// <summary>The durability that a blob directory provides before a write returns.</summary>
internal enum BlobFlush
{
    /// <summary>Flushes the file and its directory entry. Used for the store's primary copy of each blob.</summary>
    ToDisk,

    /// <summary>Does not flush. Used for caches, whose files are verified before first use.</summary>
    Never,

    /// <summary>Writes nothing, because another process may be writing to the directory.</summary>
    ReadOnly,
}
