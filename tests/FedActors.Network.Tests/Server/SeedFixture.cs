using System.Net;
using System.Net.Security;
using System.Net.WebSockets;
using FedActors.Core.Clients;
using FedActors.Core.Compression;
using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.Protocol;
using FedActors.Core.Rounds;
using FedActors.Core.Stores;
using FedActors.Core.Vectors;
using FedActors.Network.Identity;
using FedActors.Network.Server;
using FedActors.Network.Wire;
using Microsoft.AspNetCore.Routing;
using Shared;

namespace FedActors.Network.Tests.Server;

/// <summary>A real seed node server on loopback, with real certificates and a fake aggregator that records messages.</summary>
internal sealed class SeedFixture : IAsyncDisposable
{
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private SeedFixture(ServerLimits limits, ModelShape shape, TestFederation? federation, ISiteRegistry? sites, ISeedView? view, int stalenessMax, UpdateCompression? compression,
        Func<string, string, SpoolPlace>? place, IPEndPoint? endpoint, bool isMasked, Action<IEndpointRouteBuilder>? routes,
        bool acceptsTunnels)
    {
        Federation = federation ?? new TestFederation();
        if (federation is null)
        {
            Federation.Seed();
            Federation.Node("hospital-a");
            Federation.Node("hospital-b");
            Federation.Operator();
        }

        _ownsFederation = federation is null;
        Shape = shape;
        Limits = limits;
        SpoolPath = Path.Combine(Federation.Path, "spool");
        Spool = place is null ? new UpdateSpool(SpoolPath, "run-1", limits) : new UpdateSpool(SpoolPath, "run-1", limits, place);
        Sessions = new SessionHub(Spool, limits, Metrics, TimeProvider.System) { Tables = view as ITableRegistry };
        Lanes = new LaneRouter(Sessions, TimeProvider.System);
        Lanes.Open();
        Blobs = new Blobs(Path.Combine(Federation.Path, "blobs"));
        Server = new SeedServer(new SeedServerOptions
        {
            Endpoints = [endpoint ?? new IPEndPoint(IPAddress.Loopback, 0)],
            Kit = Federation.Load("seed-1"),
            Lanes = Lanes,
            Sites = sites ?? new Sites(),
            Cluster = Cluster,
            Presence = Presence,
            Blobs = new BlobEndpoint(Blobs, Metrics),
            Admin = view is null ? null : new AdminEndpoint(view),
            Routes = routes,
            AcceptsTunnels = acceptsTunnels,
            Limits = limits,
            Metrics = Metrics,
            Log = Log,
        });
        Terms = new LeaderTerms
        {
            Aggregator = Aggregator,
            Shape = shape,
            Compression = compression ?? UpdateCompression.None,
            IsMasked = isMasked,
            StalenessMax = stalenessMax,
            Welcome = new WelcomeTerms
            {
                Version = ProtocolVersion.Current, Client = default, Incarnation = default, Epoch = new Epoch(3), RunId = "run-1",
                Tensors = [.. shape.Tensors.Select(tensor => new WireTensor(tensor.Name, tensor.Dimensions))],
                Seeds = [], HeartbeatMilliseconds = 1000, UploadBytesMax = limits.UploadBytesMax, ChunkBytesMax = limits.ChunkBytesMax, UpdateDtype = "float32",
                EnclosedBytesMax = limits.EnclosedBytesMax,
            },
        };
    }

    private readonly bool _ownsFederation;

    public TestFederation Federation { get; }

    public ServerLimits Limits { get; }

    public ModelShape Shape { get; }

    public string SpoolPath { get; }

    public NetworkMetrics Metrics { get; } = new();

    public AssignedTasks Board => Sessions.Tasks;

    public UpdateSpool Spool { get; }

    public SessionHub Sessions { get; }

    public Blobs Blobs { get; }

    public LaneRouter Lanes { get; }

    public ClusterEndpoint Cluster { get; } = new();

    public SitePresence Presence { get; } = new(TimeProvider.System);

    public SeedServer Server { get; }

    public ListeningAggregator Aggregator { get; } = new();

