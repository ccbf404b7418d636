namespace FedActors.Network.Client;

/// <summary>The file of an update that is still being masked.</summary>
/// <param name="released">Completes when the site has logged the update's digest. The last byte waits for it.</param>
internal sealed class GrowingFile(GrowingUpdate update, SafetensorsImage image, Task released) : IUpdateFile
{
    private long _readable;

    public long Length => image.Length;

    /// <summary>Whether the upload has reached the last byte.</summary>
    public bool IsRead => Volatile.Read(ref _readable) == Length;

    /// <summary>Waits until the given number of leading bytes may be sent.</summary>
    /// <exception cref="IOException">The masking was abandoned.</exception>
    public async ValueTask ReachAsync(long bytes, CancellationToken cancellation)
    {
        if (!await update.Masked.ReachAsync(update.Words.Length - ((Length - bytes) / sizeof(float)), cancellation))
        {
            throw new IOException("the update's attempt has ended");
        }

        await (bytes == Length ? released.WaitAsync(cancellation) : Task.CompletedTask);
        _readable = bytes;
    }

    public void CopyTo(long position, Span<byte> destination)
    {
        Invariant.Require(position + destination.Length <= _readable);
        image.CopyTo(update.Words, position, destination);
    }
}
