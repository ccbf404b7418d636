using System.Net;
using System.Security.Cryptography.X509Certificates;

namespace FedActors.Seed.Hosting;

/// <summary>A seed node's web server, which routes each node to the run queue or to a concurrent run.</summary>
internal sealed class SeedNetwork : IAsyncDisposable
{
    private readonly SeedServer _server;
    private readonly NetworkMetrics _metrics;
    private readonly SeedOptions _options;
    private readonly SiteKit _kit;

    public SeedNetwork(
        SeedOptions options, StoreConnection store, SiteKit kit, SeedView view, SeedRenewal renewal,
        OpenAnnouncer openAnnouncer, IEnumerable<ISeedEndpoint> endpoints, ILogger log, TimeProvider time)
    {
        (_options, _kit) = (options, kit);
        _metrics = options.IsRehearsal ? new NetworkMetrics("FedActors.Rehearsal") : new NetworkMetrics();
        Lanes = new LaneFactory(options, _metrics, openAnnouncer, log);
        Router = new LaneRouter(Lanes.Default.Sessions, time) { HasEnded = run => view.Catalog.RecordOf(run)?.End is not null };
        view.State.Idle.Sessions = Lanes.Default.Sessions;
        _server = new SeedServer(new SeedServerOptions
        {
            Endpoints = [IPEndPoint.Parse(options.Listen)],
            Kit = kit,
            AcceptsTunnels = options.Seeds.Append(options.Advertise).Any(address => SeedUri.Parse(address)?.IsIngress() == true),
            Relay = renewal.Endpoint,
            Expiries = view.Expiries,
            Lanes = Router,
            Presence = view.Sites.Presence,
            Sites = store,
            Cluster = Cluster,
            Blobs = new BlobEndpoint(store, _metrics)
            {
                IsWithheld = view.Blobs.HoldsRawTotals, IsWithheldFromNodes = view.Blobs.IsWithheldFrom,
                IsDeleted = view.Blobs.IsDeleted, IsVisible = view.Blobs.IsVisibleTo,
            },
            Admin = new AdminEndpoint(view)
            {
                Uploads = Path.Combine(options.State, "cache"), CodeBytesMax = CodeArchive.BytesMax,
            },
            Routes = app =>
            {
                new PageEndpoint(new Page.PageSource(view, kit, time)).Map(app);
                foreach (ISeedEndpoint endpoint in endpoints)
                {
                    endpoint.Map(app);
                }

                new FailureEndpoint(view).Map(app);
                new MachineEndpoint(view.Machines).Map(app);
                new ModelFileEndpoint(view).Map(app);
            },
            Limits = options.Limits,
            Metrics = _metrics,
            Log = new NetworkLog(log),
            Time = time,
        });
        view.ProjectsChanged = Router.AnnounceProjects;
        view.Watchers = () => _server.Watchers;
        _metrics.Watch(view.Status);
    }

    public LaneFactory Lanes { get; }

    public IEnumerable<Microsoft.AspNetCore.Routing.RouteEndpoint> Routes => _server.Routes;

    public LaneRouter Router { get; }

    public ClusterEndpoint Cluster { get; } = new() { IsStarting = true };

    /// <summary>The address at which nodes and other seed nodes reach this seed node.</summary>
    public string Address { get; private set; } = "";

    public string Listening { get; private set; } = "";

    /// <summary>Starts listening. Until a leader is known, nodes are asked to retry.</summary>
    public async Task StartAsync()
    {
        await _server.StartAsync();
        IPEndPoint endpoint = _server.Endpoints[0];
        Listening = $"{endpoint}";
        Address = SeedAddress.Of(_options, _kit.Certificate, endpoint);
    }

    /// <summary>
    /// Notifies the standby seed nodes that this seed node is stopping. Returns whether any standby was connected.
    /// </summary>
    public bool PartFromSeeds() => _server.PartFromSeeds();

    /// <summary>
    /// Notifies all peers that this seed node is stopping, names the successor if known, and closes the server.
    /// </summary>
    public Task StopAsync(string? successor = null) => _server.StopAsync(successor);

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _metrics.Dispose();
    }
}

internal static class SeedAddress
{
    /// <summary>
    /// Returns the configured address or, if there is none, the certificate's first host name combined with the listening port.
    /// </summary>
    /// <exception cref="MalformedInputException">The certificate is not valid for the host, so no node could connect.</exception>
    public static string Of(SeedOptions options, X509Certificate2 certificate, IPEndPoint listening)
    {
        string[] hosts = SeedNames.HostsOf(certificate);
        if (options.Advertise is not { } address)
        {
            return hosts.Length > 0
                ? $"https://{(hosts[0].Contains(':', StringComparison.Ordinal) ? $"[{hosts[0]}]" : hosts[0])}:{listening.Port}"
                : throw new MalformedInputException("seed-node.advertise",
                    "this setting is missing, and the certificate names no host. Issue the seed node's kit with the host names "
                    + "that nodes connect to (fedactors provision issue --host NAME).");
        }

        string host = new Uri(address).IdnHost;
        return hosts.Contains(host, StringComparer.OrdinalIgnoreCase)
            ? address
            : throw new MalformedInputException("seed-node.advertise",
                $"the address is {address}, but the certificate is for {string.Join(", ", hosts)}: nodes would refuse to "
                + $"connect. Use one of these host names, or issue the kit with --host {host}.");
    }
}
