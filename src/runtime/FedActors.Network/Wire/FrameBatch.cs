namespace FedActors.Network.Wire;

/// <summary>
/// The stream underlying a WebSocket. It buffers a frame if more frames are known to follow. A batch needs one TLS record, one
/// system call and one wake-up of the peer, instead of one for each frame. An instance serves one WebSocket, which writes one
/// frame at a time.
/// </summary>
/// <param name="inner">The underlying connection; disposed with this instance.</param>
internal class FrameBatch(Stream inner) : Stream
{
    // The maximum size of a batch. Beyond this size, copying costs more than the system call that it saves.
    private const int HeldMax = 1 << 14;

    private byte[] _held = [];
    private int _count;
    private volatile int _reads;

    /// <summary>Changes while the peer is alive, because the WebSocket reads again after any data, including a pong.</summary>
    public int Reads => _reads;

    /// <summary>
    /// Whether another frame follows immediately. Set it before each frame; a batch must end with a frame for which it is
    /// false.
    /// </summary>
    public bool HasMore { get; set; }

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        _reads++;
        return inner.ReadAsync(buffer, cancellationToken);
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        bool isHeld = HasMore && _count + buffer.Length <= HeldMax;
        if (!isHeld && _count == 0)
        {
            return inner.WriteAsync(buffer, cancellationToken);
        }

        Hold(buffer.Span);
        return isHeld ? ValueTask.CompletedTask : WriteHeld(cancellationToken);
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => _count > 0 ? Task.CompletedTask : inner.FlushAsync(cancellationToken);

    public override void Flush() => inner.Flush();

    public override int Read(byte[] buffer, int offset, int count) => inner.Read(buffer, offset, count);

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException(
        "Frames can only be written asynchronously.");

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override ValueTask DisposeAsync() => inner.DisposeAsync();

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            inner.Dispose();
        }

        base.Dispose(disposing);
    }

    private void Hold(ReadOnlySpan<byte> frame)
    {
        if (_held.Length < _count + frame.Length)
        {
            byte[] longer = System.Buffers.ArrayPool<byte>.Shared.Rent(_count + frame.Length);
            _held.AsSpan(0, _count).CopyTo(longer);
            GiveBack();
            _held = longer;
        }

        frame.CopyTo(_held.AsSpan(_count));
        _count += frame.Length;
    }

    /// <summary>Writes the batch and returns the buffer to the pool, so that idle sessions hold no buffer.</summary>
    private async ValueTask WriteHeld(CancellationToken cancellationToken)
    {
        ReadOnlyMemory<byte> frames = _held.AsMemory(0, _count);
        _count = 0;
        await inner.WriteAsync(frames, cancellationToken);
        GiveBack();
    }

    private void GiveBack()
    {
        if (_held.Length > 0)
        {
            System.Buffers.ArrayPool<byte>.Shared.Return(_held);
            _held = [];
        }
    }
}
