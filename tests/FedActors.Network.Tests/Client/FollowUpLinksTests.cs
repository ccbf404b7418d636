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
public sealed class FollowUpLinksTests : IAsyncLifetime
{
    private static readonly RoundPlan Round = new()
    {
        Round = new(5), Attempt = 1, Model = default, Slots = [new(new(0), new(1), 1), new(new(1), new(1), 1)], Local = new(),
        UploadsWanted = 2, UploadsMin = 2, StartedAt = default, Deadline = default, Scale = default,
        Query = new(1, 1, IsMasked: false, null),
    };

    private readonly LinkBench _bench = new();
    private readonly FollowUpMachine _machine = new(isMasked: false);
    private SeedFixture _seed = null!;
    private FollowUpLinks _links = null!;
    private RoundPlan _round = Round;
    private FollowUpEnd? _end;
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
        var answers = new Queue<int>(lengths);
        await ConnectAsync(query => query.Reply(((byte[])[.. ValuesOf(query), .. new byte[8]])[..answers.Dequeue()]));

        int number = 0;
        foreach (int length in lengths)
        {
            // After a failed follow-up, the other site's answer may arrive late.
            number = length == 8 ? number + 1 : 0;
            long[] expected = number > 0 ? [2L * number] : [];
            Assert.Equal(expected, await SumAsync());
        }
    }

    [Fact]
    public async Task A_round_has_follow_ups_for_one_second_and_only_of_sizes_that_the_links_have_proved()
    {
        await ConnectAsync(Echo);

        Assert.Empty(await SumAsync(length: 20_000));
        Assert.Equal(2000, (await SumAsync(length: 2000)).Length);
        Assert.Equal(Enumerable.Repeat(4L, 20_000), await SumAsync(length: 20_000));
        _now += TimeSpan.FromSeconds(1);
        Assert.Empty(await SumAsync());
    }

    [Fact]
    public async Task Only_one_answer_to_each_query_reaches_the_mailbox()
    {
        await ConnectAsync(query => Array.ForEach([query, query, query], Echo));

        for (int number = 1; number <= 3; number++)
        {
            _links.Send(Round.Slots[1], Round.KeyOf(1), number, BitConverter.GetBytes(1));
            Assert.Equal(number, (await _seed.Aggregator.Next<RunInput.FollowUpAnswer>()).Number);
        }
    }

    [Fact]
    public async Task A_node_that_does_not_offer_follow_ups_gets_none()
    {
        await ConnectAsync(second: null);

        Assert.Empty(await SumAsync());
        _seed.Sessions.Send(new(1), new(1), new ClientMessage.RunEnded("done"));
        await _bench.Inbox.NextAsync<ClientInput.FromAggregator>();
        Assert.False(_bench.HasCome<LinkEvent.Lost>());
    }

    [Fact]
    public async Task An_earlier_aggregator_cannot_reach_the_sessions_of_its_successor()
    {
        await ConnectAsync(Echo);
        var earlier = new FollowUpLinks(_seed.Sessions);

        Assert.Equal(0, earlier.AnswerBytesMax(Round.Slots[1]));
        earlier.Send(Round.Slots[1], Round.KeyOf(1), 7, BitConverter.GetBytes(1));
        Assert.Null(_seed.Sessions.Find(new(1))!.Asked);
        Assert.Equal(2, Assert.Single(await SumAsync()));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_site_that_leaves_or_hangs_ends_the_wait(bool leaves)
    {
        TaskCompletionSource asked = new(TaskCreationOptions.RunContinuationsAsynchronously);
        NodeLink link = await ConnectAsync(_ => asked.SetResult());

        Task<long[]> sum = SumAsync();
        await asked.Task;
        if (leaves)
        {
            Assert.True(link.Interrupt());
        }
        else
        {
            _seed.Aggregator.Tell(new RunInput.TimerDue(RunTimer.FollowUp));
        }

        Assert.Empty(await sum);
        Assert.Equal(leaves ? FollowUpEnd.SiteLost : FollowUpEnd.TimedOut, _end);
    }

    [Fact]
    public async Task An_answer_in_a_session_without_follow_ups_ends_that_session()
    {
        _seed.Sessions.Lead(_seed.Terms);
        using TestSocket node = await _seed.Join();

        await node.Send(RoundFrameTests.Encode(new(), RoundFrameTests.OnlyBinary[1]), WebSocketMessageType.Binary);

        Assert.Null(await node.Receive());
        Assert.Equal(Reasons.UnknownType, node.Socket.CloseStatusDescription);
    }

    /// <summary>Answers with the follow-up's number, as many times as the query says.</summary>
    private static byte[] ValuesOf(FollowUpQuery query) =>
        Enumerable.Repeat((long)query.Number, BitConverter.ToInt32(query.Query.Span)).SelectMany(BitConverter.GetBytes).ToArray();

    private static void Echo(FollowUpQuery query) => query.Reply(ValuesOf(query));

    /// <summary>Returns the sum of the next follow-up. If there is none, the next call is in a new round.</summary>
    private async Task<long[]> SumAsync(int length = 1)
    {
        var query = new Query(BitConverter.GetBytes(length), length);
        _end = null;
        if (_machine.Begin(_now, _round, query, _round.Slots.Min(_links.AnswerBytesMax)) is { } number)
        {
            Array.ForEach([0, 1], slot => _links.Send(_round.Slots[slot], _round.KeyOf(slot), number, query.Body));
            while (_end is null)
            {
                _end = _machine.Step(_now, await _seed.Aggregator.Next());
            }
        }

        _round = _end == FollowUpEnd.Summed ? _round : _round with { Round = new(_round.Round.Value + 1) };
        return _end == FollowUpEnd.Summed ? _machine.Sum.ToArray() : [];
    }

    /// <summary>Connects two sites, and returns the second one's link.</summary>
    private async Task<NodeLink> ConnectAsync(Action<FollowUpQuery>? second)
    {
        _links = new(_seed.Sessions);
        _seed.Sessions.Lead(_seed.Terms with { AsksQueries = true, FollowUps = _links });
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
