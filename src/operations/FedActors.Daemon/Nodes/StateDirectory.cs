namespace FedActors.Daemon.Nodes;

/// <summary>
/// An exclusive lock on a node's state directory. Without the lock, two processes would overwrite each other's privacy ledgers
/// and discard each other's finished updates. The operating system releases the lock when the process exits.
/// </summary>
internal sealed class StateDirectory : IDisposable
{
    private const string LockFile = "lock";

    // A process that was just killed may still hold the lock while it releases its memory.
    private static readonly TimeSpan PatienceDefault = TimeSpan.FromSeconds(3), Pause = TimeSpan.FromMilliseconds(50);

    private readonly FileStream _lock;

    private StateDirectory(string path, FileStream held) => (Path, _lock) = (path, held);

    public string Path { get; }

    /// <exception cref="MalformedInputException">Another process holds the lock, or the directory is not writable.</exception>
    public static StateDirectory Take(string path, string setting, TimeSpan? patience = null)
    {
        long begun = Environment.TickCount64;
        while (true)
        {
            try
            {
                DurableFile.CreateDirectory(path);
                string file = System.IO.Path.Combine(path, LockFile);
                return new(path, new FileStream(file, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None));
            }
            catch (Exception error) when (error is UnauthorizedAccessException || (error is IOException io && (DiskRoom.IsReadOnly(io) || DiskRoom.IsUsedUp(io))) || !Directory.Exists(path))
            {
                throw new MalformedInputException(path, $"{error.Message.TrimEnd('.')}. The node stores its persistent state "
                    + $"here. Give the node's user write access, or specify another directory in {setting}.");
            }
            catch (IOException) when ((Environment.TickCount64 - begun) < (patience ?? PatienceDefault).TotalMilliseconds)
            {
                Thread.Sleep(Pause);
            }
            catch (IOException)
            {
                throw new MalformedInputException(path, "another process is using this directory: the node of this kit is "
                    + "already running and has not been interrupted. To restart that node, stop it first. A second node needs "
                    + $"its own kit and a different {setting}.");
            }
        }
    }

    public void Dispose() => _lock.Dispose();
}
