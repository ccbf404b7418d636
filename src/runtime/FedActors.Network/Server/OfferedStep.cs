using System.Net;
using Microsoft.AspNetCore.Http;

namespace FedActors.Network.Server;

/// <summary>
/// The delta from one model to the next, served to nodes that have the earlier model and request the later one (HTTP delta
/// encoding, RFC 3229).
/// </summary>
internal sealed class OfferedStep(Sha256Digest before, Sha256Digest next, CodedUpdate step)
{
    private const int PieceBytes = 1 << 16;

    private readonly string _before = $"\"{before}\"";

    /// <summary>Whether the request is for the target model and accepts this delta.</summary>
    public bool IsAskedFor(HttpRequest request, Sha256Digest model) =>
        model == next && HttpMethods.IsGet(request.Method) && request.Headers[WirePaths.AcceptStep] == WirePaths.StepName && request.Headers.IfNoneMatch == _before;

    public async Task Send(HttpContext context, NetworkMetrics metrics)
    {
        HttpResponse response = context.Response;
        response.StatusCode = (int)HttpStatusCode.IMUsed;
        response.Headers[WirePaths.Step] = WirePaths.StepName;
        response.Headers[WirePaths.StepBase] = _before;
        response.Headers.ETag = $"\"{next}\"";
        response.ContentType = "application/octet-stream";
        response.ContentLength = step.Length;
        byte[] piece = ArrayPool<byte>.Shared.Rent(PieceBytes);
        try
        {
            for (long at = 0; at < step.Length; at += PieceBytes)
            {
                Memory<byte> part = piece.AsMemory(0, (int)Math.Min(PieceBytes, step.Length - at));
                step.CopyTo(at, part.Span);
                await response.Body.WriteAsync(part, context.RequestAborted);
                Peer.Of(context).Link.Transfers.Advance();
            }

            metrics.Sent(step.Length);
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(piece);
        }
    }
}
