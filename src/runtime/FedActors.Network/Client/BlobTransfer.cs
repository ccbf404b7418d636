using System.Net;
using System.Net.Http.Headers;

namespace FedActors.Network.Client;

/// <summary>The destination of a resumable blob download.</summary>
internal interface IBlobSink
{
    /// <summary>The number of bytes received so far.</summary>
    long Position { get; }

    /// <summary>Restarts the download at the first byte and discards any earlier content.</summary>
    void Begin(long length);

    void Add(ReadOnlySpan<byte> bytes);
}

/// <summary>Downloads a blob from a seed node, resuming after the bytes already received.</summary>
internal static class BlobTransfer
{
    private const int BufferBytes = 1 << 17;

    /// <summary>Sends the request for a blob.</summary>
    /// <param name="before">
    /// A cached model that the seed node may use as the base of a delta, instead of sending the whole blob.
    /// </param>
    /// <exception cref="ProblemException">The seed node refused the request.</exception>
    public static async Task<HttpResponseMessage> AskAsync(
        PeerTransport transport, Uri seed, Sha256Digest digest, IBlobSink sink, CancellationToken cancellation,
        Sha256Digest? before = null, string? lane = null)
    {
        var address = seed.At(LaneQuery.Add(WirePaths.Blob(digest), lane));
        using var request = new HttpRequestMessage(HttpMethod.Get, address) { Version = HttpVersion.Version11 };
        request.Headers.Range = sink.Position > 0 ? new RangeHeaderValue(sink.Position, null) : null;
        if (before is not null)
        {
            request.Headers.TryAddWithoutValidation(WirePaths.AcceptStep, WirePaths.StepName);
            request.Headers.IfNoneMatch.Add(new EntityTagHeaderValue($"\"{before}\""));
        }

        HttpResponseMessage response = await transport.Bulk.SendAsync(request, cancellation);
        if (response.StatusCode is HttpStatusCode.OK or HttpStatusCode.PartialContent or HttpStatusCode.IMUsed)
        {
            return response;
        }

        using (response)
        {
            throw await ProblemException.ReadAsync(response, cancellation);
        }
    }

    /// <summary>
    /// Copies the response body to the sink. If the seed node ignored the range, the download restarts from the first byte.
    /// </summary>
    public static async Task TakeAsync(HttpResponseMessage response, IBlobSink sink, TransferClock clock)
    {
        if (response.StatusCode == HttpStatusCode.OK)
        {
            sink.Begin(response.Content.Headers.ContentLength ?? throw new WireException(Reasons.Malformed,
                "the response has no Content-Length."));
        }
        else if (response.Content.Headers.ContentRange?.From != sink.Position)
        {
            throw new WireException(Reasons.Malformed, $"the response does not start at the requested byte {sink.Position}.");
        }

        await using Stream body = await response.Content.ReadAsStreamAsync(clock.Token);
        byte[] buffer = ArrayPool<byte>.Shared.Rent(BufferBytes);
        try
        {
            int read;
            while ((read = await body.ReadAsync(buffer, clock.Token)) > 0)
            {
                clock.Wind();
                sink.Add(buffer.AsSpan(0, read));
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }
}
