using System.Net;
using System.Net.Security;
using System.Net.WebSockets;
using System.Threading.Channels;
using FedActors.Core;
using FedActors.Core.Identity;
using FedActors.Core.Stores;
using FedActors.Network.Client;
using FedActors.Network.Server;
using FedActors.Network.Tests.Client;
using FedActors.Network.Tests.Joining;
using FedActors.Network.Tests.Server;
using FedActors.Network.Wire;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http.Features;
using Shared;

namespace FedActors.Network.Tests.Dialling;

public sealed class IngressTests : IAsyncDisposable
{
    private readonly LinkBench _bench = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _bench.DisposeAsync();

    [Theory]
    [InlineData("wss://Fed.example.org:443/", "wss://fed.example.org")]
    [InlineData("wss://[::1]:8443/a/seed-1/", "wss://[::1]:8443/a/seed-1/")]
    [InlineData("https://seed:7443/", "https://seed:7443")]
    [InlineData("https://seed/path", null)]
    [InlineData("ws://seed", null)]
    [InlineData("wss://anna@seed", null)]
    [InlineData("wss://seed/a,b", null)]
    [InlineData("wss://seed/?a", null)]
    public void An_address_has_one_form(string written, string? canonical) =>
        Assert.Equal(canonical, SeedUri.Parse(written) is { } seed ? SeedUri.Of(seed.At("/v1/runs?a=b")).Text() : null);

    [Fact]
    public async Task A_load_balancer_without_a_certificate_learns_only_that_the_seed_node_is_alive()
    {
        await using SeedFixture seed = await SeedFixture.Start(new(), acceptsTunnels: true);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        string address = $"http://127.0.0.1:{seed.Address.Port}";

        Assert.Equal("", await http.GetStringAsync($"{address}/livez", Token));
        Assert.False((await http.GetAsync($"{address}/healthz", Token)).IsSuccessStatusCode);
    }

    [Theory]
    [InlineData("nginx")]
    [InlineData("haproxy")]
    public async Task Sessions_and_bodies_pass_a_proxy_and_the_manuals_ingress_unchanged(string program)
    {
        await using SeedFixture seed =
            await SeedFixture.Start(new() { BodyBytesMax = 1 << 22 }, acceptsTunnels: true, routes: app =>
            app.MapPut("/echo", async context =>
            {
                using var body = new MemoryStream();
                await context.Request.Body.CopyToAsync(body, context.RequestAborted);
                await context.Response.Body.WriteAsync(body.ToArray(), context.RequestAborted);
            }).RequireAuthorization(Access.Nodes));
        using IngressProcess ingress = Ingresses.Start(program, seed.Address.Port);
        await using var proxy = new TunnelProxy(ingress.Port);
        _bench.Proxy = SeedProxy.Of(proxy.Address, _ => null);
        var credentials = new SiteCredentials(seed.Federation.Load("hospital-a"));
        _bench.LinkOf(credentials, ingress.Address);
        await _bench.NextAsync<LinkEvent.Connected>();

        List<string> issuers = [];
        using var transport = new PeerTransport(credentials, LinkBench.Patience) { IngressSeen = issuers.Add };
        var random = new Random(61);
        for (int bits = 22; bits > 0; bits--)
        {
            var body = new byte[random.Next(1 << bits)];
            random.NextBytes(body);
            SeedAnswer answer =
                await new SeedClient(transport, [ingress.Address]).PassOnAsync(HttpMethod.Put, "/echo", body, Token);
            Assert.True(body.AsSpan().SequenceEqual(answer.Body));
        }

        Assert.Contains("Example Web CA", Assert.Single(issuers));
        Assert.NotEmpty(proxy.Targets);
    }

    [Fact]
    public async Task A_node_follows_a_redirect_to_another_path_and_a_standby_notices_the_leaders_end()
    {
        await using SeedFixture standby = await SeedFixture.Start(leads: false, acceptsTunnels: true);
        await using SeedFixture leader = await SeedFixture.Start(federation: standby.Federation, acceptsTunnels: true);
        using IngressProcess ingress = Ingresses.Start("haproxy", standby.Address.Port, change: text =>
            $"{text}    use-server two if {{ path /two }}\n    server two {leader.Address.Authority} weight 0\n");
        var two = new Uri($"{ingress.Address}/two");
        standby.Lanes.StepDown(new Refusal(Reasons.NotLeader, "two leads", Retryable: true, two.Text()));
        _bench.LinkOf(new SiteCredentials(standby.Federation.Load("hospital-a")), $"{ingress.Address}/one");
        Assert.Equal(two, (await _bench.NextAsync<LinkEvent.Connected>()).Seed);

        var gone = Channel.CreateUnbounded<Epoch>();
        using var transport = new PeerTransport(new SiteCredentials(standby.Federation.Load("seed-1")));
        await using var watch = new LeaderWatch(transport, epoch => gone.Writer.TryWrite(epoch));
        watch.Follow(two, new Epoch(7));
        await TlsTests.Eventually(() => Task.FromResult(leader.Server.Watchers), names => names is ["seed-1"]);
        await leader.Server.StopAsync(cancellation: Token);
        Assert.Equal(new Epoch(7), await LinkBench.ReadAsync(gone));
    }

