namespace FedActors.Sites.State;

/// <summary>
/// Where a node keeps what must outlast it, held by one process: two would each write over what the other has charged to a privacy budget, and
/// throw away its finished update. The lock is the operating system's and ends with the process.
/// </summary>
internal sealed class StateDirectory : IDisposable
{
    private const string LockFile = "lock";

    // A process that was killed a moment ago may still be giving back its memory.
    private static readonly TimeSpan PatienceDefault = TimeSpan.FromSeconds(3), Pause = TimeSpan.FromMilliseconds(50);

    private readonly FileStream _lock;

    private StateDirectory(FileStream held) => _lock = held;

    /// <exception cref="MalformedInputException">Another process has it, or it cannot be written.</exception>
    public static StateDirectory Take(string path, string setting, TimeSpan? patience = null)
    {
        long begun = Environment.TickCount64;
        while (true)
        {
            try
            {
                Directory.CreateDirectory(path);
                return new StateDirectory(new FileStream(Path.Combine(path, LockFile), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None));
            }
            catch (Exception error) when (error is UnauthorizedAccessException || (error is IOException io && (DiskRoom.IsReadOnly(io) || DiskRoom.IsUsedUp(io))) || !Directory.Exists(path))
            {
                throw new MalformedInputException(path, $"{error.Message.TrimEnd('.')}. Here the node keeps what must outlast it: give its user the right to write there, or name another directory in {setting}.");
            }
            catch (IOException) when ((Environment.TickCount64 - begun) < (patience ?? PatienceDefault).TotalMilliseconds)
            {
                Thread.Sleep(Pause);
            }
            catch (IOException)
            {
                throw new MalformedInputException(path, $"another process works with this directory: the node of this kit is running already, and goes on undisturbed. End it first to start it anew; a second node needs a kit of its own, and {setting}.");
            }
        }
    }

    public void Dispose() => _lock.Dispose();
}
