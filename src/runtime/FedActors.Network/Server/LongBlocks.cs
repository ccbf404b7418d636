using Microsoft.AspNetCore.Connections;

namespace FedActors.Network.Server;

/// <summary>
/// A memory pool for Kestrel with blocks up to 16 times the default size. Large bodies then need far fewer system calls, and
/// fill whole TLS records. Idle connections hold no block. Thread-safe.
/// </summary>
internal sealed class LongBlocks : MemoryPool<byte>, IMemoryPoolFactory<byte>
{
    private const int LongBytes = 1 << 16, ShortBytes = 1 << 14;

    // More blocks than this are in use when thousands of sessions each send a small message. Further blocks are then short.
    private const int LongMax = 256;

    // Any excess after a burst is left to the garbage collector.
    private const int ShortSpareMax = 768;

    // The block that was returned last is still in the processor's cache.
    private readonly Stack<Block> _long = new(), _short = new();
    private readonly Lock _lock = new();
    private int _longLent;

    public override int MaxBufferSize => LongBytes;

    /// <summary>Returns this instance, so that all callers share the spare blocks.</summary>
    public MemoryPool<byte> Create(MemoryPoolOptions? options = null) => this;

    public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(minBufferSize, LongBytes);
        bool isLong;
        lock (_lock)
        {
            isLong = _longLent < LongMax || minBufferSize > ShortBytes;
            _longLent += isLong ? 1 : 0;
            if ((isLong ? _long : _short).TryPop(out Block? block))
            {
                block.Lend();
                return block;
            }
        }

        return new Block(this, isLong ? LongBytes : ShortBytes);
    }

    protected override void Dispose(bool disposing)
    {
        // Nothing to release. Connections that close later still return their blocks, and the garbage collector frees all
        // blocks.
    }

    private void Return(Block block)
    {
        bool isLong = block.Memory.Length == LongBytes;
        Stack<Block> spare = isLong ? _long : _short;
        lock (_lock)
        {
            _longLent -= isLong ? 1 : 0;
            if (spare.Count < (isLong ? LongMax : ShortSpareMax))
            {
                spare.Push(block);
            }
        }
    }

    private sealed class Block(LongBlocks pool, int length) : IMemoryOwner<byte>
    {
        // The array is pinned because the operating system accesses it during asynchronous I/O.
        private readonly byte[] _bytes = GC.AllocateUninitializedArray<byte>(length, pinned: true);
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
