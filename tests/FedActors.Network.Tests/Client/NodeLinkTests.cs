using System.Net;
using System.Net.Sockets;
using System.Net.WebSockets;
using FedActors.Core.Clients;
using FedActors.Core.Identity;
using FedActors.Core.Protocol;
using FedActors.Core.Vectors;
using FedActors.Network.Client;
using FedActors.Network.Tests.Wire;
using FedActors.Network.Wire;
using Shared;

namespace FedActors.Network.Tests.Client;

/// <summary>Tests sessions over real TLS on loopback.</summary>
public sealed class NodeLinkTests : IAsyncDisposable
{
    private readonly LinkBench _bench = new();

    public ValueTask DisposeAsync() => _bench.DisposeAsync();

    [Fact]
    public async Task A_session_begins_with_the_terms_and_carries_messages_both_ways()
    {
        StubSeed seed = await _bench.SeedAsync();
        NodeLink link = _bench.Link(seed.Address);

        var connected = await _bench.NextAsync<LinkEvent.Connected>();
        await _bench.Inbox.NextAsync<ClientInput.Connected>();
        Assert.Equal("run", connected.Terms.RunId);
        Assert.Equal(connected.Terms, link.Terms);

        link.Send(new AggregatorMessage.TaskAccepted(WireSamples.Key));
        Assert.Equal(new AggregatorMessage.TaskAccepted(WireSamples.Key), await LinkBench.ReadAsync(seed.Received));
        await StubSeed.SendAsync(await LinkBench.ReadAsync(seed.Sessions), WireSamples.All["train-task"]);
        var input = await _bench.Inbox.NextAsync<ClientInput.FromAggregator>();
        Assert.Equal(((WireMessage.FromSeed)WireSamples.All["train-task"]).Message, input.Message);
    }

    [Fact]
    public async Task A_task_whose_update_is_ready_at_once_needs_no_other_word()
    {
        StubSeed seed = await _bench.SeedAsync();
        NodeLink link = _bench.Link(seed.Address);
        await _bench.NextAsync<LinkEvent.Connected>();

        TaskKey other = WireSamples.Key with { Attempt = WireSamples.Key.Attempt + 1 };
        var ready = new AggregatorMessage.UpdateReady(other, new UpdateNote(WireSamples.Body, 60, 6, null, null, null));
        link.Send(new AggregatorMessage.TaskAccepted(WireSamples.Key));
        link.Send(new AggregatorMessage.TaskAccepted(other));
        link.Send(ready);
        Assert.Equal(new AggregatorMessage.TaskAccepted(WireSamples.Key), await LinkBench.ReadAsync(seed.Received));
        AggregatorMessage next = await LinkBench.ReadAsync(seed.Received);

        // If the machine stalls between the two messages, the acceptance is sent. It must never arrive after the update.
        Assert.Equal(ready, next is AggregatorMessage.TaskAccepted ? await LinkBench.ReadAsync(seed.Received) : next);
    }

    [Fact]
    public async Task A_node_that_leaves_has_lost_nothing()
    {
        StubSeed seed = await _bench.SeedAsync();
        NodeLink link = _bench.Link(seed.Address);
        await _bench.NextAsync<LinkEvent.Connected>();
        await link.DisposeAsync();
        Assert.False(_bench.HasCome<LinkEvent.Lost>());
    }

    [Fact]
    public async Task A_follower_sends_the_node_to_the_leader_at_once()
    {
        StubSeed leader = await _bench.SeedAsync(), follower = await _bench.SeedAsync();
        follower.Greet = _ => new WireMessage.Refused(new Refusal(Reasons.NotLeader, "seed-1 leads", true, leader.Address));
        _bench.Link(follower.Address);

        Assert.Equal(Reasons.NotLeader, (await _bench.NextAsync<LinkEvent.Refused>()).Refusal.Reason);
        Assert.Equal(new Uri(leader.Address), (await _bench.NextAsync<LinkEvent.Connected>()).Seed);
        Assert.Single(follower.Requests);
    }

    [Fact]
    public async Task A_lost_session_is_dialled_again_at_a_seed_learned_from_the_welcome()
    {
        StubSeed first = await _bench.SeedAsync(), second = await _bench.SeedAsync();
        first.Greet = _ => new WireMessage.Welcome(StubSeed.Terms(second.Address, "http://not-https", "nonsense"));
        NodeLink link = _bench.Link(first.Address);
        await _bench.NextAsync<LinkEvent.Connected>();

        (await LinkBench.ReadAsync(first.Sessions)).Abort();
        Assert.StartsWith("it broke without a close frame", (await _bench.NextAsync<LinkEvent.Lost>()).Reason, StringComparison.Ordinal);
        Assert.Equal(new Uri(second.Address), (await _bench.NextAsync<LinkEvent.Connected>()).Seed);
        Assert.Equal(2, link.Seeds.Count);
    }

