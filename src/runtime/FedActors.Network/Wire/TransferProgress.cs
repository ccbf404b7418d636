namespace FedActors.Network.Wire;

/// <summary>Shows that transfers with one peer advance, so that the peer is alive. Thread-safe.</summary>
internal sealed class TransferProgress
{
    private int _count;

    /// <summary>Changes whenever bytes move.</summary>
    public int Count => Volatile.Read(ref _count);

    public void Advance() => Interlocked.Increment(ref _count);
}
