using System.Net;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using BadHttpRequestException = Microsoft.AspNetCore.Http.BadHttpRequestException;

namespace FedActors.Network.Server;

/// <summary>
/// A seed node's HTTPS server with mutual TLS, which serves sessions, blobs, updates and the operator API. It reads no
/// configuration and writes nothing to the console.
/// </summary>
internal sealed class SeedServer : IAsyncDisposable
{
    private readonly SeedServerOptions _options;
    private readonly RefusalLog _refusals;
    private readonly ProtocolGate _gate;
    private readonly WebApplication _app;
    private readonly WatcherHub _watchers;
    private readonly SessionEndpoint _sessions;
    private readonly SessionSweep _sweep;
    private readonly TunnelEndpoint? _tunnels;

    public SeedServer(SeedServerOptions options)
    {
        _options = options;
        ILogger log = options.Log.CreateLogger("FedActors.Network");
        _refusals = new RefusalLog(log, options.Metrics, options.Limits, options.Time);
        _watchers = new WatcherHub(options.Limits);
        _gate = new ProtocolGate(options.Presence, _refusals);
        _sessions = new SessionEndpoint(options, _gate, _refusals);
        _sweep = new SessionSweep(options, _refusals);
        (options.Lanes.Queue.Refusals, options.Cluster.Refusals, options.Blobs.Lanes) = (_refusals, _refusals, options.Lanes);
        _tunnels = options.AcceptsTunnels ? new TunnelEndpoint(options.Limits, _refusals, options.Time) : null;
        _app = Build();
    }

    public IReadOnlyList<IPEndPoint> Endpoints { get; private set; } = [];

    public IEnumerable<RouteEndpoint> Routes => OpenApi.RoutesOf(_app);

    /// <summary>The names of the standbys that monitor this seed node.</summary>
    public IReadOnlyList<string> Watchers => _watchers.Names;

    /// <summary>The number of sessions that are open or opening, across all runs.</summary>
    public int SessionCount => _sessions.Count;

    /// <summary>Starts listening.</summary>
    public async Task StartAsync(CancellationToken cancellation = default)
    {
        try
        {
            await _app.StartAsync(cancellation);
        }
        catch (IOException error)
        {
            throw new Core.MalformedInputException(string.Join(", ", _options.Endpoints),
                $"the seed node cannot listen on this address: {error.Message} Stop the process that uses this port, or choose "
                + "another address or port.");
        }

        ICollection<string> addresses = _app.Services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()!.Addresses;
        Endpoints = [.. addresses.Take(_options.Endpoints.Count).Select(EndpointOf)];
        _sweep.Start();
    }

    /// <summary>
    /// Parses an address that Kestrel reports. It uses Uri.Port, because a Uri's text omits the default port 443.
    /// </summary>
    internal static IPEndPoint EndpointOf(string address) => new(IPAddress.Parse(new Uri(address).Host), new Uri(address).Port);

    /// <summary>Notifies the standbys that this seed node is stopping, so that one of them takes over.</summary>
    /// <returns>Whether any standby was connected.</returns>
    public bool PartFromSeeds() => _watchers.Close();

    /// <summary>
    /// Notifies all connected peers of the shutdown, waits briefly for requests to finish, and stops the server.
    /// </summary>
    /// <param name="successor">
    /// The https address of the new leader, to which nodes reconnect immediately; null if unknown.
    /// </param>
    /// <param name="cancellation">Ends the wait for requests in progress.</param>
    public async Task StopAsync(string? successor = null, CancellationToken cancellation = default)
    {
        PartFromSeeds();
        _options.Lanes.StepDown(new Refusal(
            Reasons.ShuttingDown, "this seed node is stopping; "
                + $"{(successor is null ? "another one will take over" : $"{successor} is now the leader")}.",
            Retryable: true, Leader: successor));
        _options.Cluster.PartFromNodes();
        await _app.StopAsync(cancellation);
    }

    public async ValueTask DisposeAsync()
    {
        _sweep.Dispose();
        await _app.DisposeAsync();
    }

    private WebApplication Build()
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(Configure);
        // A connection's work stays on the pool thread that received its bytes, which saves two thread switches per message.
        // It reads only a little ahead, so that its bytes stay in the cache, and many uploads need little memory.
        builder.WebHost.UseSockets(sockets =>
            (sockets.UnsafePreferInlineScheduling, sockets.MaxReadBufferSize) = (true, 1 << 18));

