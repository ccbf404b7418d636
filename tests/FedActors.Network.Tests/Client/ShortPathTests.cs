using System.Buffers;
using System.Net.WebSockets;
using FedActors.Core.Clients;
using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.Protocol;
using FedActors.Core.Queries;
using FedActors.Core.Rounds;
using FedActors.Core.Safetensors;
using FedActors.Core.Stores;
using FedActors.Core.Vectors;
using FedActors.Network.Client;
using FedActors.Network.Server;
using FedActors.Network.Tests.Server;
using FedActors.Network.Wire;

namespace FedActors.Network.Tests.Client;

/// <summary>Tests binary frames between a real link and a real server.</summary>
public sealed class ShortPathTests : IAsyncDisposable
{
    private static readonly ClientId Site = new(0);

    private readonly LinkBench _bench = new() { Shape = null };

    public ValueTask DisposeAsync() => _bench.DisposeAsync();

    [Fact]
    public async Task A_large_answer_is_uploaded_until_the_link_has_proved_fast()
    {
        await using SeedFixture seed = await SeedFixture.Start(leads: false);
        seed.Sessions.Lead(seed.Terms with { AsksQueries = true });
        NodeLink link = _bench.LinkOf(new SiteCredentials(seed.Federation.Load("hospital-a")), seed.Address.AbsoluteUri);
        await _bench.Inbox.NextAsync<ClientInput.Connected>();
        var inline = new List<bool>();
        for (int round = 1; round < 100 && !inline.Contains(true); round++)
        {
            var key = new TaskKey(new RoundNumber(round), 1, 0);
            LocalUpdate.Ready answer = QueryWork.UpdateOf([.. Enumerable.Range(round, 40_000).Select(value => (long)value)]);
            await TellAsync(seed, new ClientMessage.TrainTask(key, default, 1, new LocalTraining(), TimeSpan.Zero)
            {
                Query = new QueryTask(1, 40_000, IsMasked: false, null),
            });
            link.Upload(key, answer, _bench.Inbox);
            await _bench.Inbox.NextAsync<ClientInput.Uploaded>();
            inline.Add(seed.Spool.Peek(Site, answer.Note.Body) is null);
            link.Send(new AggregatorMessage.UpdateReady(key, answer.Note));
            while ((await seed.Aggregator.Next<RunInput.FromClient>())
                .Message != new AggregatorMessage.UpdateReady(key, answer.Note))
            {
                // An uploaded answer of an earlier round can be offered twice.
            }

            var values = new float[answer.Values.Length];
            seed.Spool.Find(Site, answer.Note.Body)!.Read(0, values);
            Assert.Equal(answer.Note.Body, Sha256Digest.Of(values));
            await TellAsync(seed, new ClientMessage.Answer(key, UpdateAnswer.Counted));
        }

        Assert.Equal((false, true), (inline[0], inline[^1]));
    }

    [Theory]
    [InlineData(20_000)]
    [InlineData(1_000_000)]
    public void The_allowance_never_exceeds_half_a_second_of_the_link(int bytesPerSecond)
    {
        var (random, allowance) = (new Random(bytesPerSecond), default(InlineAllowance));
        for (int i = 0; i < 500; i++)
        {
            int bytes = random.Next(1000, 1 << 21);
            allowance = allowance.After(bytes, TimeSpan.FromSeconds(0.05 + ((double)bytes / bytesPerSecond)));
            Assert.InRange(allowance.Bytes, 1, bytesPerSecond / 2);
        }
    }

    [Theory]
    [InlineData(Reasons.TooLarge, 100_000)]
    [InlineData(Reasons.Truncated, 5)]
    [InlineData(Reasons.UnknownType, 5)]
    public async Task A_bad_frame_ends_only_its_own_session(string reason, int length)
    {
        await using SeedFixture seed = await SeedFixture.Start();
        using TestSocket other = await seed.Join("hospital-b"), node = await seed.Dial();
        if (reason != Reasons.UnknownType)
        {
            await node.Open(Guid.NewGuid());
            Assert.IsType<WireMessage.Welcome>(await node.Receive());
        }

        await node.Send((byte[])[0x82, .. new byte[length]], WebSocketMessageType.Binary, end: reason != Reasons.TooLarge);

        Assert.Null(await node.Receive());
        Assert.Equal(reason, node.Socket.CloseStatusDescription);
        seed.Sessions.SendToAll(new ClientMessage.RunEnded("done"));
        Assert.IsType<ClientMessage.RunEnded>(await other.Next());
    }

    [Fact]
    public async Task A_node_between_runs_connects_when_the_next_run_is_announced()
    {
        await using SeedFixture seed = await SeedFixture.Start();
        seed.Sessions.StepDown(new Refusal(Reasons.RunEnded, "done", Retryable: true, RetryAfterMilliseconds: 30_000));
        using var transport = new PeerTransport(new SiteCredentials(seed.Federation.Load("hospital-a")));
        int refusals = 0;
        await using var link = new NodeLink(new() { Seeds = [seed.Address.AbsoluteUri], Software = "test" }, transport, happened =>
        {
            // Without the announcements, these retries would outlast the inbox's patience.
            if (happened is LinkEvent.Refused && ++refusals == 10)
            {
                seed.Sessions.Lead(seed.Terms);
            }

            transport.Contact.News.Raise();
        });

        link.Start(_bench.Inbox);

        Assert.Equal("run-1", (await _bench.Inbox.NextAsync<ClientInput.Connected>()).Run);
    }

    [Theory]
    [InlineData("run-1", 1)]
    [InlineData("", 2)]
    public async Task Only_a_session_that_names_its_run_sends_a_hello_before_the_welcome(string lane, int first)
    {
        await using SeedFixture seed = await SeedFixture.Start();
        seed.Lanes.Add("run-1", seed.Sessions);
        using var transport = new PeerTransport(new SiteCredentials(seed.Federation.Load("hospital-a")), LinkBench.Patience);
        NodeLinkOptions options = new() { Seeds = [seed.Address.AbsoluteUri], Software = "t", Lane = lane, GreetsEarly = true };
        await using var link = new NodeLink(options with { WelcomeTimeout = LinkBench.Patience }, transport, _ => { });

        link.Send(new AggregatorMessage.Hello(1, null));
        link.Start(_bench.Inbox);
        await _bench.Inbox.NextAsync<ClientInput.Connected>();
        link.Send(new AggregatorMessage.Hello(2, null));

        Assert.Equal(new AggregatorMessage.Hello(first, null), (await seed.Aggregator.Next<RunInput.FromClient>()).Message);
    }

    private async Task TellAsync(SeedFixture seed, ClientMessage message)
    {
        seed.Sessions.Send(Site, new Incarnation(1), message);
        Assert.Equal(message, (await _bench.Inbox.NextAsync<ClientInput.FromAggregator>()).Message);
    }
}
