using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Net.Http.Headers;

namespace FedActors.Network.Server;

/// <summary>
/// Serves immutable blobs by digest, whole or in ranges. Large blobs are streamed from files, and small ones are cached in
/// memory. All sites of a round ask for the same blob, so only the first request looks it up in the store.
/// </summary>
internal sealed class BlobEndpoint(IBlobStore blobs, NetworkMetrics metrics)
{
    private const int RecentMax = 16;

    // The maximum number of attempts to open a blob, because a cached file can be evicted between being looked up and being
    // opened.
    private const int OpeningsMax = 3;

    private static readonly TimeSpan LookupWait = TimeSpan.FromMilliseconds(200);

    private readonly ConcurrentDictionary<Sha256Digest, FoundBlob> _recent = new();
    private readonly BlobLookup _lookup = new(blobs);

    /// <summary>Returns whether operators are denied access to a blob.</summary>
    public Func<Sha256Digest, bool>? IsWithheld { get; init; }

    /// <summary>Returns whether a blob belongs to a run whose models a researcher may fetch.</summary>
    public Func<Sha256Digest, PeerIdentity, bool>? IsVisible { get; init; }

    /// <summary>Returns whether a site is denied access to a blob in the store.</summary>
    public Func<Sha256Digest, PeerIdentity, bool>? IsWithheldFromNodes { get; init; }

    /// <summary>Returns whether the store no longer has a blob, in which case caches must not serve it.</summary>
    public Func<Sha256Digest, bool>? IsDeleted { get; init; }

    /// <summary>
    /// The router for the run queue and concurrent runs; set by the server. The runs' attachments and model deltas are served
    /// as blobs too. Any run can supply a blob, because blobs are identified by digest.
    /// </summary>
    internal LaneRouter? Lanes { get; set; }

    internal async Task<Problem?> Answer(HttpContext context)
    {
        if (Sha256Digest.ReadName($"{context.GetRouteValue("digest")}") is not { } digest)
        {
            return new Problem(404, Reasons.NotFound, "The path of a blob must be /v1/blobs/ followed by its digest as 64 "
                + "lower-case hexadecimal digits.", Retryable: false);
        }

        Signal(context, TaskSignalKind.DownloadBegan, digest);
        Problem? problem = await Serve(context, digest);
        if (problem is null && !context.RequestAborted.IsCancellationRequested)
        {
            Signal(context, TaskSignalKind.DownloadEnded, digest);
        }

        return problem;
    }

    // A request for a blob names no run, so each run compares the digest with the model of the site's task.
    private void Signal(HttpContext context, TaskSignalKind kind, Sha256Digest digest)
    {
        if (Peer.Of(context).Identity is { Role: PeerRole.Node, Client: { } site })
        {
            foreach (SessionHub lane in Lanes!.Hubs)
            {
                lane.Signalled?.Invoke(new TaskSignal(site, kind, Blob: digest));
            }
        }
    }

    private async Task<Problem?> Serve(HttpContext context, Sha256Digest digest)
    {
        if (Peer.Of(context).Identity is { Role: PeerRole.Researcher } person && IsVisible?.Invoke(digest, person) != true)
        {
            return Unknown(digest);
        }

        if (PeerUrn.IsPerson(Peer.Of(context).Identity.Role) && IsWithheld?.Invoke(digest) == true)
        {
            return new Problem(403, Reasons.WrongRole, $"Blob {digest.Short} is withheld, because its raw totals may include "
                + "counts below the disclosure threshold.", Retryable: false);
        }

        foreach (SessionHub lane in Lanes!.Hubs)
        {
            if (lane.Attachments.Find(digest) is { } attachment)
            {
                return await Send(context, digest, new MemoryStream(attachment, writable: false));
            }
        }

        if (Peer.Of(context).Identity is { Role: PeerRole.Node } node && IsWithheldFromNodes?.Invoke(digest, node) == true)
        {
            return new Problem(403, Reasons.WrongRole, $"Blob {digest.Short} is derived from the data of other sites, and "
                + "this site may not download it.", Retryable: false);
        }

        foreach (SessionHub lane in Lanes.Hubs)
        {
            if (StepResponse.For(context.Request, digest, lane.Steps) is [_, ..] steps)
            {
                await StepResponse.Send(context, digest, steps, metrics);
                return null;
            }
        }

        if (IsDeleted?.Invoke(digest) == true)
        {
            return Unknown(digest);
        }

        if (OpenRecent(digest) is { } recent)
        {
            return await Send(context, digest, recent);
        }

        for (int attempt = 1; ; attempt++)
        {
            PeerIdentity asker = Peer.Of(context).Identity;
            if (_lookup.Find(digest, $"{asker}", out bool isPeersLimit) is not { } lookup)
            {
                return isPeersLimit
                    ? IdentityQuota.Exceeded($"{BlobLookup.LookupsPerIdentityMax} other blobs are being looked up for {asker.Name}", LookupWait)
                    : new Problem(429, Reasons.Overloaded, $"The limit of {BlobLookup.LookupsMax} concurrent blob lookups has "
                        + "been reached. Try again.", Retryable: true, RetryAfterMilliseconds: 500);
            }

            try
            {
                if (await lookup.WaitAsync(context.RequestAborted) is not { } found)
                {
                    return Unknown(digest);
                }

                Keep(digest, found);
                return await Send(context, digest, found.Open());
            }
            catch (FileNotFoundException) when (attempt < OpeningsMax)
            {
                continue;
            }
            catch (IOException error) when (lookup.IsFaulted || error is FileNotFoundException)
            {
                return new Problem(503, Reasons.StoreUnavailable, "The seed node cannot read the blob at the moment: "
                    + $"{error.Message}", Retryable: true, RetryAfterMilliseconds: 1000);
            }
        }
    }

    private static Problem Unknown(Sha256Digest digest) => new(
        404, Reasons.UnknownBlob, $"There is no blob {digest.Short} in the store; models of old rounds are not kept.",
        Retryable: false);

    private void Keep(Sha256Digest digest, FoundBlob found)
    {
        if (_recent.Count >= RecentMax)
        {
            _recent.Clear();
        }

        _recent[digest] = found;
    }

    /// <returns>Null if the blob must be looked up, for example because its file has been evicted.</returns>
    private Stream? OpenRecent(Sha256Digest digest)
    {
        try
        {
            return _recent.GetValueOrDefault(digest)?.Open();
        }
        catch (IOException)
        {
            return null;
        }
    }

    private async Task<Problem?> Send(HttpContext context, Sha256Digest digest, Stream blob)
    {
        (HttpResponse response, long total) = (context.Response, blob.Length);
        bool isGet = HttpMethods.IsGet(context.Request.Method);
        response.Headers.AcceptRanges = "bytes";
        response.Headers.CacheControl = "private, max-age=31536000, immutable";
        blob = new ServedStream(blob, Peer.Of(context).Link.Transfers);
        await TypedResults.Stream(blob, "application/octet-stream", entityTag: new EntityTagHeaderValue($"\"{digest}\""), enableRangeProcessing: isGet).ExecuteAsync(context);
        if (response.StatusCode == StatusCodes.Status416RangeNotSatisfiable)
        {
            return new Problem(416, Reasons.RangeNotSatisfiable, $"The blob is {total} bytes long; the range "
                + $"{context.Request.Headers.Range} is out of bounds.", Retryable: false);
        }

        metrics.Sent(isGet ? response.ContentLength ?? 0 : 0);
        return null;
    }
}
