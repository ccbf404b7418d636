using System.Collections.Concurrent;
using System.Net;
using FedActors.Core.Stores;
using FedActors.Network.Client;
using FedActors.Network.Identity;
using FedActors.Network.Joining;
using FedActors.Network.Server;
using FedActors.Network.Tests.Identity;
using FedActors.Network.Tests.Server;
using Microsoft.AspNetCore.Builder;
using Shared;

namespace FedActors.Network.Tests.Joining;

/// <summary>An authority and two real TLS servers that share documents, all on a clock that the test sets.</summary>
internal sealed class Consortium : IAsyncDisposable
{
    private readonly Dictionary<int, (SeedServer Server, TrustRelay Relay)> _running = [];
    private readonly int[] _ports = FreePorts.Take(2);
    private readonly NetworkMetrics _metrics = new();

    private Consortium() => Federation = new TestFederation(time: Clock);

    public static CancellationToken Token => TestContext.Current.CancellationToken;

    public SetClock Clock { get; } = new();

    public TestFederation Federation { get; }

    public ConcurrentDictionary<(string Kind, string Name), string> Documents { get; } = new();

    public ConcurrentQueue<string> Warnings { get; } = new();

    public LineLog Log { get; } = new();

    public RelayClient Anonymous => new([.. _ports.Select(port => $"https://127.0.0.1:{port}")], null, Clock);

    public Registrar Registrar => new(Federation.Authority, Anonymous with { Kit = Open("olga") }, Warnings.Enqueue);

    /// <summary>The watch of each seed node, by the order of its address.</summary>
    public Dictionary<int, ExpiryWatch> Expiries { get; } = [];

    public static async Task<Consortium> Start(params string[] sites)
    {
        Consortium consortium = await StartUnpublished(signsAhead: false, sites);
        await consortium.Publish();
        return consortium;
    }

    /// <param name="signsAhead">False gives the kits of earlier releases, which carry no renewals.</param>
    public static async Task<Consortium> StartUnpublished(bool signsAhead, params string[] sites)
    {
        var consortium = new Consortium();
        void Issue(PeerRole role, string name, params string[] hosts) =>
            consortium.Federation.Issue(new IssueOrder { Role = role, Name = name, Hosts = hosts, SignsAhead = signsAhead });
        Issue(PeerRole.Operator, "olga");
        Array.ForEach(sites, site => Issue(PeerRole.Node, site));
        for (int seed = 0; seed < 2; seed++)
        {
            Issue(PeerRole.Seed, $"seed-{seed}", "127.0.0.1");
            await consortium.Run(seed, isOn: true);
        }

        return consortium;
    }

    /// <summary>Advances the clock, and lets the running seed nodes make their periodic check.</summary>
    public void Pass(double days)
    {
        Clock.Now += TimeSpan.FromDays(days);
        foreach ((_, TrustRelay relay) in _running.Values)
        {
            relay.Refresh();
        }
    }

    public Task Publish() => Registrar.PublishAsync(null, Token);

    public string KitOf(string name) => Path.Combine(Federation.Path, "kits", name);

    public KitUpdater UpdaterOf(string name) => new(SiteKit.Load(KitOf(name), Clock), Clock, Report);

    /// <summary>Opens a kit as a node or a command does at its start.</summary>
    public SiteKit Open(string name)
    {
        SiteKit kit = SiteKit.Load(KitOf(name), Clock);
        KitRenewal.Start(kit, Anonymous, Report, Token).Dispose();
        return kit;
    }

    /// <summary>Starts or stops a seed node, and lets a running one make its periodic check.</summary>
    public async Task Run(int seed, bool isOn)
    {
        if (isOn)
        {
            _running[seed] = _running.TryGetValue(seed, out var running) ? running : await Serve(seed);
            _running[seed].Relay.Refresh();
        }
        else if (_running.Remove(seed, out var stopped))
        {
            await stopped.Server.StopAsync();
            await stopped.Server.DisposeAsync();
        }
    }

    /// <summary>Returns the status of a request that needs valid certificates on both sides.</summary>
    public async Task<int> Call(SiteKit kit, int seed = 0, string path = "/members")
    {
        using var transport = new PeerTransport(new SiteCredentials(kit), SeedFixture.Patience, time: Clock);
        return (await new SeedClient(transport, [Anonymous.Seeds[seed]]).PassOnAsync(HttpMethod.Get, path, null)).Status;
    }

    public async ValueTask DisposeAsync()
    {
        await Run(0, isOn: false);
        await Run(1, isOn: false);
        _metrics.Dispose();
        Federation.Dispose();
    }

    private void Report(string text, bool isWarning)
    {
        if (isWarning)
        {
            Warnings.Enqueue(text);
        }
    }

    private async Task<(SeedServer, TrustRelay)> Serve(int seed)
    {
        KitUpdater own = UpdaterOf($"seed-{seed}");
        var relay = new TrustRelay(own, Clock, (kind, name) => Documents.GetValueOrDefault((kind, name)),
            (kind, name, old, body) =>
                old is null ? Documents.TryAdd((kind, name), body) : Documents.TryUpdate((kind, name), body, old));
        var limits = new ServerLimits();
        var spool = new UpdateSpool(Path.Combine(own.Kit.Directory, "spool"), "run", limits);
        var server = new SeedServer(new SeedServerOptions
        {
            Endpoints = [new IPEndPoint(IPAddress.Loopback, _ports[seed])], Kit = own.Kit, Sites = new Sites(),
            Lanes = new LaneRouter(new SessionHub(spool, limits, _metrics, Clock), Clock),
            Blobs = new BlobEndpoint(new Blobs(Path.Combine(own.Kit.Directory, "blobs")), _metrics),
            Routes = app => Array.ForEach(["/members", "/metrics"],
                path => app.MapGet(path, _ => Task.CompletedTask).RequireAuthorization(Access.Everyone)),
            Expiries = Expiries[seed] = new ExpiryWatch(own.Kit),
            Relay = new RelayEndpoint(relay, Clock), Metrics = _metrics, Log = Log, Time = Clock, AcceptsTunnels = true,
        });
        await server.StartAsync();
        return (server, relay);
    }
}
