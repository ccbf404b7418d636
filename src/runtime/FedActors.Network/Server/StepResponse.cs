using System.Net;
using Microsoft.AspNetCore.Http;

namespace FedActors.Network.Server;

/// <summary>Serves a model as its changes to a node that has an earlier model (HTTP delta encoding, RFC 3229).</summary>
internal static class StepResponse
{
    private const int PieceBytes = 1 << 16;

    /// <summary>Returns the steps that answer the request, or none.</summary>
    public static CodedUpdate[] For(HttpRequest request, Sha256Digest model, StepChain? chain) =>
        HttpMethods.IsGet(request.Method) && request.Headers[WirePaths.AcceptStep] == WirePaths.StepName
        && chain?.Between(held => request.Headers.IfNoneMatch == $"\"{held}\"", model) is { } steps ? steps : [];

    public static async Task Send(HttpContext context, Sha256Digest model, CodedUpdate[] steps, NetworkMetrics metrics)
    {
        HttpResponse response = context.Response;
        response.StatusCode = (int)HttpStatusCode.IMUsed;
        response.Headers[WirePaths.Step] = WirePaths.StepName;
        response.Headers[WirePaths.StepBase] = context.Request.Headers.IfNoneMatch;
        response.Headers.ETag = $"\"{model}\"";
        response.ContentType = "application/octet-stream";
        response.ContentLength = steps.Sum(step => step.Length);
        byte[] piece = ArrayPool<byte>.Shared.Rent(PieceBytes);
        try
        {
            foreach (CodedUpdate step in steps)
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
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(piece);
        }
    }
}
