using System.IO.Pipelines;
using System.Net.WebSockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace FedActors.Network.Server;

/// <summary>
/// Accepts the WebSockets in which an HTTPS ingress carries mutual TLS connections. It reads no forwarded header, and the
/// connection inside inherits nothing from the one outside.
/// </summary>
internal sealed class TunnelEndpoint(ServerLimits limits, RefusalLog refusals, TimeProvider time)
{
    public const int TunnelsPerSecond = 200, Burst = 1000;

    // All callers share one allowance, because they all have the ingress's address.
    private readonly TokenBucket _opened = new(TunnelsPerSecond, Burst, time);
    private readonly LongBlocks _memory = new();

    public TunnelListener Listener { get; } = new();

    /// <summary>Sets up a TCP port that takes the ingress's plain HTTP as well as TLS.</summary>
    public void SharePort(ListenOptions listen, Action<ListenOptions> useTls)
    {
        ConnectionDelegate? plain = null;
        listen.Use(tls => async connection =>
        {
            if (await FirstByteAsync(connection) is { } first)
            {
                await (first == TunnelConnection.Handshake ? tls : plain!)(connection);
            }
        });
        useTls(listen);
        listen.Use(http => plain = http);
    }

    /// <summary>Branches off before all routes, so that plain HTTP reaches none of them.</summary>
    public void Map(IApplicationBuilder app) =>
        app.MapWhen(IsLivenessCheck, branch => branch.Run(AnswerLiveness)).MapWhen(IsForTunnel, MapTunnel);

    private static bool IsLivenessCheck(HttpContext context) =>
        context.Request is { Method: "GET" or "HEAD", Path.Value: "/livez" };

    /// <summary>A load balancer has no certificate, so it learns only that the process serves.</summary>
    private static Task AnswerLiveness(HttpContext context)
    {
        context.Connection.RequestClose();
        return Task.CompletedTask;
    }

    private void MapTunnel(IApplicationBuilder branch)
    {
        branch.Use((HttpContext context, RequestDelegate next) =>
        {
            if (context.Features.Get<IHttpUpgradeFeature>() is { } upgrade)
            {
                context.Features.Set<IHttpUpgradeFeature>(new TunnelAllowance(upgrade));
            }

            return next(context);
        });

        // These pings need no answer. They keep the ingress from closing a pooled connection.
        branch.UseWebSockets(new WebSocketOptions { KeepAliveInterval = limits.PingInterval });
        branch.Run(ProblemAnswers.Handler(Accept));
    }

    private static bool IsForTunnel(HttpContext context) => context.Features.Get<TunnelAllowance>() is null
        && (context.Features.Get<ITlsConnectionFeature>() is null
            || context.Request.Headers.SecWebSocketProtocol == WirePaths.TunnelProtocol);

    private async Task<byte?> FirstByteAsync(ConnectionContext connection)
    {
        using var limit = new CancellationTokenSource(limits.HandshakeTimeout);
        try
        {
            ReadResult read = await connection.Transport.Input.ReadAsync(limit.Token);
            byte? first = read.Buffer.IsEmpty ? null : read.Buffer.FirstSpan[0];
            connection.Transport.Input.AdvanceTo(read.Buffer.Start);
            return first;
        }
        catch (Exception error) when (error is OperationCanceledException or IOException)
        {
            return null;
        }
    }

    private async Task<Problem?> Accept(HttpContext context)
    {
        if (Validate(context) is { } problem)
        {
            context.Connection.RequestClose();
            return problem;
        }

        var allowance = (TunnelAllowance)context.Features.GetRequiredFeature<IHttpUpgradeFeature>();
        using WebSocket socket = await context.WebSockets.AcceptWebSocketAsync(WirePaths.TunnelProtocol);
        var tunnel = new TunnelConnection(socket, _memory);
        tunnel.Features.Set(allowance);
        using var anonymous = new CancellationTokenSource(3 * limits.HandshakeTimeout);
        anonymous.Token.Register(() =>
        {
            if (!allowance.IsLifted)
            {
                tunnel.Abort();
            }
        });
        if (Listener.Offer(tunnel) && !await tunnel.RunAsync())
        {
            refusals.Note(null, "tunnel", Reasons.Malformed, "A tunnel carries only TLS, in binary messages.");
        }

        return null;
    }

    private Problem? Validate(HttpContext context) =>
        !context.WebSockets.IsWebSocketRequest || !HttpMethods.IsGet(context.Request.Method)
        || context.Request.Headers.SecWebSocketProtocol != WirePaths.TunnelProtocol
            ? new Problem(
                400, Reasons.Malformed, "Expected the WebSocket of a tunnel. The caller needs a wss:// address, and the "
                + "ingress must use HTTP/1.1 and pass on the headers Upgrade and Connection.", Retryable: true)
            : _opened.Take(1) is { Ticks: > 0 } wait
                ? IdentityQuota.Exceeded($"More than {TunnelsPerSecond} tunnels were opened per second", wait) : null;
}