    [Fact]
    public async Task A_node_with_direct_addresses_does_not_learn_a_way_through_an_ingress()
    {
        StubSeed seed = await _bench.SeedAsync();
        seed.Greet = _ => new WireMessage.Welcome(StubSeed.Terms(seed.Address, "wss://localhost:1"));
        NodeLink link = _bench.Link(seed.Address);
        await _bench.NextAsync<LinkEvent.Connected>();

        Assert.Equal(new Uri(seed.Address), Assert.Single(link.Seeds));
    }

    [Fact]
    public async Task A_leader_that_steps_down_names_the_next_one()
    {
        StubSeed first = await _bench.SeedAsync(), second = await _bench.SeedAsync();
        _bench.Link(first.Address);
        await _bench.NextAsync<LinkEvent.Connected>();

        await StubSeed.SendAsync(await LinkBench.ReadAsync(first.Sessions),
            new WireMessage.Refused(new Refusal(Reasons.NotLeader, "handed over", true, second.Address)));
        Assert.Equal(new Uri(second.Address), (await _bench.NextAsync<LinkEvent.Connected>()).Seed);
    }

    [Theory]
    [InlineData(Reasons.Superseded)]
    [InlineData(Reasons.CertificateRevoked)]
    [InlineData(Reasons.UnsupportedVersion)]
    public async Task A_refusal_of_the_only_seed_that_no_retry_changes_ends_the_link_in_words(string reason)
    {
        StubSeed seed = await _bench.SeedAsync();
        seed.Greet = _ => new WireMessage.Refused(new Refusal(reason, "the words", false));
        NodeLink link = _bench.Link(seed.Address);

        Assert.Equal("the words", (await _bench.NextAsync<LinkEvent.GaveUp>()).Refusal.Detail);
        await link.Ended.WaitAsync(LinkBench.Patience, TestContext.Current.CancellationToken);
    }

    [Fact]
    public async Task A_refused_upgrade_says_why()
    {
        StubSeed seed = await _bench.SeedAsync();
        seed.Problems.Enqueue(new Problem(403, Reasons.CertificateRevoked, "it was withdrawn yesterday", false));
        _bench.Link(seed.Address);
        Assert.Equal(Reasons.CertificateRevoked, (await _bench.NextAsync<LinkEvent.GaveUp>()).Refusal.Reason);
    }

    [Theory]
    [InlineData(302)]
    [InlineData(403)]
    [InlineData(404)]
    [InlineData(502)]
    [InlineData(503)]
    [InlineData(504)]
    public async Task What_a_proxy_answers_for_the_only_seed_is_told_and_the_seed_is_dialled_again(int status)
    {
        StubSeed seed = await _bench.SeedAsync();
        seed.Pages.Enqueue(status);
        _bench.Link(seed.Address);
        Assert.Contains($"the response was {status}", (await _bench.NextAsync<LinkEvent.Refused>()).Refusal.Detail);
        await _bench.NextAsync<LinkEvent.Connected>();
    }

    [Fact]
    public async Task A_line_that_swallows_long_packets_does_not_keep_the_node_from_the_next_seed()
    {
        _bench.HasUsualTimeouts = true;
        StubSeed far = await _bench.SeedAsync(), near = await _bench.SeedAsync();
        await using var line = new FaultyProxy(far.Port) { PieceMax = 1000 };
        _bench.Link($"https://localhost:{line.Port}", near.Address);
        Assert.Equal(new Uri(near.Address), (await _bench.NextAsync<LinkEvent.Connected>()).Seed);
    }

    [Theory]
    [InlineData(Reasons.CertificateRevoked)]
    [InlineData(Reasons.CertificateExpired)]
    [InlineData(Reasons.CertificateNotYetValid)]
    public async Task One_seed_with_a_wrong_clock_or_list_does_not_stop_the_node(string reason)
    {
        StubSeed wrong = await _bench.SeedAsync(), right = await _bench.SeedAsync();
        wrong.Greet = _ => new WireMessage.Refused(new Refusal(reason, "by its own files", false));
        _bench.Link(wrong.Address, right.Address);
        Assert.Equal((new Uri(wrong.Address), reason), await RefusedAsync());
        Assert.Equal(new Uri(right.Address), (await _bench.NextAsync<LinkEvent.Connected>()).Seed);

        // After the session breaks, the node tries the wrong seed node again. That refusal must not make it give up on the
        // right one.
        (await LinkBench.ReadAsync(right.Sessions)).Abort();
        Assert.Equal((new Uri(wrong.Address), reason), await RefusedAsync());
        Assert.Equal(new Uri(right.Address), (await _bench.NextAsync<LinkEvent.Connected>()).Seed);
    }

