using System.Buffers.Binary;
using System.Net.WebSockets;
using Microsoft.AspNetCore.Http;

namespace FedActors.Network.Server;

/// <summary>
/// The WebSocket that <c>check --connection</c> measures. It answers each message with as many zeros as its first four bytes
/// ask for. It registers nothing, so it neither displaces a node nor uses up an invitation.
/// </summary>
internal sealed class ProbeEndpoint(SeedServerOptions seed)
{
    public const int BytesMax = 64 << 20, ProbesPerCallerMax = 4;

    private const int BufferBytes = 1 << 16;

    private static readonly TimeSpan TimeMax = TimeSpan.FromSeconds(30);

    // Only members and open invitations are added, which bounds the size.
    private readonly ConcurrentDictionary<string, Places.Pool> _places = new();

    public async Task<Problem?> Accept(HttpContext context)
    {
        PeerIdentity? member = context.Features.Get<Peer>()?.Identity;
        string? invitation = context.Request.Query[WirePaths.ProbeInvitation];
        Problem? refusal = member is not null ? null
            : context.Features.Get<CertificateVerdict>() is { } verdict
                ? new(403, verdict.Reason, verdict.Sentence, Retryable: false)
            : invitation is null || seed.Relay is null ? CertificateAccess.NoCertificate
            : await seed.Relay.ValidateInvitationAsync(context, invitation);
        if (refusal is not null || !context.WebSockets.IsWebSocketRequest)
        {
            return refusal
                ?? new(400, Reasons.Malformed, $"{WirePaths.Probe} requires a WebSocket upgrade request.", Retryable: false);
        }

        Places.Pool places = _places.GetOrAdd(member?.Name ?? invitation!, _ => new Places.Pool(ProbesPerCallerMax, runs: 1));
        if (!places.TryTake())
        {
            return IdentityQuota.Exceeded($"{ProbesPerCallerMax} checks by this caller are already in progress", TimeMax);
        }

        try
        {
            context.Features.Get<TunnelAllowance>()?.Lift();
            context.Response.Headers[WirePaths.ProbeLeader] = seed.Admin?.OtherLeader is { } leader
                ? Uri.EscapeDataString(leader) : null;
            using WebSocket socket = await context.WebSockets.AcceptWebSocketAsync(ProtocolVersion.SubProtocol);
            using var limit = new CancellationTokenSource(TimeMax);

            // A caller that just leaves is the usual end.
            await AnswerAsync(socket, limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return null;
        }
        finally
        {
            places.Return();
        }
    }

    private static async Task AnswerAsync(WebSocket socket, CancellationToken limit)
    {
        Memory<byte> buffer = new byte[BufferBytes];
        for (long left = BytesMax; left > 0;)
        {
            await using Stream message = WebSocketStream.CreateReadableMessageStream(socket);
            await message.ReadExactlyAsync(buffer[..sizeof(uint)], limit);
            long wanted = BinaryPrimitives.ReadUInt32LittleEndian(buffer.Span);
            left -= wanted + sizeof(uint);
            while (left > 0 && await message.ReadAsync(buffer, limit) is > 0 and var read)
            {
                left -= read;
            }

            buffer.Span.Clear();
            for (; left > 0 && wanted > 0; wanted -= BufferBytes)
            {
                await socket.SendAsync(
                    buffer[..(int)Math.Min(wanted, BufferBytes)], WebSocketMessageType.Binary, wanted <= BufferBytes, limit);
            }
        }
    }
}
