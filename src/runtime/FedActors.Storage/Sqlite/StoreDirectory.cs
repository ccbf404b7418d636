namespace FedActors.Storage.Sqlite;

/// <summary>
/// The directory of an embedded store, locked by this process. The operating system releases the lock when the process exits. A
/// marker file names the owner and remains until the store is closed cleanly.
/// </summary>
internal sealed class StoreDirectory : IDisposable
{
    private const string LockFile = "lock", NoteFile = "open";
    private const string DatabaseFile = StoreAddress.Sqlite.DatabaseFile, LogFile = DatabaseFile + "-wal";

    // SQLite shares its log index through a memory-mapped file, which network file systems do not keep coherent.
    private static readonly string[] NetworkFileSystems =
        ["nfs", "nfs4", "cifs", "smb3", "smbfs", "9p", "afs", "ceph", "glusterfs", "lustre", "gpfs", "fuse.sshfs", "fuse.glusterfs", "fuse.s3fs", "davfs"];

    private readonly FileStream? _lock;

    public StoreDirectory(string directory, bool readOnly)
    {
        Root = Path.GetFullPath(directory);
        FileOwner.RequireNotForeign(Root);
        if (readOnly)
        {
            RequireDatabase();
            return;
        }

        MakeRoot();
        RequireLocalDisk();
        _lock = TakeLock();
        try
        {
            RequireLog();
        }
        catch
        {
            _lock.Dispose();
            throw;
        }
    }

    public string Root { get; }

    public string DatabasePath => Path.Combine(Root, DatabaseFile);

    public string BlobsPath => Path.Combine(Root, "blobs");

    public string CachePath => Path.Combine(Root, "cache");

    private string NotePath => Path.Combine(Root, NoteFile);

    /// <summary>Whether a process has the store in this directory open for writing.</summary>
    public static bool IsLocked(string directory)
    {
        string path = Path.Combine(directory, LockFile);
        if (!File.Exists(path))
        {
            return false;
        }

        try
        {
            new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.None).Dispose();
            return false;
        }
        catch (IOException)
        {
            return true;
        }
    }

    /// <summary>Writes the marker file. From now on, the write-ahead log must exist until the store is closed.</summary>
    public void NoteOpen()
    {
        string note = string.Create(CultureInfo.InvariantCulture, $"process {Environment.ProcessId} on {Environment.MachineName}\n");
        DurableFile.Replace(NotePath, file => file.Write(Encoding.UTF8.GetBytes(note)));
    }

    /// <summary>
    /// Deletes the marker file after a full checkpoint, so that a missing write-ahead log is no longer an error.
    /// </summary>
    public void NoteClosed()
    {
        File.Delete(NotePath);
        LocalDisk.Instance.FlushDirectory(Root);
    }

    public void Dispose() => _lock?.Dispose();

    private void MakeRoot()
    {
        try
        {
            Directory.CreateDirectory(Root);
        }
        catch (Exception error) when (error is UnauthorizedAccessException || (error is IOException io && !DiskRoom.IsUsedUp(io)))
        {
            throw new MalformedInputException(Root, $"the store's directory cannot be created: {error.Message} Choose another "
                + "directory or grant this user permission.");
        }
    }

    private void RequireDatabase()
    {
        if (!File.Exists(DatabasePath))
        {
            throw new MalformedInputException(DatabasePath, "there is no store here. Specify the directory that contains the "
                + "store's database file.");
        }
    }

    private FileStream TakeLock()
    {
        string path = Path.Combine(Root, LockFile);
        try
        {
            return new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (Exception error) when (error is UnauthorizedAccessException || (error is IOException io && DiskRoom.IsReadOnly(io)))
        {
            throw new MalformedInputException(path, $"{error.Message} The store's directory must be writable by the user that "
                + "runs the seed node.");
        }
        catch (IOException error) when (!DiskRoom.IsUsedUp(error))
        {
            string owner = File.Exists(NotePath) ? DurableFile.ReadAllText(NotePath).Trim() : "another process";
            throw new MalformedInputException(
                path, $"{owner} has this store open, and a SQLite store supports only one seed node. Stop that process, choose "
                    + "another directory, or use a PostgreSQL store, which several seed nodes can share.");
        }
    }

    /// <summary>
    /// Detects a write-ahead log that was deleted while still needed. SQLite would otherwise silently lose the rounds that the
    /// log contained.
    /// </summary>
    private void RequireLog()
    {
        if (File.Exists(NotePath) && !File.Exists(Path.Combine(Root, LogFile)))
        {
            throw new MalformedInputException(
                Path.Combine(Root, LogFile), "the SQLite write-ahead log is missing, so committed rounds may be lost: the last "
                    + $"process to use the store ({DurableFile.ReadAllText(NotePath).Trim()}) did not close it cleanly. "
                    + "Restore the "
                    + $"file or the whole directory from a backup. To continue without those rounds, delete {NotePath}.");
        }
    }

    private void RequireLocalDisk()
    {
        const string Mounts = "/proc/mounts";
        if (!File.Exists(Mounts))
        {
            return;
        }

        string? kind = FileSystemOf(WithoutLinks(Root), File.ReadLines(Mounts));
        if (NetworkFileSystems.Contains(kind))
        {
            throw new MalformedInputException(
                Root, $"the directory is on a network file system ({kind}), on which SQLite can lose committed rounds. Choose a local disk, or a PostgreSQL store.");
        }
    }

    /// <summary>
    /// Returns the file system type of the longest mount point that contains the path, or null if none is listed. If that mount
    /// point is listed several times, the last entry is used.
    /// </summary>
    internal static string? FileSystemOf(string path, IEnumerable<string> mounts) => mounts
        .Select(line => line.Split(' '))
        .Where(words => words.Length > 2)
        .Select(words => (Point: words[1].Replace("\\040", " ", StringComparison.Ordinal), Kind: words[2]))
        .Where(mount => mount.Point == "/" || path == mount.Point || path.StartsWith(mount.Point + "/", StringComparison.Ordinal))
        .Reverse()
        .MaxBy(mount => mount.Point.Length).Kind;

    /// <summary>Resolves all symbolic links in a path.</summary>
    internal static string WithoutLinks(string path)
    {
        if (Path.GetDirectoryName(path) is not { } parent)
        {
            return path;
        }

        string here = Path.Combine(WithoutLinks(parent), Path.GetFileName(path));
        return Directory.ResolveLinkTarget(here, returnFinalTarget: true) is { } target ? WithoutLinks(target.FullName) : here;
    }
}
