using System.Net;
using System.Net.Security;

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
    private readonly CancellationTokenSource _closing = new();
    private readonly Dictionary<Uri, SeedPool> _pools = [];
    private readonly ConcurrentDictionary<(Uri Seed, DialStage Stage), string> _noticed = new();
    private readonly int _bulkConnectionsMax;
    private readonly ConcurrentDictionary<Uri, TransferProgress> _progress = new();
    private SslStreamCertificateContext? _certificate;
    private long _lastDialTicks;

    /// <summary>Creates the transport without opening a connection.</summary>
    /// <param name="bulkConnectionsMax">The maximum number of concurrent transfers to one seed node.</param>
    public PeerTransport(
        IPeerCredentials credentials, TimeSpan? connectTimeout = null, int bulkConnectionsMax = 8, TimeProvider? time = null,
        Func<string, CancellationToken, Task<IPAddress[]>>? resolve = null, SeedProxy? proxy = null)
    {
        var dialer =
            new SeedDialer(credentials, proxy, resolve is null ? HostNames.OfSystem : new(resolve), time ?? TimeProvider.System);
        ConnectTimeout = connectTimeout ?? TimeSpan.FromSeconds(3);
        Dialer = ConnectTimeout > dialer.AnswerMax ? dialer with { AnswerMax = ConnectTimeout } : dialer;
        _bulkConnectionsMax = bulkConnectionsMax;
        Control = new HttpMessageInvoker(new Router(this, isBulk: false));
        Bulk = new HttpMessageInvoker(new Router(this, isBulk: true));
    }

    public SeedDialer Dialer { get; }

    /// <summary>Is told once what a slow connection waits for.</summary>
    public Action<string>? Waiting { get; init; }

    /// <summary>Is told who issued an ingress's certificate, at first and after each change.</summary>
    public Action<string>? IngressSeen { get; init; }

    /// <summary>The cluster membership that a node's sessions attach to; null for a non-member node.</summary>
    public IClusterMembership? Cluster { get; init; }

    /// <summary>Tracks whether a seed node responds to this node's links and requests.</summary>
    public SeedContact Contact { get; init; } = new();

    /// <summary>How long a connection may take before it is reported as slow. The attempt stays open.</summary>
    internal TimeSpan ConnectTimeout { get; }

    /// <summary>The HTTP invoker for WebSockets. Each WebSocket has a dedicated connection.</summary>
    internal HttpMessageInvoker Control { get; }

    /// <summary>
    /// The HTTP invoker for requests, and for a link's first session. Addresses come from <see cref="SeedUri.At"/>.
    /// </summary>
    internal HttpMessageInvoker Bulk { get; }

    /// <summary>
    /// Dials until one of the seed nodes is connected or has failed. Call it before starting a request's clock.
    /// </summary>
    /// <param name="isBulk">Whether the request will use <see cref="Bulk"/>.</param>
    /// <param name="retries">
    /// Whether the caller tries again by itself. If so, a slow attempt counts as a failure, and the next call continues it.
    /// </param>
    internal async Task<Reached> ReachAsync(IReadOnlyList<Uri> seeds, bool isBulk, bool retries, CancellationToken cancellation)
    {
        // A caller with one try must not lose its preferred seed node only because all connections are slow here.
        TimeSpan headStart = (ConnectTimeout / 3) + TimeSpan.FromTicks(retries ? 0 : 2 * Volatile.Read(ref _lastDialTicks));
        using var race = new SeedRace(PoolOf, headStart, isBulk);
        while (true)
        {
            if (await race.RunAsync(seeds, retries ? ConnectTimeout : 2 * ConnectTimeout, cancellation) is { } reached)
            {
                return reached;
            }

            if (retries)
            {
                return new Reached(seeds[0], new DialException(race.Late));
            }

            Notice(Waiting, seeds[0], race.Late.Stage, $"{race.Late.Cause}. Still trying.");
        }
    }

    /// <summary>Like <see cref="ReachAsync"/> for a transfer, each of whose turns prefers the next seed node.</summary>
    internal Task<Reached> ReachInTurnAsync(IReadOnlyList<Uri> seeds, int turn, CancellationToken cancellation) => ReachAsync(
        [.. seeds.Skip(turn % seeds.Count), .. seeds.Take(turn % seeds.Count)], isBulk: true, retries: false, cancellation);

    internal string Explain(Exception error, Uri seed) => DialFailure.Explain(error, seed, Dialer);

    /// <summary>The duration of the last connection's set-up, which is a few round trips.</summary>
    internal TimeSpan ConnectTime => TimeSpan.FromTicks(Volatile.Read(ref _lastDialTicks));

    internal TimeSpan ForLink(TimeSpan timeout) => timeout + ConnectTime;

    internal TransferProgress ProgressOf(Uri seed) => _progress.GetOrAdd(seed, _ => new TransferProgress());

    /// <summary>Starts the idle timeout of a transfer, whose progress shows that the seed node is alive.</summary>
    internal TransferClock StartTransfer(Uri seed, TimeSpan idle, CancellationToken cancellation) =>
        new(ForLink(idle), cancellation) { Progress = ProgressOf(seed) };

    /// <summary>Returns a pool that shares no connection with this transport's requests. The caller disposes it.</summary>
    internal SeedPool SeparatePool(Uri seed) => new(new(() => Begin(seed)), bulkConnectionsMax: 1);

    /// <summary>Makes later requests open new connections. Running requests keep theirs, which close when idle.</summary>
    internal void ForgetConnections(Uri seed)
    {
        lock (_pools)
        {
            _pools.Remove(seed);
        }
    }

    public void Dispose()
    {
        _closing.Cancel();
        lock (_pools)
        {
            foreach (SeedPool pool in _pools.Values)
            {
                pool.Dispose();
            }
        }
    }

    private SeedPool PoolOf(Uri seed)
    {
        SslStreamCertificateContext? certificate = Dialer.Credentials.TlsContext;
        lock (_pools)
        {
            if (!ReferenceEquals(certificate, _certificate))
            {
                // After a certificate renewal, the old pools are not disposed. Running transfers still use them, and they close
                // when idle.
                _pools.Clear();
                _certificate = certificate;
            }

            return _pools.GetValueOrDefault(seed) ?? (_pools[seed] = new SeedPool(new(() => Begin(seed)), _bulkConnectionsMax));
        }
    }

    private DialAttempt Begin(Uri seed)
    {
        var trace = new DialTrace(_closing.Token)
        {
            Passed = (stage, found, _) => Notice(stage == DialStage.Ingress ? IngressSeen : null, seed, stage, found),
        };
        return new DialAttempt(trace, DialAsync());

        async Task<SeedStream> DialAsync()
        {
            using (trace)
            {
                SeedStream connection = await Dialer.ConnectAsync(seed, trace);
                Volatile.Write(ref _lastDialTicks, trace.Elapsed.Ticks);
                return connection;
            }
        }
    }

    private void Notice(Action<string>? listener, Uri seed, DialStage stage, string text)
    {
        if (listener is not null && _noticed.GetValueOrDefault((seed, stage)) != text)
        {
            listener(_noticed[(seed, stage)] = text);
        }
    }

    /// <summary>One handler would pool by host and port, which seed nodes behind one ingress can share.</summary>
    private sealed class Router(PeerTransport transport, bool isBulk) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            transport.PoolOf(SeedUri.Of(request.RequestUri!)).SendAsync(request, isBulk, cancellationToken);
    }
}
