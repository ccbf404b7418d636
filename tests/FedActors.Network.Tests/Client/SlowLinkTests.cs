using FedActors.Core.Clients;
using FedActors.Core.Identity;
using FedActors.Core.Protocol;
using FedActors.Core.Rounds;
using FedActors.Core.Vectors;
using FedActors.Network.Client;
using FedActors.Network.Tests.Server;
using Shared;

namespace FedActors.Network.Tests.Client;

/// <summary>Tests that both ends tell a slow link from a dead connection. The node's timeouts are shortened.</summary>
public sealed class SlowLinkTests : IAsyncDisposable
{
    private static readonly ModelShape Shape = ModelShape.Flat(100_000);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    private readonly LinkBench _bench = new()
    {
        Shape = Shape, Adjust = options => options with { PingInterval = Interval, PingTimeout = 2 * Interval },
    };

    public ValueTask DisposeAsync() => _bench.DisposeAsync();

    [Fact]
    public async Task A_session_survives_a_round_trip_of_several_timeouts()
    {
        await using SeedFixture seed = await SeedFixture.Start(shape: Shape);
        await using var line = new FaultyProxy(seed.Address.Port);
        await ConnectAsync(seed, line);
        line.Delay = 5 * Interval;
        Assert.IsType<LinkEvent.Silent>(await _bench.NextAsync<LinkEvent>());
        Assert.IsType<LinkEvent.Heard>(await _bench.NextAsync<LinkEvent>());
    }

    [Fact]
    public async Task A_session_that_a_new_connection_overtakes_is_replaced_and_the_seed_knows_that_the_node_is_running()
    {
        await using SeedFixture seed = await SeedFixture.Start(shape: Shape);
        await using var line = new FaultyProxy(seed.Address.Port);
        await ConnectAsync(seed, line);
        (line.HurtsOneOf, line.IsSilentDown) = (int.MaxValue, true);
        Assert.Equal(SessionEnd.Abandoned, (await seed.Aggregator.Next<RunInput.SessionLost>()).End);

        await _bench.NextAsync<LinkEvent.Connected>();
        line.CutAll();
        Assert.Equal(SessionEnd.Closed, (await seed.Aggregator.Next<RunInput.SessionLost>()).End);
    }

    [Fact]
    public async Task The_seed_learns_how_long_a_distant_node_takes_to_connect()
    {
        await using SeedFixture seed = await SeedFixture.Start(shape: Shape);
        await using var line = new FaultyProxy(seed.Address.Port) { Delay = TimeSpan.FromMilliseconds(100) };
        await ConnectAsync(seed, line);

        line.CutAll();

        Assert.True((await seed.Aggregator.Next<RunInput.SessionLost>()).ConnectTime >= line.Delay);
    }

    [Fact]
    public async Task An_upload_that_buffers_have_swallowed_is_alive_at_both_ends_while_it_arrives()
    {
        _bench.Adjust = options => options with { Transfers = new() { IdleTimeout = TimeSpan.FromSeconds(3), TriesMax = 1 } };
        await using SeedFixture seed = await SeedFixture.Start(shape: Shape);
        await using var line = new FaultyProxy(seed.Address.Port);
        NodeLink link = await ConnectAsync(seed, line);
        line.BytesPerSecond = Shape.Dimension;
        float[] values = new float[Shape.Dimension];
        var update = new LocalUpdate.Ready(values, new UpdateNote(Sha256Digest.Of(values), 1, 1, null, null, null));
        link.Upload(seed.Ask(), update, _bench.Inbox);
        await _bench.Inbox.NextAsync<ClientInput.Uploaded>();
        Assert.True(seed.Aggregator.HasHeard(input => input is RunInput.Transferring));
    }

    private async Task<NodeLink> ConnectAsync(SeedFixture seed, FaultyProxy line)
    {
        NodeLink link = _bench.LinkOf(new SiteCredentials(seed.Federation.Load("hospital-a")), $"https://localhost:{line.Port}");
        await _bench.NextAsync<LinkEvent.Connected>();
        await _bench.Inbox.NextAsync<ClientInput.Connected>();
        return link;
    }
}
