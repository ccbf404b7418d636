using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Http;

namespace FedActors.Network.Server;

/// <summary>Tracks which sites' nodes are connected to this seed node, whatever runs they take part in. Thread-safe.</summary>
internal sealed class SitePresence(TimeProvider time)
{
    // A node always has a session or a long poll open, except for short pauses between them.
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(3);

    // A node that has no session asks for runs more often than this.
    private static readonly TimeSpan AskIntervalMax = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<string, Site> _sites = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, SeenNode> _outdated = new(StringComparer.Ordinal);

    /// <summary>Called when a site connects that was not connected.</summary>
    public Action? Connected { get; set; }

    /// <summary>The sites that have tried to connect, with the serial number of the certificate that each used.</summary>
    public IEnumerable<(string Name, string Serial, bool IsConnected)> All =>
        _sites.Select(site => (site.Key, site.Value.Serial, IsConnected(site.Value)));

    /// <summary>The nodes that this seed node has admitted, whether or not they have taken part in a run.</summary>
    public IEnumerable<SeenNode> Nodes => _sites.Values.Where(site => site.First is not null).Select(site => site.First! with
    {
        IsConnected = IsConnected(site), AsksForRuns = AsksForRuns(site), Departure = FindDeparture(site),
        SinceLastRequest = time.GetElapsedTime(Volatile.Read(ref site.BeganAt)),
        Absence = Volatile.Read(ref site.Requests) > 0 ? TimeSpan.Zero : time.GetElapsedTime(Volatile.Read(ref site.LeftAt)),
    });

    /// <summary>The nodes that last asked with an earlier protocol version. They do not count as connected.</summary>
    public IEnumerable<SeenNode> Outdated => _outdated.Values;

    public void NoteRelease(Peer node, bool isOutdated)
    {
        string name = node.Identity.Name;
        if (!isOutdated)
        {
            _outdated.TryRemove(name, out _);
            return;
        }

        _outdated.TryAdd(name, new SeenNode(new SiteName(name, node.Client), time.GetUtcNow()));
    }

    /// <summary>Returns the certificate whose serial number <see cref="All"/> lists, in base64.</summary>
    public string? FindCertificate(string site) => _sites.GetValueOrDefault(site)?.Certificate;

    public DateTimeOffset? FirstSeen(string site) => _sites.GetValueOrDefault(site)?.First?.FirstSeen;

    /// <summary>The middleware that observes requests. People's requests with a node's kit do not count.</summary>
    public Task Observe(HttpContext context, RequestDelegate next)
    {
        if (context.Features.Get<CertificateVerdict>() is { Reason: Reasons.CertificateRevoked, Identity: { Role: PeerRole.Node } revoked })
        {
            _sites.GetOrAdd(revoked.Name, _ => Site.Create(context.Connection.ClientCertificate!));
        }

        return context.Request.Path.Value is WirePaths.Session or WirePaths.Cluster or WirePaths.ConcurrentRuns or AdminPaths.Brief
            && context.Features.Get<Peer>() is { Identity.Role: PeerRole.Node } peer
            && !_outdated.ContainsKey(peer.Identity.Name)
            ? During(peer, context, next)
            : next(context);
    }

    private async Task During(Peer peer, HttpContext context, RequestDelegate next)
    {
        string serial = peer.Certificate.SerialNumber;
        Site site = _sites.GetOrAdd(peer.Identity.Name, _ => Site.Create(peer.Certificate));
        bool isNew = !IsConnected(site);
        int asks = context.Request.Path.Value == WirePaths.Cluster ? 0 : 1;
        site.Certificate = site.Serial == serial ? site.Certificate : Convert.ToBase64String(peer.Certificate.RawData);
        site.Serial = serial;
        Volatile.Write(ref site.BeganAt, time.GetTimestamp());
        if (isNew)
        {
            Volatile.Write(ref site.AskedAt, time.GetTimestamp());
        }

        Interlocked.Add(ref site.Asking, asks);
        Interlocked.Increment(ref site.Requests);
        site.First ??= new SeenNode(new SiteName(peer.Identity.Name, peer.Client), time.GetUtcNow());
        try
        {
            (isNew ? Connected : null)?.Invoke();
            await next(context);
        }
        finally
        {
            if (asks > 0)
            {
                Volatile.Write(ref site.AskedAt, time.GetTimestamp());
                Interlocked.Decrement(ref site.Asking);
            }

            if (context.Features.Get<ClusterEndpoint.CleanClose>() is not null)
            {
                Volatile.Write(ref site.ClosedAt, time.GetTimestamp());
            }
            else if (context.RequestAborted.IsCancellationRequested)
            {
                Volatile.Write(ref site.AbortedAt, time.GetTimestamp());
            }

            // A session states its version only after it has begun. If that was refused, no pause is to be bridged.
            bool isOutdated = _outdated.ContainsKey(peer.Identity.Name);
            Volatile.Write(ref site.LeftAt, isOutdated ? 0 : time.GetTimestamp());
            Interlocked.Decrement(ref site.Requests);
        }
    }

    /// <summary>Only a cluster member closes a connection when it stops. Other nodes merely abort their requests.</summary>
    private Departure? FindDeparture(Site site)
    {
        bool IsAmongLast(long end) => end != 0 && time.GetElapsedTime(end, Volatile.Read(ref site.LeftAt)) < PauseMax;
        if (!IsConnected(site) && IsAmongLast(Volatile.Read(ref site.ClosedAt)))
        {
            return Departure.Goodbye;
        }

        if (!IsConnected(site) && IsAmongLast(Volatile.Read(ref site.AbortedAt)))
        {
            return Departure.Disconnected;
        }

        return AsksForRuns(site) ? null : Departure.Silent;
    }

    private bool AsksForRuns(Site site) =>
        Volatile.Read(ref site.Asking) > 0 || time.GetElapsedTime(Volatile.Read(ref site.AskedAt)) < AskIntervalMax;

    private bool IsConnected(Site site) =>
        Volatile.Read(ref site.Requests) > 0
            || (Volatile.Read(ref site.LeftAt) is not 0 and var left && time.GetElapsedTime(left) < PauseMax);

    private sealed class Site
    {
        public required string Serial, Certificate;
        public SeenNode? First;
        public int Requests, Asking;
        public long LeftAt, AskedAt, BeganAt, ClosedAt, AbortedAt;

        public static Site Create(X509Certificate2 certificate) =>
            new() { Serial = certificate.SerialNumber, Certificate = Convert.ToBase64String(certificate.RawData) };
    }
}

internal sealed record SeenNode(SiteName Site, DateTimeOffset FirstSeen)
{
    public bool IsConnected { get; init; }

    /// <summary>Whether the node would learn of a new run. A connection for cluster messages does not show that.</summary>
    public bool AsksForRuns { get; init; }

    public bool IsPresent => IsConnected && AsksForRuns;

    /// <summary>How the node has departed; null while it is present.</summary>
    public Departure? Departure { get; init; }

    /// <summary>The time since the node last began a request.</summary>
    public TimeSpan SinceLastRequest { get; init; }

    /// <summary>The time since the node last had a request open.</summary>
    public TimeSpan Absence { get; init; }
}
