using System.IO.Pipelines;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Net.Http.Headers;

namespace FedActors.Network.Server;

/// <summary>
/// Accepts resumable, chunked uploads of updates. Requests are validated before their body is read, and uploading the same
/// update again returns the same receipt.
/// </summary>
internal sealed class UpdateEndpoint(LaneRouter lanes, ServerLimits limits, NetworkMetrics metrics, TimeProvider time)
{
    // Files above this size are hashed on a dedicated thread, so that sessions are not delayed.
    private const long HashInPlaceBytesMax = 1 << 20;

    // The thread yields after reading this many bytes of a request body.
    private const long TurnBytes = 1 << 20;

    // An upload in progress is revalidated at this interval, so that a slow upload does not hold spool space for a closed
    // round.
    private static readonly TimeSpan JudgeAgain = TimeSpan.FromSeconds(1);

    private readonly SemaphoreSlim _hashing = new(Math.Max(1, Environment.ProcessorCount / 2));

    internal async Task<Problem?> Answer(HttpContext context)
    {
        Peer peer = Peer.Of(context);
        if (UpdateAddress.Read($"{context.GetRouteValue("address")}") is not { } address)
        {
            return new Problem(404, Reasons.NotFound, "The path of an update must be /v1/updates/ROUND.ATTEMPT.SLOT/DIGEST, "
                + "with the digest as 64 lower-case hexadecimal digits.", Retryable: false);
        }

        string? run = LaneRouter.RunOf(context.Request);
        (SessionHub? lane, Refusal? refusal) = lanes.Find(run, peer.Client);
        if (lane is null || (refusal = lane.NotLeading) is not null)
        {
            return Problem.From(refusal!);
        }

        if (lane.Tasks.Judge(peer.Client, address.Key, address.Body, out UploadReceipt? receipt) is { } problem)
        {
            return string.IsNullOrEmpty(run) ? problem : problem with { Detail = $"Run {run}: {problem.Detail}" };
        }

        lane.Spool.Name(peer.Client, address.Key, address.Body);
        if (HttpMethods.IsHead(context.Request.Method))
        {
            return Tell(context, lane, peer.Client, address, receipt);
        }

        if (PieceRange.Read(context.Request) is not { } range)
        {
            return new Problem(400, Reasons.BadLength, "An update requires the headers Content-Length and Content-Range: bytes "
                + "FIRST-LAST/TOTAL, and the two must agree.", Retryable: false);
        }

        lane.Signalled?.Invoke(new TaskSignal(peer.Client, TaskSignalKind.UploadBegan, address.Key.Round));
        return receipt is not null ? await Acknowledge(context, receipt) : await Take(context, lane, peer, address, range);
    }

    private static Problem? Tell(HttpContext context, SessionHub lane, ClientId client, UpdateAddress address, UploadReceipt? receipt)
    {
        SpoolBody? body = lane.Spool.Peek(client, address.Body);
        long offset = receipt?.Bytes ?? body?.Received ?? 0;
        SetOffset(context, offset);
        if (receipt is null && body is null)
        {
            context.Response.StatusCode = 404;
            return null;
        }

        context.Response.Headers[WirePaths.UploadLength] = (receipt?.Bytes ?? body!.Total).ToString(CultureInfo.InvariantCulture);
        return null;
    }

    private async Task<Problem?> Take(HttpContext context, SessionHub lane, Peer peer, UpdateAddress address, PieceRange range)
    {
        if (lane.Spool.FormFor(peer.Client) is not { } form)
        {
            return new Problem(503, Reasons.NoRound, "No run is open yet.", Retryable: true, RetryAfterMilliseconds: 500);
        }

        if (Excess(range, form) is { } tooLarge)
        {
            return tooLarge;
        }

        TimeSpan wait = peer.Quota.UploadBytes.Take(0);
        if (wait > TimeSpan.Zero)
        {
            return IdentityQuota.Exceeded($"{peer.Identity.Name} sent more than {limits.UploadBytesPerSecond:0} bytes per "
                + "second", wait);
        }

        Places.Pool uploads = peer.Quota.PlacesFor(context.Request).Uploads;
        if (!uploads.TryTake())
        {
            return IdentityQuota.Exceeded($"{uploads.Size} uploads from {peer.Identity.Name} are already in "
                + "progress", TimeSpan.FromMilliseconds(200));
        }

        try
        {
            // A new leader can reuse a task's key, so an unnamed upload never continues another.
            if (form.IsMasked && address.Body == default && range.From == 0)
            {
                lane.Spool.Drop(peer.Client, address.Body);
            }

            if (lane.Spool.Open(peer.Client, address.Key, address.Body, range.Total, out SpoolBody? body) is { } full)
            {
                return full;
            }

            PipeReader reader = context.Request.BodyReader;
            using WriterTurn turn = await body!.Enter(reader.CancelPendingRead);
            try
            {
                return body.IsRemoved ? Replaced() : await Write(context, lane, peer, address, range, form, body, turn);
            }
            finally
            {
                body.Rest();
            }
        }
        catch (IOException error) when (error is not BadHttpRequestException && DiskRoom.IsUsedUp(error))
        {
            return new Problem(507, Reasons.SpoolFull, "The seed node's disk is full; its operator must free space. Try again "
                + "later.", Retryable: true, RetryAfterMilliseconds: 5000);
        }
        finally
        {
            uploads.Return();
        }
    }

