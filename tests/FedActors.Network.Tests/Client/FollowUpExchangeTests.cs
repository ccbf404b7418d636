using System.Net.WebSockets;
using FedActors.Core.Clients;
using FedActors.Core.Protocol;
using FedActors.Core.Queries;
using FedActors.Core.Rounds;
using FedActors.Network.Client;
using FedActors.Network.Server;
using FedActors.Network.Tests.Server;
using FedActors.Network.Tests.Wire;
using FedActors.Network.Wire;

namespace FedActors.Network.Tests.Client;

/// <summary>Tests follow-up queries between real links and a real server.</summary>
public sealed class FollowUpExchangeTests : IAsyncLifetime
{
    private static readonly RoundPlan Round = new()
    {
        Round = new(5), Attempt = 1, Model = default, Slots = [new(new(0), new(1), 1), new(new(1), new(1), 1)], Local = new(),
        UploadsWanted = 2, UploadsMin = 2, StartedAt = default, Deadline = default, Scale = default,
        Query = new(1, 1, IsMasked: false, null),
    };

    private readonly LinkBench _bench = new();
    private SeedFixture _seed = null!;
    private FollowUpExchange _exchange = null!;
    private Instant _now = new(1000);

    public async ValueTask InitializeAsync() => _seed = await SeedFixture.Start(leads: false);

    public async ValueTask DisposeAsync()
    {
        await _bench.DisposeAsync();
        await _seed.DisposeAsync();
    }

    [Fact]
    public async Task A_sum_has_every_answer_or_does_not_exist()
    {
        var random = new Random(46);
        int[] lengths = [.. Enumerable.Range(0, 200).Select(_ => random.GetItems([8, 8, 8, 0, 7, 9, 16], 1)[0])];
        await ConnectAsync(query => ((byte[])[.. Echo(query).Span, .. new byte[8]])[..lengths[query.Number]]);

        int summed = 0;
        for (int number = 1; number < lengths.Length; number++)
        {
            // After a failed follow-up, the other site may still be busy with it, and its answer arrives late.
            if (await SumAsync(number) is [var sum])
            {
                Assert.Equal((8, 2L * number), (lengths[number], sum));
                summed++;
            }
        }

        Assert.InRange(summed, 10, 199);
    }

    [Fact]
    public async Task A_round_has_follow_ups_for_one_second_and_only_of_sizes_that_the_links_have_proved()
    {
        await ConnectAsync(Echo);

        Assert.Empty(await SumAsync(1, length: 20_000));
        Assert.Equal(2000, (await SumAsync(2, length: 2000)).Length);
        Assert.Equal(Enumerable.Repeat(6L, 20_000), await SumAsync(3, length: 20_000));
        _now += TimeSpan.FromSeconds(1);
        Assert.Empty(await SumAsync(4));
    }

    [Fact]
    public async Task A_node_that_does_not_offer_follow_ups_gets_none()
    {
        await ConnectAsync(second: null);

        Assert.Empty(await SumAsync(1));
        _seed.Sessions.Send(new(1), new(1), new ClientMessage.RunEnded("done"));
        await _bench.Inbox.NextAsync<ClientInput.FromAggregator>();
        Assert.False(_bench.HasCome<LinkEvent.Lost>());
    }

    [Fact]
    public async Task An_earlier_aggregator_cannot_reach_the_sessions_of_its_successor()
    {
        int asked = 0;
        await ConnectAsync(query => Echo(query with { Number = ++asked }));
        var earlier = new FollowUpExchange(_seed.Sessions, isMasked: false, () => _now);

        Assert.True(earlier.Sum(Round, 1, new Query(BitConverter.GetBytes(1), 1)).IsEmpty);
        Assert.Equal(2, Assert.Single(await SumAsync(1)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_site_that_leaves_or_hangs_ends_the_wait(bool leaves)
    {
        TaskCompletionSource asked = new(TaskCreationOptions.RunContinuationsAsynchronously), released = new();
        NodeLink link = await ConnectAsync(Hang, leaves ? Timeout.InfiniteTimeSpan : TimeSpan.FromMilliseconds(50));
        Task<long[]> sum = SumAsync(1);
        await asked.Task;

        Assert.True(!leaves || link.Interrupt());
        Assert.Empty(await sum);
        released.SetResult();

        ReadOnlyMemory<byte> Hang(WireMessage.FollowUp query)
        {
            asked.SetResult();
            released.Task.Wait();
            return Echo(query);
        }
    }

    [Fact]
    public async Task An_answer_in_a_session_without_follow_ups_ends_that_session()
    {
        _seed.Sessions.Lead(_seed.Terms);
        using TestSocket node = await _seed.Join(version: ProtocolVersion.Binary);

        await node.Send(RoundFrameTests.Encode(new(), RoundFrameTests.OnlyBinary[1]), WebSocketMessageType.Binary);

        Assert.Null(await node.Receive());
        Assert.Equal(Reasons.UnknownType, node.Socket.CloseStatusDescription);
    }

    /// <summary>Answers with the follow-up's number, as many times as the query says.</summary>
    private static ReadOnlyMemory<byte> Echo(WireMessage.FollowUp query) =>
        Enumerable.Repeat((long)query.Number, BitConverter.ToInt32(query.Query.Span)).SelectMany(BitConverter.GetBytes).ToArray();

    private Task<long[]> SumAsync(int number, int length = 1) =>
        Task.Run(() => _exchange.Sum(Round, number, new Query(BitConverter.GetBytes(length), length)).ToArray())
            .WaitAsync(LinkBench.Patience);

    /// <summary>Connects two sites, and returns the second one's link.</summary>
    private async Task<NodeLink> ConnectAsync(Func<WireMessage.FollowUp, ReadOnlyMemory<byte>>? second, TimeSpan? timeout = null)
    {
        _exchange = new(_seed.Sessions, isMasked: false, () => _now) { Timeout = timeout ?? Timeout.InfiniteTimeSpan };
        _seed.Sessions.Lead(_seed.Terms with { AsksQueries = true, FollowUps = _exchange });
        NodeLink link = null!;
        foreach (string site in (string[])["hospital-a", "hospital-b"])
        {
            _bench.FollowUp = link is null ? Echo : second;
            link = _bench.LinkOf(new SiteCredentials(_seed.Federation.Load(site)), _seed.Address.AbsoluteUri);
            await _bench.Inbox.NextAsync<ClientInput.Connected>();
        }

        return link;
    }
}