    [Fact]
    public async Task Plain_HTTP_reaches_no_route_and_no_tunnel_opens_unless_the_operator_chose_it()
    {
        await using SeedFixture with = await SeedFixture.Start(acceptsTunnels: true), without = await SeedFixture.Start();
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using HttpResponseMessage answer = await http.GetAsync($"http://{with.Address.Authority}/v1/trust", Token);
        Assert.Equal(HttpStatusCode.BadRequest, answer.StatusCode);
        await Assert.ThrowsAsync<WebSocketException>(() => OpenAsync(without.Address));
    }

    [Theory]
    [InlineData("GET /v1/trust HTTP/1.1\r\nHost: localhost\r\n\r\n", WebSocketMessageType.Binary)]
    [InlineData("\u0016 is not a handshake", WebSocketMessageType.Binary)]
    [InlineData("\u0016", WebSocketMessageType.Text)]
    [InlineData("\u0016", WebSocketMessageType.Binary)]
    public async Task A_tunnel_ends_without_an_answer_unless_a_handshake_completes_in_time(string sent, WebSocketMessageType type)
    {
        await using SeedFixture seed =
            await SeedFixture.Start(new ServerLimits { HandshakeTimeout = TimeSpan.FromSeconds(3) }, acceptsTunnels: true);
        using WebSocket socket = await OpenAsync(seed.Address);
        await socket.SendAsync(System.Text.Encoding.ASCII.GetBytes(sent), type, endOfMessage: true, Token);
        Assert.Equal(
            0, await new TunnelStream(socket).ReadAsync(new byte[1], Token).AsTask().WaitAsync(LinkBench.Patience, Token));
    }

    [Fact]
    public async Task Neither_the_outer_certificate_nor_a_header_identifies_the_caller_and_tunnels_do_not_nest()
    {
        await using Consortium all = await Consortium.Start();
        var seed = new Uri(all.Anonymous.Seeds[0]);
        var kit = all.Open("olga");
        using var transport = new PeerTransport(new SiteCredentials(kit), LinkBench.Patience);
        async Task<SingleConnection> InsideAsync()
        {
            using var trace = new DialTrace(Token);
            using var outer = new SingleConnection(await transport.Dialer.ConnectAsync(seed, trace));
            var inner = new SslStream(new TunnelStream(await outer.UpgradeAsync(seed, WirePaths.TunnelProtocol, Token)));
            await inner.AuthenticateAsClientAsync(
                new() { RemoteCertificateValidationCallback = (_, shown, _, _) => shown is not null }, Token);
            return new SingleConnection(inner);
        }

        using var http = new HttpClient(await InsideAsync());
        http.DefaultRequestHeaders.Add("X-Client-Cert", Convert.ToBase64String(kit.Certificate.RawData));
        using SingleConnection nesting = await InsideAsync();
        foreach (Task request in (Task[])[http.GetAsync(seed.At("/members"), Token),
            nesting.UpgradeAsync(seed, WirePaths.TunnelProtocol, Token)])
        {
            Assert.Equal(CertificateAccess.NoCertificate, (await Assert.ThrowsAsync<ProblemException>(() => request)).Problem);
        }
    }

    [Fact]
    public async Task New_tunnels_are_limited_in_rate_without_hindering_direct_connections()
    {
        await using Consortium all = await Consortium.Start();
        var seed = new Uri(all.Anonymous.Seeds[0]);
        for (int opened = 0; opened < TunnelEndpoint.Burst; opened++)
        {
            (await OpenAsync(seed)).Dispose();
        }

        Assert.Contains("429", (await Assert.ThrowsAsync<WebSocketException>(() => OpenAsync(seed))).Message);
        Assert.Equal(200, await all.Call(all.Open("olga")));
        all.Clock.NextLook();
        (await OpenAsync(seed)).Dispose();
    }

    [Fact]
    public async Task No_more_than_the_allowance_is_read_before_authentication()
    {
        var allowance = new TunnelAllowance(new LongUpgrade());
        await using Stream stream = await allowance.UpgradeAsync();
        var buffer = new byte[1 << 20];
        Assert.Equal(TunnelAllowance.BytesMax, await stream.ReadAsync(buffer, Token));
        ValueTask<int> rest = stream.ReadAsync(buffer, Token);
        Assert.False(rest.IsCompleted);
        allowance.Lift();
        Assert.Equal(buffer.Length - TunnelAllowance.BytesMax, await rest);
    }

    private static async Task<WebSocket> OpenAsync(Uri seed)
    {
        var socket = new ClientWebSocket { Options = { Proxy = null } };
        socket.Options.AddSubProtocol(WirePaths.TunnelProtocol);
        await socket.ConnectAsync(new Uri($"ws://{seed.Authority}"), Token);
        return socket;
    }

    private sealed class LongUpgrade : IHttpUpgradeFeature
    {
        public bool IsUpgradableRequest => true;

        public Task<Stream> UpgradeAsync() => Task.FromResult<Stream>(new MemoryStream(new byte[1 << 20]));
    }
}
