namespace FedActors.Network.Server;

/// <summary>Tracks the total size of all runs' spools against the seed node's limits. Thread-safe.</summary>
internal sealed class SpoolSpace(ServerLimits limits)
{
    private long _disk;
    private long _memory;

    public long DiskBytes => Volatile.Read(ref _disk);

    /// <param name="isAnswer">Whether the update is the answer to a query, which is quick to compute and send again.</param>
    public bool TryTakeMemory(long bytes, bool isAnswer) =>
        bytes <= Math.Max(limits.MemoryUpdateBytesMax, isAnswer ? ServerLimits.MemoryAnswerBytesMax : 0)
        && TryTake(ref _memory, bytes, limits.MemoryUpdatesBytesMax);

    public bool TryTakeDisk(long bytes) => TryTake(ref _disk, bytes, limits.SpoolBytesMax);

    /// <summary>Accounts for a file that is already on disk, even if this exceeds the disk limit.</summary>
    public void TakeDisk(long bytes) => Interlocked.Add(ref _disk, bytes);

    public void Return(long bytes, bool inMemory) => Interlocked.Add(ref inMemory ? ref _memory : ref _disk, -bytes);

    private static bool TryTake(ref long used, long bytes, long most)
    {
        if (Interlocked.Add(ref used, bytes) <= most)
        {
            return true;
        }

        Interlocked.Add(ref used, -bytes);
        return false;
    }
}
