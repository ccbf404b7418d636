using FedActors.Core.Clients;
using FedActors.Core.Identity;
using FedActors.Core.Protocol;
using FedActors.Core.Safetensors;
using FedActors.Core.Vectors;
using FedActors.Network.Admin;
using FedActors.Network.Client;
using FedActors.Network.Tests.Wire;
using Shared;

namespace FedActors.Network.Tests.Client;

/// <summary>Tests seed nodes behind an HTTP proxy, over real TLS on loopback.</summary>
public sealed class SeedProxyTests : IAsyncDisposable
{
    private const string Seed = "https://seed.example.org:7443";

    private static readonly ModelShape Shape = ModelShape.Of(("z.weight", [30, 5]), ("a.bias", [7]));

    private readonly LinkBench _bench = new() { Shape = Shape, Resolve = (name, _) => throw new InvalidOperationException($"{name} is the proxy's to look up.") };

    public ValueTask DisposeAsync() => _bench.DisposeAsync();

    [Fact]
    public async Task Messages_models_and_updates_go_through_it_and_it_sees_none_of_them()
    {
        StubSeed seed = await _bench.SeedAsync("seed.example.org");
        await using var proxy = new TunnelProxy(seed.Port) { Credentials = "anna@clinic:s:cret" };
        _bench.Proxy = Through(proxy, "anna%40clinic:s%3Acret@");
        NodeLink link = _bench.Link(Seed);
        await _bench.NextAsync<LinkEvent.Connected>();

        var model = new ModelVector(Shape, [.. Enumerable.Range(0, Shape.Dimension).Select(i => (float)i)]);
        Sha256Digest digest = ModelFile.Digest(model);
        seed.Blobs[digest.ToString()] = SafetensorsWriter.ToArray(model);
        link.Fetch(WireSamples.Key, digest, _bench.Inbox);
        Assert.True((await _bench.Inbox.NextAsync<ClientInput.Fetched>()).Model.Values.SequenceEqual(model.Values));
        float[] update = model.Values.ToArray();
        link.Upload(WireSamples.Key, new LocalUpdate.Ready(update, new UpdateNote(Sha256Digest.Of(update), 1, 1, null, null, null)), _bench.Inbox);
        await _bench.Inbox.NextAsync<ClientInput.Uploaded>();

        Assert.All(proxy.Targets, target => Assert.Equal("seed.example.org:7443", target));
        Assert.True(proxy.Targets.Count >= 2);
        Assert.All((string[])["HTTP/1.1", "z.weight", "node-a"], word => Assert.DoesNotContain(word, proxy.Seen, StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_operator_asks_through_it()
    {
        StubSeed seed = await _bench.SeedAsync("seed.example.org");
        seed.Answers[AdminPaths.Runs] = "[]"u8.ToArray();
        await using var proxy = new TunnelProxy(seed.Port);
        _bench.Federation.Operator();
        using var transport = new PeerTransport(new SiteCredentials(_bench.Federation.Load("olga")), LinkBench.Patience, proxy: Through(proxy));
        Assert.Empty(await new SeedClient(transport, [Seed]).RunsAsync(TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task Squid_lets_the_right_password_through_and_the_wrong_one_appears_in_no_message()
    {
        Assert.SkipWhen(SquidProcess.Program is null, "Squid is not installed.");
        StubSeed seed = await _bench.SeedAsync("127.0.0.1");
        seed.Answers[AdminPaths.Runs] = "[]"u8.ToArray();
        _bench.Federation.Operator();
        using var squid = new SquidProcess();
        async Task AskAsync(string login)
        {
            SeedProxy? proxy = SeedProxy.Of(squid.AddressWith(login), _ => null);
            using var transport =
                new PeerTransport(new SiteCredentials(_bench.Federation.Load("olga")), LinkBench.Patience, proxy: proxy);
            var client = new SeedClient(transport, [$"https://127.0.0.1:{seed.Port}"]);
            Assert.Empty(await client.RunsAsync(TestContext.Current.CancellationToken));
        }

        await AskAsync(SquidProcess.Login);
        string refusal = $"{await Assert.ThrowsAnyAsync<Exception>(() => AskAsync(@"corp\anna:mistyped"))}";

        Assert.Contains("password", refusal, StringComparison.OrdinalIgnoreCase);
        Assert.DoesNotContain("mistyped", refusal, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("anna:secret", "Negotiate")]
    [InlineData("anna:secret", "Negotiate", "NTLM", "Digest realm=\"tests\", nonce=\"1\"")]
    [InlineData(@"CORP\anna:secret")]
    [InlineData("anna@clinic:p@ss/w#rd?")]
    public async Task A_login_works_as_it_is_typed_with_whichever_scheme_the_proxy_accepts(string login, params string[] schemes)
    {
        StubSeed seed = await _bench.SeedAsync("seed.example.org");
        await using var proxy = new TunnelProxy(seed.Port) { Credentials = login, OtherSchemes = schemes };
        string address = proxy.Address.Replace("//", $"//{login}@", StringComparison.Ordinal);
        _bench.Proxy = SeedProxy.Of(SeedProxy.Environment, name => name == "HTTPS_PROXY" ? address : null);

        _bench.Link(Seed);

        await _bench.NextAsync<LinkEvent.Connected>();
        Assert.NotEmpty(proxy.Targets);
    }

    [Theory]
    [InlineData("http://anna:secret@proxy:port")]
    [InlineData("http://anna:secret@proxy/proxy.pac")]
    [InlineData("anna:secret@")]
    public async Task An_invalid_variable_is_reported_instead_of_dialling_directly(string variable)
    {
        _bench.Proxy = SeedProxy.Of(SeedProxy.Environment, name => name == "HTTPS_PROXY" ? variable : null);

        _bench.Link(Seed);

        string reason = (await _bench.NextAsync<LinkEvent.Failed>()).Reason;
        Assert.StartsWith("the proxy in HTTPS_PROXY or ALL_PROXY is not a valid address", reason, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", reason, StringComparison.Ordinal);
        Assert.False(_bench.Proxy!.IsInvalidFor(new Uri("https://localhost:7443")));
    }

    [Theory]
    [InlineData(407, "requires a valid user name and password (407)")]
    [InlineData(401, "requires a valid user name and password (401)")]
    [InlineData(403, "denies access to seed.example.org:7443 (403)")]
    [InlineData(502, "could not connect to seed.example.org:7443")]
    public async Task What_it_refuses_is_said_with_its_address_and_without_the_password(int status, string words)
    {
        StubSeed seed = await _bench.SeedAsync("seed.example.org");
        await using var proxy = new TunnelProxy(seed.Port) { Refusal = status };
        _bench.Proxy = Through(proxy, "anna:secret@");
        _bench.Link(Seed);
        string reason = (await _bench.NextAsync<LinkEvent.Failed>()).Reason;
        Assert.StartsWith($"the proxy {proxy.Address} {words}", reason, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task One_that_is_not_there_is_named_and_not_the_seed()
    {
        var proxy = new TunnelProxy(1);
        _bench.Proxy = Through(proxy);
        string address = proxy.Address;
        await proxy.DisposeAsync();
        _bench.Link(Seed);
        Assert.StartsWith($"the proxy {address} is unreachable", (await _bench.NextAsync<LinkEvent.Failed>()).Reason, StringComparison.Ordinal);
    }

    /// <summary>
    /// Each case has environment variables as NAME=VALUE, the seed node's host and port, and the expected proxy.
    /// </summary>
    [Theory]
    [InlineData("", "seed.example.org:7443", null)]
    [InlineData("HTTPS_PROXY=http://proxy:3128", "seed.example.org:7443", "http://proxy:3128/")]
    [InlineData("https_proxy=proxy:3128", "seed.example.org:7443", "http://proxy:3128/")]
    [InlineData("ALL_PROXY=http://anna:secret@all:80", "10.0.0.5:7443", "http://all/")]
    [InlineData("https_proxy=http://small;HTTPS_PROXY=http://large;all_proxy=http://all", "seed.example.org:7443", "http://small:1080/")]
    [InlineData("ALL_PROXY=socks5h://proxy", "seed.example.org:7443", "socks5://proxy:1080/")]
    [InlineData("HTTP_PROXY=http://proxy", "seed.example.org:7443", null)]
    [InlineData("HTTPS_PROXY=http://proxy", "localhost:7443", null)]
    [InlineData("HTTPS_PROXY=http://proxy", "127.0.0.1:7443", null)]
    [InlineData("HTTPS_PROXY=http://proxy", "[::1]:7443", null)]
    [InlineData("HTTPS_PROXY=http://proxy;NO_PROXY=*", "seed.example.org:7443", null)]
    [InlineData("HTTPS_PROXY=http://proxy;NO_PROXY=other,example.org", "seed.EXAMPLE.org:7443", null)]
    [InlineData("HTTPS_PROXY=http://proxy;no_proxy=.example.org", "seed.example.org:7443", null)]
    [InlineData("HTTPS_PROXY=http://proxy;no_proxy=*.example.org", "seed.example.org:7443", null)]
    [InlineData("HTTPS_PROXY=http://proxy;no_proxy=seed.example.org:7443", "seed.example.org:7443", null)]
    [InlineData("HTTPS_PROXY=http://proxy;no_proxy=seed.example.org:443", "seed.example.org:7443", "http://proxy:1080/")]
    [InlineData("HTTPS_PROXY=http://proxy;no_proxy=ample.org", "seed.example.org:7443", "http://proxy:1080/")]
    [InlineData("HTTPS_PROXY=http://proxy;no_proxy=10.0.0.0/8, 192.168.1.1", "10.1.2.3:7443", null)]
    [InlineData("HTTPS_PROXY=http://proxy;no_proxy=10.0.0.0/8, 192.168.1.1", "192.168.1.1:7443", null)]
    [InlineData("HTTPS_PROXY=http://proxy;no_proxy=10.0.0.0/8, 192.168.1.1", "192.168.1.2:7443", "http://proxy:1080/")]
    [InlineData("HTTPS_PROXY=http://proxy;no_proxy=2001:db8::/32", "[2001:db8::5]:7443", null)]
    [InlineData("HTTPS_PROXY=http://proxy;no_proxy=2001:db8::5", "[2001:db8::5]:7443", null)]
    public void The_environment_is_read_as_other_programs_read_it(string variables, string seed, string? proxy)
    {
        Dictionary<string, string> values = variables.Split(';', StringSplitOptions.RemoveEmptyEntries).Select(each => each.Split('=', 2)).ToDictionary(each => each[0], each => each[1]);
        Assert.Equal(proxy, SeedProxy.Of(SeedProxy.Environment, values.GetValueOrDefault)?.GetProxy(new Uri($"https://{seed}"))?.ToString());
    }

    [Fact]
    public void A_setting_wins_over_the_environment()
    {
        static string? Everywhere(string name) => name is "HTTPS_PROXY" ? "http://other" : name is "NO_PROXY" ? "*" : null;
        Assert.Null(SeedProxy.Of(SeedProxy.None, Everywhere));
        SeedProxy proxy = SeedProxy.Of("http://anna:secret@proxy:3128", Everywhere)!;
        Assert.Equal(new Uri("http://proxy:3128"), proxy.GetProxy(new Uri("https://localhost:7443")));
        Assert.Equal("secret", proxy.Credentials!.GetCredential(new Uri("http://proxy:3128"), "Basic")!.Password);
    }

    private static SeedProxy Through(TunnelProxy proxy, string user = "") =>
        SeedProxy.Of(proxy.Address.Replace("//", $"//{user}", StringComparison.Ordinal), _ => null)!;
}
