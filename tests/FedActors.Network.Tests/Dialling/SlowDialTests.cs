using System.Net;
using FedActors.Network.Admin;
using FedActors.Network.Client;
using FedActors.Network.Tests.Client;
using FedActors.Network.Wire;
using Shared;

namespace FedActors.Network.Tests.Dialling;

public sealed class SlowDialTests : IAsyncDisposable
{
    private readonly LinkBench _bench = new() { HasUsualTimeouts = true };
    private readonly TaskCompletionSource<IPAddress[]> _lookUp = new();

    public ValueTask DisposeAsync() => _bench.DisposeAsync();

    [Fact]
    public async Task A_slow_proxy_is_reported_and_then_used()
    {
        StubSeed seed = await _bench.SeedAsync();
        await using var proxy = new TunnelProxy(seed.Port) { Delay = TimeSpan.FromSeconds(5) };
        _bench.Proxy = SeedProxy.Of(proxy.Address, _ => null);
        _bench.Link(seed.Address);
        Assert.Contains("the proxy", (await _bench.NextAsync<LinkEvent.Failed>()).Reason);
        await _bench.NextAsync<LinkEvent.Connected>();
        Assert.Single(proxy.Targets);
    }

    [Fact]
    public async Task A_quick_standby_does_not_keep_a_node_from_a_leader_whose_name_is_slow()
    {
        StubSeed leader = await _bench.SeedAsync(), standby = await _bench.SeedAsync();
        string slow = $"https://localhost:{leader.Port}";
        standby.Greet = _ => new WireMessage.Refused(new Refusal(Reasons.NotLeader, "another leads", true, slow));
        int lookUps = 0;
        _bench.Resolve = (_, _) => ++lookUps == 1 ? _lookUp.Task : new TaskCompletionSource<IPAddress[]>().Task;
        _bench.Link(slow, $"https://127.0.0.1:{standby.Port}");
        await _bench.NextAsync<LinkEvent.Refused>();
        await _bench.NextAsync<LinkEvent.Refused>();
        _lookUp.SetResult([IPAddress.Loopback]);
        await _bench.NextAsync<LinkEvent.Connected>();

        // No later look-up ends, so the node reconnects with the last known address.
        (await LinkBench.ReadAsync(leader.Sessions)).Abort();
        Assert.Equal(new Uri(slow), (await _bench.NextAsync<LinkEvent.Connected>()).Seed);
    }

    [Fact]
    public async Task A_command_passes_a_silent_seed_node_and_sends_each_request_once_over_one_connection()
    {
        StubSeed seed = await _bench.SeedAsync();
        seed.Answers[AdminPaths.Runs] = "[]"u8.ToArray();
        await using var line = new FaultyProxy(seed.Port);
        using var transport =
            new PeerTransport(new SiteCredentials(_bench.Federation.Load("node-a")), resolve: (_, _) => _lookUp.Task);
        var client = new SeedClient(transport, ["https://silent.test", $"https://127.0.0.1:{line.Port}"]);
        await client.RunsAsync(TestContext.Current.CancellationToken);
        await client.RunsAsync(TestContext.Current.CancellationToken);
        Assert.Equal((2, 1), (seed.Requests.Count, line.Accepted));
    }

    [Fact]
    public async Task A_node_outlasts_an_earlier_release_that_does_not_get_its_certificate()
    {
        StubSeed seed = await _bench.SeedAsync();
        seed.Problems.Enqueue(new Problem(403, Reasons.WrongRole, "The connection presented no certificate.", Retryable: false));
        _bench.Link(seed.Address);
        Assert.Contains(
            "ingress ends TLS", new LinkWords(TimeProvider.System).Of(await _bench.NextAsync<LinkEvent.Refused>())!.Text);
    }

    [Fact]
    public async Task A_revoked_node_gives_up_although_it_cannot_reach_the_seed_nodes_own_address()
    {
        StubSeed seed = await _bench.SeedAsync();
        seed.Greet = _ => new WireMessage.Welcome(StubSeed.Terms($"https://127.0.0.1:{FreePorts.Take()}"));
        _bench.Link(seed.Address);
        await _bench.NextAsync<LinkEvent.Connected>();
        seed.Greet = _ => new WireMessage.Refused(new Refusal(Reasons.CertificateRevoked, "withdrawn", false));
        (await LinkBench.ReadAsync(seed.Sessions)).Abort();
        await _bench.NextAsync<LinkEvent.GaveUp>().WaitAsync(LinkBench.Patience, TestContext.Current.CancellationToken);
    }
}
