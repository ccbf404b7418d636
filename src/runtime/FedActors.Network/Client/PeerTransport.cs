using System.Net;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace FedActors.Network.Client;

/// <summary>
/// The mutual TLS connections to the seed nodes for one certificate identity. Control traffic (WebSockets) and bulk traffic
/// (models and updates) use separate pools. Any number of links with the same identity can share an instance. Thread-safe.
/// </summary>
/// <remarks>
/// Bulk traffic deliberately uses HTTP/1.1, with one TCP connection per transfer and kernel-sized windows. HTTP/2 would be
/// limited to one stream window per round trip (768 KiB by default, or 15 MiB/s at 50 ms).
/// </remarks>
internal sealed class PeerTransport : IDisposable
{
    private static readonly TimeSpan PooledLifetime = TimeSpan.FromMinutes(5);

    // Gateways forget idle connections without telling either end, and a request on such a connection would have to time out.
    private static readonly TimeSpan PooledIdle = TimeSpan.FromSeconds(6);

    // An upper bound on the connection timeout. Callers set the actual timeout through their cancellation token, and extend it
    // if seed nodes respond slowly.
    private static readonly TimeSpan ControlConnectMax = TimeSpan.FromMinutes(1);

    private readonly Lock _renewing = new();
    private readonly TimeProvider _time;
    private readonly TimeSpan _connectTimeout;
    private readonly int _bulkConnectionsMax;
    private readonly TcpDialer _dialling;
    private readonly SeedProxy? _proxy;
    private readonly ConcurrentDictionary<Uri, TransferProgress> _progress = new();
    private Pools? _pools;

    /// <summary>Creates the transport without opening a connection.</summary>
    /// <param name="bulkConnectionsMax">The maximum number of concurrent transfers to one seed node.</param>
    public PeerTransport(
        IPeerCredentials credentials, TimeSpan? connectTimeout = null, int bulkConnectionsMax = 8, TimeProvider? time = null,
        Func<string, CancellationToken, Task<IPAddress[]>>? resolve = null, SeedProxy? proxy = null)
    {
        _proxy = proxy;
        _dialling = new TcpDialer(resolve ?? Dns.GetHostAddressesAsync);
        Credentials = credentials;
        _connectTimeout = connectTimeout ?? TimeSpan.FromSeconds(3);
        _bulkConnectionsMax = bulkConnectionsMax;
        _time = time ?? TimeProvider.System;
    }

    public IPeerCredentials Credentials { get; }

    /// <summary>The cluster membership that a node's sessions attach to; null for a non-member node.</summary>
    public IClusterMembership? Cluster { get; init; }

    /// <summary>Tracks whether a seed node responds to this node's links and requests.</summary>
    public SeedContact Contact { get; init; } = new();

    internal TimeSpan ConnectTimeout => _connectTimeout;

    /// <summary>The HTTP invoker for WebSockets. Each WebSocket has a dedicated connection.</summary>
    internal HttpMessageInvoker Control => Current().Control;

    /// <summary>The HTTP invoker for requests, and for a link's first session. It uses pooled connections.</summary>
    internal HttpMessageInvoker Bulk => Current().Bulk;

    internal string Explain(Exception error, Uri seed) =>
        DialFailure.Explain(error, seed, _proxy?.GetProxy(seed), Credentials.TlsContext.TargetCertificate, DateTimeOffset.UtcNow);

    internal TransferProgress ProgressOf(Uri seed) => _progress.GetOrAdd(seed, _ => new TransferProgress());

    /// <summary>Makes later requests open new connections. Running requests keep theirs, which close when idle.</summary>
    internal void ForgetConnections()
    {
        lock (_renewing)
        {
            _pools = null;
        }
    }

    public void Dispose()
    {
        lock (_renewing)
        {
            _pools?.Dispose();
            _pools = null;
        }
    }

    private Pools Current()
    {
        SslStreamCertificateContext context = Credentials.TlsContext;
        Pools? present = Volatile.Read(ref _pools);
        if (present is not null && ReferenceEquals(present.Context, context))
        {
            return present;
        }

        lock (_renewing)
        {
            if (_pools is null || !ReferenceEquals(_pools.Context, context))
            {
                // After a certificate renewal, the old pools are not disposed. Running transfers still use them, and they close
                // when idle.
                _pools = new Pools(context, Pool(context, int.MaxValue, ControlConnectMax), Pool(context, _bulkConnectionsMax, _connectTimeout));
            }

            return _pools;
        }
    }

    private HttpMessageInvoker Pool(SslStreamCertificateContext context, int connectionsMax, TimeSpan connectTimeout) => new(new SocketsHttpHandler
    {
        SslOptions = new SslClientAuthenticationOptions
        {
            ClientCertificateContext = context,
            RemoteCertificateValidationCallback = RequireSeed,
            CertificateChainPolicy = TrustAnchors.HandshakePolicy(),
            EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
        },
        ConnectTimeout = connectTimeout,
        ConnectCallback = (connection, cancellation) => _dialling.ConnectAsync(connection.DnsEndPoint, cancellation),
        PooledConnectionLifetime = PooledLifetime,
        PooledConnectionIdleTimeout = PooledIdle,
        MaxConnectionsPerServer = connectionsMax,
        ResponseDrainTimeout = TimeSpan.FromSeconds(2),
        Expect100ContinueTimeout = TimeSpan.FromSeconds(1),
        AllowAutoRedirect = false,
        UseCookies = false,
        UseProxy = _proxy is not null,
        Proxy = _proxy,
        AutomaticDecompression = DecompressionMethods.None,
        ActivityHeadersPropagator = null,
    });

    /// <summary>
    /// Validates the server's certificate. It throws instead of returning false, because only an exception carries the reason
    /// to the caller.
    /// </summary>
    private bool RequireSeed(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        if (certificate is not X509Certificate2 seed)
        {
            throw new AuthenticationException("it presented no certificate; a seed node must present one with the role 'seed'.");
        }

        if (Credentials.SeedFlaw(seed, _time.GetUtcNow()) is { } flaw)
        {
            throw new AuthenticationException(flaw);
        }

        if ((errors & SslPolicyErrors.RemoteCertificateNameMismatch) != 0)
        {
            string host = sender is SslStream tls ? tls.TargetHostName : "this host";
            throw new AuthenticationException($"its certificate ({seed.Subject}) does not name the host '{host}' that was used "
                + $"to connect; it names {SeedNames.Of(seed)}. Connect with one of these names, or reissue the certificate with "
                + $"'{host}' among its hosts.");
        }

        return true;
    }

    private sealed record Pools(SslStreamCertificateContext Context, HttpMessageInvoker Control, HttpMessageInvoker Bulk) : IDisposable
    {
        public void Dispose()
        {
            Control.Dispose();
            Bulk.Dispose();
        }
    }
}
