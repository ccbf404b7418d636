using System.Net;
using System.Runtime.ExceptionServices;

namespace FedActors.Network.Client;

/// <summary>
/// Downloads one model to a file, resuming a partial download left by an interrupted attempt or an earlier process.
/// </summary>
internal sealed class ModelExport(PeerTransport transport, Sha256Digest digest, string path)
{
    private static readonly TransferOptions Patience = new();

    /// <summary>If set, a larger blob or a wrong digest ends the download, instead of causing another attempt.</summary>
    public long? BytesMax { get; init; }

    /// <summary>The name includes the digest, so that a partial file of another model is never resumed.</summary>
    public string Part { get; } = $"{path}.{digest.Short}.part";

    /// <summary>Downloads the model, and renames it to its destination.</summary>
    /// <returns>The file's length in bytes.</returns>
    public async Task<long> RunAsync(IReadOnlyList<Uri> seeds, CancellationToken cancellation)
    {
        await DownloadAsync(seeds, cancellation);
        long length = LengthOf(Part);
        DurableFile.Move(Part, path);
        return length;
    }

    /// <summary>Completes and verifies <see cref="Part"/>. After a failure, it stays only if it can be resumed.</summary>
    public async Task DownloadAsync(IReadOnlyList<Uri> seeds, CancellationToken cancellation)
    {
        try
        {
            await RetryAsync(seeds, cancellation);
        }
        catch (DiskException error)
        {
            DurableFile.Discard(Part);
            ExceptionDispatchInfo.Throw(error.InnerException!);
        }
        catch when (LengthOf(Part) == 0)
        {
            DurableFile.Discard(Part);
            throw;
        }
    }

    private async Task RetryAsync(IReadOnlyList<Uri> seeds, CancellationToken cancellation)
    {
        List<(Exception Cause, string Reason)> reasons = [];
        List<Uri> left = [.. seeds];
        int failures = 0;
        long furthest = LengthOf(Part);
        for (int turn = 0; failures < Patience.TriesMax; turn++)
        {
            Reached reached = await transport.ReachInTurnAsync(left, turn, cancellation);
            Uri seed = reached.Seed;
            long before = LengthOf(Part);
            try
            {
                reached.ThrowIfFailed();
                await FetchAsync(seed, Part, cancellation);
                await RequireDigestAsync(Part, cancellation);
                return;
            }
            catch (WireException error) when (BytesMax is not null
                && (error.Reason == Reasons.TooLarge || (error.Reason == Reasons.DigestMismatch && before == 0)))
            {
                File.Delete(Part);
                throw new MalformedInputException($"blob {digest.Short}", error.Reason == Reasons.TooLarge
                    ? error.Detail : "the seed node has sent content with another digest.");
            }
            catch (ProblemException error) when (Reply.Classify(error) is not ReplyKind.Retryable)
            {
                // This seed node will keep refusing the request, but another one may have the model.
                left.Remove(seed);
                reasons.Add((error, transport.Explain(error, seed)));
                if (left.Count == 0)
                {
                    throw;
                }
            }
            catch (Exception error) when (DialFailure.IsExpected(error) && !cancellation.IsCancellationRequested)
            {
                reasons.Add((error, transport.Explain(error, seed)));
            }

            // Bytes that arrive for the second time are no progress, or a download that keeps restarting would never end.
            if (LengthOf(Part) - furthest >= Patience.ProgressBytesMin)
            {
                failures = 0;
                reasons.Clear();
            }

            furthest = Math.Max(furthest, LengthOf(Part));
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
        }

        sink.Flush();
    }

    private async Task RequireDigestAsync(string part, CancellationToken cancellation)
    {
        await using (FileStream file = File.OpenRead(part))
        {
            var found = new Sha256Digest(await SHA256.HashDataAsync(file, cancellation));
            if (found == digest)
            {
                return;
            }
        }

        File.Delete(part);
        throw new WireException(Reasons.DigestMismatch, $"the downloaded model does not match the digest {digest.Short} "
            + "and was discarded.");
    }

    private static long LengthOf(string part) => new FileInfo(part) is { Exists: true } file ? file.Length : 0;

    /// <summary>A broken connection throws an <see cref="IOException"/> too, but another attempt can mend only that.</summary>
    private sealed class DiskException(IOException cause) : Exception(cause.Message, cause);

    private sealed class PartSink : IBlobSink, IDisposable
    {
        private readonly Stream _file;

        public PartSink(string path)
        {
            try
            {
                _file = ResultFiles.Disk.Continue(path);
            }
            catch (IOException error) when (!File.Exists(path))
            {
                // A file that exists is in use by another download, which may soon end.
                throw new DiskException(error);
            }
        }

        public long Position => _file.Length;

        public long? BytesMax { get; init; }

        public void Begin(long length) => OnDisk(() => _file.SetLength(length > BytesMax ? throw TooLarge() : 0));

        public void Add(ReadOnlySpan<byte> bytes)
        {
            try
            {
                _file.Write(_file.Position + bytes.Length > BytesMax ? throw TooLarge() : bytes);
            }
            catch (IOException error)
            {
                throw new DiskException(error);
            }
        }

        public void Flush() => OnDisk(() => ResultFiles.Disk.Flush(_file));

        public void Dispose() => _file.Dispose();

        private static void OnDisk(Action step)
        {
            try
            {
                step();
            }
            catch (IOException error)
            {
                throw new DiskException(error);
            }
        }

        private WireException TooLarge() => new(Reasons.TooLarge, $"it is larger than the limit of {BytesMax} bytes.");
    }
}
