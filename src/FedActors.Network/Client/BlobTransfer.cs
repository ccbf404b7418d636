using System.Net;
using System.Net.Http.Headers;

namespace FedActors.Network.Client;

/// <summary>What has come of a blob, wherever it is kept.</summary>
internal interface IBlobSink
{
    /// <summary>How many bytes are here.</summary>
    long Position { get; }

    /// <summary>The first byte comes next; what was here is forgotten.</summary>
    void Begin(long length);

    void Add(ReadOnlySpan<byte> bytes);
}

/// <summary>Gets a blob from a seed, from the first byte on that is not here yet.</summary>
internal static class BlobTransfer
{
    private const int BufferBytes = 1 << 17;

    /// <summary>Asks for it.</summary>
    /// <param name="before">A model that is here whose step to this one would do too.</param>
    /// <exception cref="ProblemException">The seed refused in words.</exception>
    public static async Task<HttpResponseMessage> AskAsync(
        PeerTransport transport, Uri seed, Sha256Digest digest, IBlobSink sink, CancellationToken cancellation,
        Sha256Digest? before = null, string? lane = null)
    {
        var address = new Uri(seed, LaneQuery.Add(WirePaths.Blob(digest), lane));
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

    /// <summary>Takes what comes. A seed that ignores the range sends everything: then everything is taken anew.</summary>
    public static async Task TakeAsync(HttpResponseMessage response, IBlobSink sink, TransferClock clock)
    {
        if (response.StatusCode == HttpStatusCode.OK)
        {
            sink.Begin(response.Content.Headers.ContentLength ?? throw new WireException(Reasons.Malformed, "the answer does not say how long it is."));
        }
        else if (response.Content.Headers.ContentRange?.From != sink.Position)
        {
            throw new WireException(Reasons.Malformed, $"bytes from {sink.Position} on were asked for; others came.");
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
