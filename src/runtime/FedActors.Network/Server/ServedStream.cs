namespace FedActors.Network.Server;

/// <summary>A blob that is being sent. The server reads on only as the peer receives, so each read is progress.</summary>
internal sealed class ServedStream(Stream blob, TransferProgress progress) : Stream
{
    public override bool CanRead => true;

    public override bool CanSeek => true;

    public override bool CanWrite => false;

    public override long Length => blob.Length;

    public override long Position { get => blob.Position; set => blob.Position = value; }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        progress.Advance();
        // An asynchronous read of a file only moves the same work to another pool thread, whose cache is cold.
        return new(blob.Read(buffer.Span));
    }

    public override int Read(byte[] buffer, int offset, int count) => blob.Read(buffer, offset, count);

    public override long Seek(long offset, SeekOrigin origin) => blob.Seek(offset, origin);

    public override void Flush() => blob.Flush();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        blob.Dispose();
        base.Dispose(disposing);
    }
}