    [Fact]
    public async Task What_all_seeds_refuse_for_good_ends_the_link()
    {
        StubSeed first = await _bench.SeedAsync(), second = await _bench.SeedAsync();
        first.Greet = second.Greet = _ => new WireMessage.Refused(new Refusal(Reasons.CertificateRevoked, "withdrawn", false));
        NodeLink link = _bench.Link(first.Address, second.Address);
        Assert.Equal((new Uri(first.Address), Reasons.CertificateRevoked), await RefusedAsync());
        Assert.Equal(new Uri(second.Address), (await _bench.NextAsync<LinkEvent.GaveUp>()).Seed);
        await link.Ended.WaitAsync(LinkBench.Patience, TestContext.Current.CancellationToken);
    }

    [Fact]
    public async Task One_release_that_speaks_another_version_does_not_stop_the_node()
    {
        StubSeed old = await _bench.SeedAsync(), current = await _bench.SeedAsync();
        old.Greet = _ => new WireMessage.Refused(new Refusal(Reasons.UnsupportedVersion, "no version in common", Retryable: false));
        _bench.Link(old.Address, current.Address);
        Assert.Equal(new Uri(current.Address), (await _bench.NextAsync<LinkEvent.Connected>()).Seed);
    }

    [Fact]
    public async Task A_silent_seed_is_noticed_by_its_missing_sign_of_life()
    {
        _bench.HasUsualTimeouts = true;
        StubSeed seed = await _bench.SeedAsync();
        await using var proxy = new FaultyProxy(seed.Port);
        _bench.Link($"https://localhost:{proxy.Port}");
        await _bench.NextAsync<LinkEvent.Connected>();

        long began = Environment.TickCount64;
        proxy.IsSilent = true;
        await _bench.NextAsync<LinkEvent.Silent>();
        Assert.InRange(Environment.TickCount64 - began, 500, 20_000);
        proxy.IsSilent = false;
        await _bench.NextAsync<LinkEvent.Connected>();
    }

    [Fact]
    public async Task A_connection_cut_at_any_moment_is_made_again()
    {
        StubSeed seed = await _bench.SeedAsync();
        await using var proxy = new FaultyProxy(seed.Port) { CutDownAfter = 1, CutsLeft = 1 };
        _bench.Link($"https://localhost:{proxy.Port}");
        foreach (long cut in (long[])[100, 1_500, 3_000])
        {
            await _bench.NextAsync<LinkEvent.Connected>();
            (proxy.CutDownAfter, proxy.CutsLeft) = (cut, 1);
            proxy.CutAll();
        }

        await _bench.NextAsync<LinkEvent.Connected>();
    }

    [Fact]
    public async Task A_refused_port_and_a_wrong_name_are_told_in_words()
    {
        StubSeed seed = await _bench.SeedAsync();
        var proxy = new FaultyProxy(seed.Port);
        await proxy.DisposeAsync();
        _bench.Resolve = (name, _) => name == "localhost" ? Task.FromResult<IPAddress[]>([IPAddress.Loopback])
            : throw new SocketException((int)SocketError.HostNotFound);
        _bench.Link($"https://localhost:{proxy.Port}", "https://no-such-host.invalid:1");
        Assert.Contains("nothing is listening", (await _bench.NextAsync<LinkEvent.Failed>()).Reason);
        Assert.Contains("cannot be resolved", (await _bench.NextAsync<LinkEvent.Failed>()).Reason);
    }

    [Fact]
    public async Task A_seed_of_another_authority_is_not_believed()
    {
        using var other = new TestFederation("others");
        other.Seed();
        await using StubSeed impostor = await StubSeed.StartAsync(other.Load("seed-1"));
        _bench.Link(impostor.Address);
        Assert.Contains("not trusted", (await _bench.NextAsync<LinkEvent.Failed>()).Reason);
    }

    [Fact]
    public async Task A_seed_dialled_by_a_name_that_is_not_its_own_is_not_believed()
    {
        _bench.Federation.Seed("seed-far", "far.example");
        await using StubSeed seed = await StubSeed.StartAsync(_bench.Federation.Load("seed-far"));
        _bench.Link(seed.Address);
        Assert.Contains("far.example", (await _bench.NextAsync<LinkEvent.Failed>()).Reason);
    }

