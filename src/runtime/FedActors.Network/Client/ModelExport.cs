using System.Net;

namespace FedActors.Network.Client;

/// <summary>
/// Downloads one model to a file, resuming a partial download left by an interrupted attempt or an earlier process.
/// </summary>
internal sealed class ModelExport(PeerTransport transport, Sha256Digest digest, string path)
{
    private static readonly TransferOptions Patience = new();

    /// <summary>If set, a larger blob or a wrong digest ends the download, instead of causing another attempt.</summary>
    public long? BytesMax { get; init; }

    public async Task<long> RunAsync(IReadOnlyList<Uri> seeds, CancellationToken cancellation)
    {
        // The name includes the digest, so that a partial file of another model is never resumed.
        string part = $"{path}.{digest.Short}.part";
        var reasons = new List<string>();
        List<Uri> left = [.. seeds];
        int failures = 0;
        for (int turn = 0; failures < Patience.TriesMax; turn++)
        {
            Reached reached = await transport.ReachInTurnAsync(left, turn, cancellation);
            Uri seed = reached.Seed;
            long before = LengthOf(part);
            try
            {
                reached.ThrowIfFailed();
                await FetchAsync(seed, part, cancellation);
                long length = await RequireDigestAsync(part, cancellation);
                DurableFile.Move(part, path);
                return length;
            }
            catch (WireException error) when (BytesMax is not null
                && (error.Reason == Reasons.TooLarge || (error.Reason == Reasons.DigestMismatch && before == 0)))
            {
                File.Delete(part);
                throw new MalformedInputException($"blob {digest.Short}", error.Reason == Reasons.TooLarge
                    ? error.Detail : "the seed node has sent content with another digest.");
            }
            catch (ProblemException error) when (!error.Problem.Retryable)
            {
                // This seed node will keep refusing the request, but another one may have the model.
                left.Remove(seed);
                reasons.Add(transport.Explain(error, seed));
                if (left.Count == 0)
                {
                    RemoveEmpty(part);
                    throw;
                }
            }
            catch (Exception error) when (DialFailure.IsExpected(error) && !cancellation.IsCancellationRequested && !IsDiskTrouble(error))
            {
                reasons.Add(transport.Explain(error, seed));
            }

            if (LengthOf(part) - before >= Patience.ProgressBytesMin)
            {
                failures = 0;
                reasons.Clear();
            }

            await Task.Delay(Patience.DelayAfter(++failures), cancellation);
        }

        throw new NoSeedException(reasons);
    }

    private async Task FetchAsync(Uri seed, string part, CancellationToken cancellation)
    {
        using var clock = new TransferClock(Patience.IdleTimeout, cancellation);
        using var sink = new PartSink(part) { BytesMax = BytesMax };
        try
        {
            using HttpResponseMessage response = await BlobTransfer.AskAsync(transport, seed, digest, sink, clock.Token);
            await BlobTransfer.TakeAsync(response, sink, clock);
        }
        catch (ProblemException error) when (error.Problem.Status == (int)HttpStatusCode.RequestedRangeNotSatisfiable && sink.Position > 0)
        {
            // The partial file is either complete or too long. The digest check distinguishes the two cases.
            return;
        }
    }

    private async Task<long> RequireDigestAsync(string part, CancellationToken cancellation)
    {
        await using (FileStream file = File.OpenRead(part))
        {
            var found = new Sha256Digest(await SHA256.HashDataAsync(file, cancellation));
            if (found == digest)
            {
                return file.Length;
            }
        }

        File.Delete(part);
        throw new WireException(Reasons.DigestMismatch, $"the downloaded model does not match the digest {digest.Short} "
            + "and was discarded.");
    }

    private static long LengthOf(string part) => new FileInfo(part) is { Exists: true } file ? file.Length : 0;

    private static void RemoveEmpty(string part)
    {
        if (new FileInfo(part) is { Exists: true, Length: 0 } file)
        {
            file.Delete();
        }
    }

    // Whether the error comes from the local disk, so that trying another seed node cannot help.
    private static bool IsDiskTrouble(Exception error) =>
        error is DirectoryNotFoundException or PathTooLongException or FileNotFoundException || (error is IOException && (error.HResult & 0xFFFF) is 28 or 122);

    private sealed class PartSink : IBlobSink, IDisposable
    {
        private readonly FileStream _file;

        public PartSink(string path)
        {
            _file = new FileStream(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None, bufferSize: 0);
            _file.Seek(0, SeekOrigin.End);
        }

        public long Position => _file.Length;

        public long? BytesMax { get; init; }

        public void Begin(long length) => _file.SetLength(length > BytesMax ? throw TooLarge() : 0);

        public void Add(ReadOnlySpan<byte> bytes) =>
            _file.Write(_file.Position + bytes.Length > BytesMax ? throw TooLarge() : bytes);

        private WireException TooLarge() => new(Reasons.TooLarge, $"it is larger than the limit of {BytesMax} bytes.");

        public void Dispose()
        {
            _file.Flush(flushToDisk: true);
            _file.Dispose();
        }
    }
}