    public LeaderTerms Terms { get; }

    public LineLog Log { get; } = new();

    public Uri Address => new($"https://127.0.0.1:{Server.Endpoints[0].Port}");

    public static async Task<SeedFixture> Start(
        ServerLimits? limits = null, ModelShape? shape = null, bool leads = true, TestFederation? federation = null, ISiteRegistry? sites = null, ISeedView? view = null,
        int stalenessMax = 0, UpdateCompression? compression = null, Func<string, string, SpoolPlace>? place = null, IPEndPoint? endpoint = null,
        bool isMasked = false, Action<IEndpointRouteBuilder>? routes = null, bool acceptsTunnels = false)
    {
        var seed = new SeedFixture(limits ?? new ServerLimits(), shape ?? ModelShape.Of(("w", [4, 3]), ("b", [5])), federation,
            sites, view, stalenessMax, compression, place, endpoint, isMasked, routes,
            acceptsTunnels);
        await seed.Server.StartAsync();
        if (leads)
        {
            seed.Sessions.Lead(seed.Terms);
        }

        return seed;
    }

    /// <summary>An HTTP client with the certificate of that kit.</summary>
    public HttpClient Http(string kit = "hospital-a", Version? version = null) => new(new SocketsHttpHandler
    {
        SslOptions = Tls(kit),
        ConnectTimeout = Patience,
        AllowAutoRedirect = false,
    })
    {
        BaseAddress = Address,
        DefaultRequestVersion = version ?? HttpVersion.Version11,
        DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
        Timeout = TimeSpan.FromSeconds(60),
    };

    /// <summary>Returns the TLS client options for a kit.</summary>
    public SslClientAuthenticationOptions Tls(string kit)
    {
        SiteKit loaded = Federation.Load(kit);
        return new SslClientAuthenticationOptions
        {
            TargetHost = "127.0.0.1",
            ClientCertificateContext = loaded.TlsContext,
            RemoteCertificateValidationCallback = (_, certificate, _, _) => loaded.Anchors.ChainFault((System.Security.Cryptography.X509Certificates.X509Certificate2?)certificate, forServer: true) is null,
        };
    }

    /// <summary>Connects a WebSocket without sending the open message.</summary>
    public async Task<TestSocket> Dial(string kit = "hospital-a", string path = WirePaths.Session)
    {
        var socket = new ClientWebSocket();
        if (path.StartsWith(WirePaths.Session, StringComparison.Ordinal))
        {
            socket.Options.AddSubProtocol(ProtocolVersion.SubProtocol);
        }

        socket.Options.KeepAliveInterval = TimeSpan.Zero;
        socket.Options.CollectHttpResponseDetails = true;
        using var patience = new CancellationTokenSource(Patience);
        await socket.ConnectAsync(new Uri($"wss://127.0.0.1:{Server.Endpoints[0].Port}{path}"), new HttpMessageInvoker(new SocketsHttpHandler { SslOptions = Tls(kit) }), patience.Token);
        return new TestSocket(socket);
    }

    /// <summary>Connects a node and completes its handshake.</summary>
    public async Task<TestSocket> Join(string kit = "hospital-a", Guid? boot = null)
    {
        TestSocket socket = await Dial(kit);
        await socket.Open(boot ?? Guid.NewGuid());
        socket.Welcome = Assert.IsType<WireMessage.Welcome>(await socket.Receive()).Terms;
        return socket;
    }

    /// <summary>Asks a client for an update, as the aggregator would.</summary>
    public TaskKey Ask(int client = 0, int round = 1, int attempt = 1, int slot = 0)
    {
        var key = new TaskKey(new RoundNumber(round), attempt, slot);
        Sessions.Send(new ClientId(client), new Incarnation(1), new ClientMessage.TrainTask(key, default, 1, new LocalTraining(), TimeSpan.FromMinutes(1)));
        return key;
    }

    public async ValueTask DisposeAsync()
    {
        await Server.StopAsync();
        await Server.DisposeAsync();
        Metrics.Dispose();
        if (_ownsFederation)
        {
            Federation.Dispose();
        }
    }
}