        // Register this factory after Kestrel's default factory, because the last registration wins.
        builder.Services.AddSingleton<IMemoryPoolFactory<byte>>(new LongBlocks());
        builder.Services.AddSingleton<IHostLifetime, SilentLifetime>();
        builder.Services.AddSingleton(_options.Log);
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = _options.Limits.StopTimeout);
        var access = new CertificateAccess(_options.Kit.Anchors, _options.Limits, _options.Time, () => _options.Lanes.Offered)
        {
            Admin = _options.Admin, Expiries = _options.Expiries,
            Monitoring = new MonitoringAccess(_options.Kit.Anchors, _options.Relay),
        };
        builder.Services.AddSingleton(_refusals).AddSingleton<IAuthorizationMiddlewareResultHandler>(access).AddRoutingCore();
        builder.Services.AddAuthorization(policies => policies.FallbackPolicy = Access.Everyone);
        if (_tunnels is not null)
        {
            builder.Services.AddSingleton<IConnectionListenerFactory>(_tunnels.Listener);
        }

        WebApplication app = builder.Build();
        _tunnels?.Map(app);
        app.Use(Guard);
        app.UseRouting();
        app.Use(access.Identify);
        app.Use(_gate.Guard);
        app.Use(_options.Presence.Observe);
        app.UseAuthorization();
        app.Use(RefuseUnknown);
        app.Use(BatchedUpgrade.Offer);
        app.UseWebSockets(new WebSocketOptions { KeepAliveInterval = _options.Limits.PingInterval, KeepAliveTimeout = _options.Limits.PingTimeout });
        SeedRoutes.Map(app, _options, _sessions, _watchers);
        return app;
    }

    private void Configure(KestrelServerOptions kestrel)
    {
        ServerLimits limits = _options.Limits;
        kestrel.AddServerHeader = false;
        kestrel.Limits.MaxConcurrentConnections = limits.ConnectionsMax;
        kestrel.Limits.MaxConcurrentUpgradedConnections =
            limits.SessionsMax + limits.WatchersMax + (_tunnels is null ? 0L : (long)limits.ConnectionsMax + limits.SessionsMax);
        kestrel.Limits.MaxRequestBodySize = limits.BodyBytesMax;
        kestrel.Limits.MaxResponseBufferSize = 1 << 17;
        kestrel.Limits.MaxRequestLineSize = limits.RequestLineBytesMax;
        kestrel.Limits.MaxRequestHeadersTotalSize = limits.HeaderBytesMax;
        kestrel.Limits.MaxRequestHeaderCount = limits.HeadersMax;
        kestrel.Limits.RequestHeadersTimeout = limits.HeadTimeout;
        kestrel.Limits.KeepAliveTimeout = limits.IdleTimeout;
        kestrel.Limits.MinRequestBodyDataRate = new MinDataRate(limits.BytesPerSecondMin, limits.SlowGrace);
        kestrel.Limits.MinResponseDataRate = new MinDataRate(limits.BytesPerSecondMin, limits.SlowGrace);
        kestrel.Limits.Http2.MaxStreamsPerConnection = limits.StreamsMax;
        kestrel.Limits.Http2.InitialStreamWindowSize = limits.StreamWindowBytes;
        kestrel.Limits.Http2.InitialConnectionWindowSize = limits.ConnectionWindowBytes;
        kestrel.Limits.Http2.MaxRequestHeaderFieldSize = limits.HeaderBytesMax;
        kestrel.Limits.Http2.KeepAlivePingDelay = AtLeastSecond(limits.PingInterval);
        kestrel.Limits.Http2.KeepAlivePingTimeout = AtLeastSecond(limits.PingTimeout);
        var handshakes = new Handshakes(_options.Kit, _refusals, admitsAnonymous: _options.Relay is not null);
        foreach (IPEndPoint endpoint in _options.Endpoints)
        {
            kestrel.Listen(endpoint, _tunnels is null ? UseTls : listen => _tunnels.SharePort(listen, UseTls));
        }

        if (_tunnels is not null)
        {
            kestrel.Listen(_tunnels.Listener.EndPoint, UseTls);
        }

        void UseTls(ListenOptions listen)
        {
            listen.Protocols = HttpProtocols.Http1AndHttp2;
            listen.UseHttps(handshakes.Callback(limits.HandshakeTimeout));
        }
    }

    // Kestrel's HTTP/2 keep-alive settings must be at least one second.
    private static TimeSpan AtLeastSecond(TimeSpan span) => span > TimeSpan.FromSeconds(1) ? span : TimeSpan.FromSeconds(1);

    /// <summary>Turns malformed requests and unhandled exceptions into problem responses.</summary>
    private async Task Guard(HttpContext context, RequestDelegate next)
    {
        if (context.Connection.ClientCertificate is null)
        {
            // An anonymous caller must not keep a connection alive.
            context.Connection.RequestClose();
        }

        Problem? problem = RequestShape.Validate(context.Request);
        try
        {
            if (problem is null)
            {
                await next(context);
            }
        }
        catch (Exception error) when (context.RequestAborted.IsCancellationRequested || error is ConnectionResetException or ConnectionAbortedException)
        {
            // The client has disconnected, and its partial upload is kept so that it can resume. Abort the connection, because
            // Kestrel would otherwise try to drain the body.
            context.Abort();
        }
        catch (BadHttpRequestException error)
        {
            problem = RequestShape.ProblemOf(error);
        }
        catch (Exception error)
        {
            _refusals.Failed($"{context.Request.Method} {context.Request.Path}", error);
            problem = new Problem(500, Reasons.InternalError, "The seed node failed to process the request; see its log for "
                + "details.", Retryable: true);
        }

        if (problem is not null)
        {
            await context.Refuse(problem);
        }
    }

    private static Task RefuseUnknown(HttpContext context, RequestDelegate next) => context.GetEndpoint() is not null ? next(context)
        : context.Refuse(new Problem(404, Reasons.NotFound, "There is no such route; docs/reference/http-api.md lists the "
            + "routes.", Retryable: false));
}

/// <summary>Leaves signal handling and console output to the program that hosts the server.</summary>
internal sealed class SilentLifetime : IHostLifetime
{
    public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
