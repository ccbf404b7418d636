
namespace FedActors.Network.Client;

/// <summary>
/// Downloads the attachment that a message references, then delivers the message with the attachment inserted. A newer message
/// cancels the download for an older one. A failed download is not retried, because the seed node resends unanswered messages;
/// the partial content is kept for the resent message. Thread-safe.
/// </summary>
internal sealed class AttachmentFetch(PeerTransport transport, TransferOptions options)
{
    private readonly Lock _lock = new();
    private (TaskKey Key, AttachmentNote Note, CancellationTokenSource Cancellation)? _underWay;
    private (Sha256Digest Digest, byte[] Text)? _last;

    // The partial download. One fetch at a time takes ownership of it, and hands it back if the fetch is interrupted.
    private Begun? _begun;

    /// <summary>Starts downloading the attachment unless it is already being downloaded.</summary>
    /// <param name="failed">Called with the exception if the download fails.</param>
    public void Begin(Uri seed, ClientMessage.Secure message, AttachmentNote note, Action<ClientMessage.Secure> deliver, Action<Exception> failed, CancellationToken stopping)
    {
        CancellationTokenSource cancellation;
        lock (_lock)
        {
            if (_underWay is { } present && present.Key == message.Key && present.Note == note)
            {
                return;
            }

            _underWay?.Cancellation.Cancel();
            cancellation = CancellationTokenSource.CreateLinkedTokenSource(stopping);
            _underWay = (message.Key, note, cancellation);
        }

        _ = RunAsync();

        async Task RunAsync()
        {
            try
            {
                byte[] text = Known(note.Digest) ?? await FetchAsync(seed, note, cancellation.Token);
                ClientMessage.Secure whole = message with { Ask = AttachmentText.Fill(message.Ask, text) };
                Keep(note.Digest, text);

                // A message that is repeated after this delivery must not be taken for one that is still being downloaded.
                End(cancellation);
                deliver(whole);
            }
            catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
            {
                // A newer message superseded this one, or the node is stopping.
                return;
            }
            catch (Exception error)
            {
                // Mark the download as ended before reporting the result, so that an immediately resent message starts a new
                // download.
                End(cancellation);
                failed(error);
            }
            finally
            {
                End(cancellation);
            }
        }
    }

    private byte[]? Known(Sha256Digest digest)
    {
        lock (_lock)
        {
            return _last is { } last && last.Digest == digest ? last.Text : null;
        }
    }

    private void Keep(Sha256Digest digest, byte[] text)
    {
        lock (_lock)
        {
            _last = (digest, text);
        }
    }

    private void End(CancellationTokenSource cancellation)
    {
        lock (_lock)
        {
            _underWay = _underWay?.Cancellation == cancellation ? null : _underWay;
            cancellation.Dispose();
        }
    }

    private async Task<byte[]> FetchAsync(Uri seed, AttachmentNote note, CancellationToken cancellation)
    {
        Begun begun = Interlocked.Exchange(ref _begun, null) is { } kept && kept.Note == note ? kept : new Begun(note);
        try
        {
            using TransferClock clock = transport.StartTransfer(seed, options.IdleTimeout, cancellation);
            using HttpResponseMessage response =
                await BlobTransfer.AskAsync(transport, seed, note.Digest, begun, clock.Token, lane: options.Lane);
            await BlobTransfer.TakeAsync(response, begun, clock);
        }
        catch (Exception error) when (error is not (WireException or ProblemException) && !cancellation.IsCancellationRequested)
        {
            _begun = begun;
            throw;
        }

        return Sha256Digest.Of(begun.Text) == note.Digest ? begun.Text
            : throw new WireException(Reasons.DigestMismatch, "the downloaded attachment has the digest "
                + $"{Sha256Digest.Of(begun.Text).Short}; the seed node announced {note.Digest.Short}.");
    }

    private sealed class Begun(AttachmentNote note) : IBlobSink
    {
        public AttachmentNote Note => note;

        public byte[] Text { get; } = new byte[note.Bytes];

        public long Position { get; private set; }

        public void Begin(long length) => Position = length == note.Bytes ? 0
            : throw new WireException(Reasons.Malformed, $"the attachment {note.Digest.Short} is {length} bytes long; the seed "
                + $"node announced {note.Bytes} bytes.");

        public void Add(ReadOnlySpan<byte> bytes)
        {
            bytes.CopyTo(Text.AsSpan((int)Position));
            Position += bytes.Length;
        }
    }
}