    private Problem? Excess(PieceRange range, UpdateForm form)
    {
        long most = Math.Min(limits.UploadBytesMax, form.BytesMax);
        return range.Total > most ? new Problem(413, Reasons.TooLarge, $"The update file is {range.Total} bytes long; the limit "
            + $"for this model is {most}.", Retryable: false)
            : range.Length > limits.ChunkBytesMax ? new Problem(413, Reasons.TooLarge, $"The chunk is {range.Length} bytes "
                + $"long; the limit for one request is {limits.ChunkBytesMax}.", Retryable: false)
            : null;
    }

    private async Task<Problem?> Write(HttpContext context, SessionHub lane, Peer peer, UpdateAddress address, PieceRange range, UpdateForm form, SpoolBody body, WriterTurn turn)
    {
        if (body.Source is null && !range.IsQuestion)
        {
            if (range.From != body.Received)
            {
                return new Problem(409, Reasons.OffsetMismatch,
                    $"The chunk begins at byte {range.From}, but {body.Received} of {body.Total} bytes have been received. "
                    + "Resume the upload at the first missing byte.", Retryable: true, Offset: body.Received);
            }

            if (await Receive(context, lane, peer, address, range, form, body, turn) is { } problem)
            {
                return problem;
            }
        }

        if (body.Received < body.Total)
        {
            SetOffset(context, body.Received);
            context.Response.StatusCode = 202;
            context.Response.ContentLength = 0;
            return null;
        }

        if (await Finish(lane, body, form) is { } flaw)
        {
            lane.Spool.Remove(body);
            return flaw;
        }

        if (body.IsRemoved)
        {
            return Replaced();
        }

        UploadReceipt receipt = body.ReceiptFor(address.Key);
        lane.Tasks.Receive(peer.Client, receipt);
        if (form.AnswerLength is not null && context.Request.Headers.ContainsKey(WirePaths.UploadOffers))
        {
            lane.Offer(peer.Client, new AggregatorMessage.UpdateReady(address.Key, QueryWork.NoteOf(address.Body)));
        }
        else if (lane.Find(peer.Client)?.EarlyOffer is { } offer && (offer.Key, offer.Note.Body) == (address.Key, body.Digest))
        {
            lane.Offer(peer.Client, offer);
        }

        return await Acknowledge(context, receipt);
    }

    private static Problem Replaced() =>
        new(409, Reasons.UploadReplaced, "Another update from this node has replaced this one.", Retryable: true, Offset: 0);

    private async Task<Problem?> Receive(HttpContext context, SessionHub lane, Peer peer, UpdateAddress address, PieceRange range, UpdateForm form, SpoolBody body, WriterTurn turn)
    {
        context.Features.Get<IHttpMaxRequestBodySizeFeature>()?.MaxRequestBodySize = range.Length;
        PipeReader reader = context.Request.BodyReader;
        long judged = time.GetTimestamp(), taken = 0;
        using var stretch = new WriteBuffer(body, form, time);
        while (true)
        {
            ReadResult result = await stretch.Next(reader, context.RequestAborted);
            if (turn.IsInterrupted)
            {
                reader.AdvanceTo(result.Buffer.Start);
                stretch.Write();
                return new Problem(409, Reasons.UploadReplaced, "A newer request for the same update has replaced this "
                    + "one.", Retryable: true, Offset: body.Received);
            }

            ReadOnlySequence<byte> bytes = result.Buffer;
            long count = bytes.Length;
            Problem? problem;
            try
            {
                problem = stretch.Received + count > range.From + range.Length
                    ? new Problem(400, Reasons.TrailingBytes, "The body is longer than its Content-Range.", Retryable: false)
                    : bytes.IsEmpty ? null : stretch.Add(bytes);
            }
            finally
            {
                // Advance even if the disk is full. Otherwise the rest of the body cannot be drained, and the node never gets
                // the response.
                reader.AdvanceTo(bytes.End);
            }

            metrics.Received(count);
            peer.Quota.UploadBytes.Charge(count);
            peer.Link.Transfers.Advance();
            if (problem is not null)
            {
                lane.Spool.Remove(body);
                return problem;
            }

            if (result.IsCompleted)
            {
                stretch.Write();
                return null;
            }

            taken += count;
            if (taken >= TurnBytes)
            {
                // Yield, because a node that sends as fast as the server reads would otherwise occupy this thread for the
                // entire request body.
                taken = 0;
                await Task.Yield();
            }

            if (time.GetElapsedTime(judged) > JudgeAgain)
            {
                judged = time.GetTimestamp();
                if (lane.Tasks.Judge(peer.Client, address.Key, address.Body, out _) is { } over)
                {
                    // The round has closed during the upload.
                    return over;
                }
            }
        }
    }