    [Fact]
    public async Task A_seed_that_does_not_trust_the_node_is_explained()
    {
        StubSeed seed = await _bench.SeedAsync();
        using var other = new TestFederation("others");
        other.Node("stranger");

        // The foreign node trusts the seed node, but the seed node does not trust it.
        _bench.LinkOf(new Believer(other.Load("stranger")), seed.Address);
        Assert.Contains("does not trust this certificate", (await _bench.NextAsync<LinkEvent.Failed>()).Reason);
    }

    [Fact]
    public async Task A_run_with_another_model_is_refused_in_words()
    {
        StubSeed seed = await _bench.SeedAsync();
        seed.Greet = _ => new WireMessage.Welcome(StubSeed.Terms() with { Tensors = [new WireTensor("weights", [10])] });
        _bench.Shape = ModelShape.Flat(11);
        _bench.Link(seed.Address);
        Assert.Contains("weights[11]", (await _bench.NextAsync<LinkEvent.GaveUp>()).Refusal.Detail);
    }

    [Fact]
    public async Task A_node_that_has_taken_part_passes_over_a_run_with_another_model()
    {
        StubSeed seed = await _bench.SeedAsync();
        _bench.Shape = ModelShape.Flat(11);
        NodeLink link = _bench.Link(seed.Address);
        await _bench.NextAsync<LinkEvent.Connected>();

        seed.Greet = _ => new WireMessage.Welcome(StubSeed.Terms() with { RunId = "next", Tensors = [new WireTensor("weights", [10])] });
        (await LinkBench.ReadAsync(seed.Sessions)).Abort();

        Refusal refusal = (await _bench.NextAsync<LinkEvent.Refused>()).Refusal;
        Assert.Equal((Reasons.BadTensors, true), (refusal.Reason, refusal.Retryable));
        Assert.False(link.Ended.IsCompleted);
    }

    [Theory]
    [InlineData("mlp, activation tanh", true)]
    [InlineData("mlp, activation relu", false)]
    [InlineData(null, false)]
    public async Task A_node_refuses_a_model_that_has_its_tensors_and_computes_something_else(string? design, bool isRefused)
    {
        StubSeed seed = await _bench.SeedAsync();
        seed.Greet = _ => new WireMessage.Welcome(StubSeed.Terms() with { Design = design });
        _bench.Design = "mlp, activation relu";
        _bench.Link(seed.Address);
        if (isRefused)
        {
            Assert.Contains("trains the model mlp, activation tanh", (await _bench.NextAsync<LinkEvent.GaveUp>()).Refusal.Detail, StringComparison.Ordinal);
        }
        else
        {
            await _bench.NextAsync<LinkEvent.Connected>();
        }
    }

    [Fact]
    public async Task A_message_of_no_known_kind_closes_the_session_with_its_code()
    {
        StubSeed seed = await _bench.SeedAsync();
        _bench.Link(seed.Address);
        await _bench.NextAsync<LinkEvent.Connected>();
        WebSocket session = await LinkBench.ReadAsync(seed.Sessions);
        await session.SendAsync("""{"type":"sudo"}"""u8.ToArray(), WebSocketMessageType.Text, true, TestContext.Current.CancellationToken);
        Assert.Contains("sudo", (await _bench.NextAsync<LinkEvent.Lost>()).Reason);
    }

    [Fact]
    public async Task What_is_queued_goes_out_before_the_farewell()
    {
        StubSeed seed = await _bench.SeedAsync();
        NodeLink link = _bench.Link(seed.Address);
        await _bench.NextAsync<LinkEvent.Connected>();
        link.Send(new AggregatorMessage.Goodbye());
        await link.DisposeAsync();
        Assert.IsType<AggregatorMessage.Goodbye>(await LinkBench.ReadAsync(seed.Received));
        Assert.True(link.Ended.IsCompletedSuccessfully);
    }

    [Fact]
    public async Task A_loss_that_json_cannot_say_is_declined_rather_than_kept_silent()
    {
        StubSeed seed = await _bench.SeedAsync();
        NodeLink link = _bench.Link(seed.Address);
        await _bench.NextAsync<LinkEvent.Connected>();
        link.Send(new AggregatorMessage.UpdateReady(WireSamples.Key, new UpdateNote(WireSamples.Body, 1, 1, double.NaN, null, null)));
        Assert.Contains("trainLoss", Assert.IsType<AggregatorMessage.TaskDeclined>(await LinkBench.ReadAsync(seed.Received)).Reason);
    }

    private async Task<(Uri Seed, string Reason)> RefusedAsync()
    {
        LinkEvent.Refused refused = await _bench.NextAsync<LinkEvent.Refused>();
        return (refused.Seed, refused.Refusal.Reason);
    }
}
