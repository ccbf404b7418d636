using System.IO.Pipelines;
using System.Runtime.ExceptionServices;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;

namespace FedActors.Network.Server;

/// <summary>
/// Buffers the writes of a large update. TLS delivers 16 KiB at a time, and a write of eight times that size takes only
/// slightly longer. The buffer is flushed after a short idle time and when the request ends.
/// </summary>
internal sealed class WriteBuffer(SpoolBody body, UpdateForm form, TimeProvider time) : IDisposable
{
    private const int StretchBytes = 1 << 17;

    private static readonly TimeSpan QuietMax = TimeSpan.FromMilliseconds(100);

    private byte[]? _buffer;
    private int _length;

    /// <summary>The number of bytes received, including those still buffered.</summary>
    public long Received => body.Received + _length;

    /// <summary>Waits for the next bytes of the request.</summary>
    /// <exception cref="IOException">
    /// The buffered bytes could not be written. Any bytes received after them are discarded.
    /// </exception>
    public async ValueTask<ReadResult> Next(PipeReader reader, CancellationToken cancellation)
    {
        ValueTask<ReadResult> next = Read(reader, cancellation);
        if (next.IsCompleted || _length == 0)
        {
            return await next;
        }

        Task<ReadResult> read = next.AsTask();
        await ((Task)read).WaitAsync(QuietMax, time, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (read.IsCompleted)
        {
            return await read;
        }

        try
        {
            Write();
        }
        catch (IOException error)
        {
            // Finish the pending read first, because the rest of the body cannot be drained while a read is outstanding.
            reader.AdvanceTo((await read).Buffer.End);
            ExceptionDispatchInfo.Throw(error);
        }

        return await read;
    }

    /// <summary>
    /// A connection that ends within a TLS record throws a plain IOException. Translate it so that it is not mistaken for a
    /// disk error.
    /// </summary>
    private static async ValueTask<ReadResult> Read(PipeReader reader, CancellationToken cancellation)
    {
        try
        {
            return await reader.ReadAsync(cancellation);
        }
        catch (IOException error) when (error is not (BadHttpRequestException or ConnectionResetException))
        {
            throw new ConnectionResetException(error.Message, error);
        }
    }

    /// <summary>
    /// Adds the next bytes. Small updates, and the header of a large update, are written immediately, so that the header is
    /// validated early.
    /// </summary>
    public Problem? Add(in ReadOnlySequence<byte> bytes)
    {
        if (body.Total <= StretchBytes || !body.HasHead)
        {
            return body.Append(bytes, form);
        }

        _buffer ??= ArrayPool<byte>.Shared.Rent(StretchBytes);
        for (ReadOnlySequence<byte> rest = bytes; !rest.IsEmpty;)
        {
            int count = (int)Math.Min(rest.Length, StretchBytes - _length);
            rest.Slice(0, count).CopyTo(_buffer.AsSpan(_length));
            rest = rest.Slice(count);
            _length += count;
            if (_length == StretchBytes)
            {
                Write();
            }
        }

        return null;
    }

    /// <summary>Writes the buffered bytes.</summary>
    /// <exception cref="IOException">The bytes could not be written. The node will send them again.</exception>
    public void Write()
    {
        if (_length > 0)
        {
            // Clear the buffer first, so that the bytes do not count as received if the write fails.
            var bytes = new ReadOnlySequence<byte>(_buffer!, 0, _length);
            _length = 0;
            Problem? problem = body.Append(bytes, form);
            Invariant.Require(problem is null);
        }
    }

    public void Dispose()
    {
        try
        {
            Write();
        }
        catch (IOException)
        {
            // Ignore the write error, because the request has already failed and that failure is reported. The node will query
            // the offset and resume.
            _length = 0;
        }

        if (_buffer is not null)
        {
            ArrayPool<byte>.Shared.Return(_buffer);
        }
    }
}