    private async Task<Problem?> Finish(SessionHub lane, SpoolBody body, UpdateForm form)
    {
        if (body.Source is not null)
        {
            return null;
        }

        Problem? problem;
        if ((long)form.Shape.Dimension * sizeof(float) <= HashInPlaceBytesMax || body.IsHashed)
        {
            problem = lane.Spool.Verify(body, form, time.GetUtcNow());
        }
        else
        {
            await _hashing.WaitAsync();
            try
            {
                problem = await Task.Factory.StartNew(() => lane.Spool.Verify(body, form, time.GetUtcNow()), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
            }
            finally
            {
                _hashing.Release();
            }
        }

        return problem;
    }

    private static async Task<Problem?> Acknowledge(HttpContext context, UploadReceipt receipt)
    {
        var body = new ArrayBufferWriter<byte>(256);
        receipt.Write(body);
        SetOffset(context, receipt.Bytes);
        context.Response.ContentType = "application/json";
        context.Response.ContentLength = body.WrittenCount;
        await context.Response.Body.WriteAsync(body.WrittenMemory, context.RequestAborted);
        return null;
    }

    private static void SetOffset(HttpContext context, long offset) =>
        context.Response.Headers[WirePaths.UploadOffset] = offset.ToString(CultureInfo.InvariantCulture);
}

/// <summary>The byte range of an update that one request carries.</summary>
/// <param name="Total">The length of the whole file.</param>
internal readonly record struct PieceRange(long From, long Length, long Total)
{
    /// <summary>Whether the request has no content and only queries the upload's progress.</summary>
    public bool IsQuestion => From < 0;

    /// <summary>
    /// Parses <c>Content-Range: bytes a-b/total</c>. No header means the whole file, and <c>bytes */total</c> is a progress
    /// query. Returns null if the header is invalid.
    /// </summary>
    public static PieceRange? Read(HttpRequest request)
    {
        if (request.ContentLength is not { } length)
        {
            return null;
        }

        if (request.Headers.ContentRange.Count == 0)
        {
            return new PieceRange(0, length, length);
        }

        if (!ContentRangeHeaderValue.TryParse(request.Headers.ContentRange.ToString(), out ContentRangeHeaderValue? range)
            || range.Unit != "bytes" || range.Length is not { } total)
        {
            return null;
        }

        return range.From is not { } from || range.To is not { } to ? length == 0 ? new PieceRange(-1, 0, total) : null
            : to - from + 1 == length && to < total ? new PieceRange(from, length, total)
            : null;
    }
}

/// <summary>The parts of an update's path: <c>ROUND.ATTEMPT.SLOT/DIGEST</c>.</summary>
internal readonly record struct UpdateAddress(TaskKey Key, Sha256Digest Body)
{
    /// <summary>Parses a path. Returns null if it is invalid.</summary>
    public static UpdateAddress? Read(string text)
    {
        string[] parts = text.Split('/', 3);
        if (parts.Length != 2 || Sha256Digest.ReadName(parts[1]) is not { } digest)
        {
            return null;
        }

        string[] numbers = parts[0].Split('.', 4);
        return numbers.Length == 3 && Number(numbers[0], 1) is { } round && Number(numbers[1], 1) is { } attempt && Number(numbers[2], 0) is { } slot
            ? new UpdateAddress(new TaskKey(new RoundNumber(round), attempt, slot), digest)
            : null;
    }

    private static int? Number(string text, int least) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number) && number >= least ? number : null;
}
