using Microsoft.AspNetCore.Connections;

namespace FedActors.Network.Server;

/// <summary>
/// A memory pool for Kestrel with blocks 16 times the default size. Large bodies then need far fewer system calls, and
/// fill whole TLS records. Idle connections hold no block. Thread-safe.
/// </summary>
internal sealed class LongBlocks : MemoryPool<byte>, IMemoryPoolFactory<byte>
{
    private const int BlockBytes = 1 << 16;

    // Keeps up to 8 MiB of spare blocks. Any excess after a burst is left to the garbage collector.
    private const int SpareMax = 128;

    // The block that was returned last is still in the processor's cache.
    private readonly Stack<Block> _spare = new();

    public override int MaxBufferSize => BlockBytes;

    /// <summary>Returns this instance, so that all callers share the spare blocks.</summary>
    public MemoryPool<byte> Create(MemoryPoolOptions? options = null) => this;

    public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(minBufferSize, BlockBytes);
        lock (_spare)
        {
            if (_spare.TryPop(out Block? block))
            {
                block.Lend();
                return block;
            }
        }

        return new Block(this);
    }

    protected override void Dispose(bool disposing)
    {
        // Nothing to release. Connections that close later still return their blocks, and the garbage collector frees all
        // blocks.
    }

    private void Return(Block block)
    {
        lock (_spare)
        {
            if (_spare.Count < SpareMax)
            {
                _spare.Push(block);
            }
        }
    }

    private sealed class Block(LongBlocks pool) : IMemoryOwner<byte>
    {
        // The array is pinned because the operating system accesses it during asynchronous I/O.
        private readonly byte[] _bytes = GC.AllocateUninitializedArray<byte>(BlockBytes, pinned: true);
        private int _isLent = 1;

        public Memory<byte> Memory => _bytes;

        public void Lend() => _isLent = 1;

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _isLent, 0) == 1)
            {
                pool.Return(this);
            }
        }
    }
}
