using System.Threading.Channels;
using FedActors.Core.Identity;
using FedActors.Network.Client;
using Shared;

namespace FedActors.Network.Tests.Client;

public sealed class LeaderWatchTests : IAsyncDisposable
{
    private readonly LinkBench _bench = new();
    private readonly Channel<Epoch> _gone = Channel.CreateUnbounded<Epoch>();
    private readonly Channel<bool> _held = Channel.CreateUnbounded<bool>();

    public ValueTask DisposeAsync() => _bench.DisposeAsync();

    [Fact]
    public async Task A_dead_leader_is_known()
    {
        StubSeed leader = await _bench.SeedAsync();
        await using var proxy = new FaultyProxy(leader.Port);
        using PeerTransport transport = Transport();
        await using LeaderWatch watch = Watch(transport);
        watch.Follow(new Uri($"https://localhost:{proxy.Port}"), new Epoch(7));
        await WatchedAsync();

        proxy.Close();
        Assert.Equal(new Epoch(7), await LinkBench.ReadAsync(_gone));
    }

    [Fact]
    public async Task A_broken_connection_to_a_living_leader_means_nothing()
    {
        StubSeed leader = await _bench.SeedAsync();
        await using var proxy = new FaultyProxy(leader.Port);
        using PeerTransport transport = Transport();
        await using LeaderWatch watch = Watch(transport);
        watch.Follow(new Uri($"https://localhost:{proxy.Port}"), new Epoch(7));
        for (int i = 0; i < 3; i++)
        {
            await WatchedAsync();
            proxy.CutAll();
        }

        await WatchedAsync();
        Assert.False(_gone.Reader.TryRead(out _));
    }

    [Fact]
    public async Task What_nobody_expected_is_told_and_the_watch_goes_on()
    {
        StubSeed leader = await _bench.SeedAsync();
        await using var proxy = new FaultyProxy(leader.Port);
        using PeerTransport transport = Transport();
        Channel<string> troubles = Channel.CreateUnbounded<string>();
        int calls = 0;
        await using var watch = new LeaderWatch(
            transport,
            epoch =>
            {
                if (calls++ == 0)
                {
                    throw new InvalidDataException("the queue is full");
                }

                _gone.Writer.TryWrite(epoch);
            },
            trouble: told => troubles.Writer.TryWrite(told))
        {
            Held = () => _held.Writer.TryWrite(true),
        };
        watch.Follow(new Uri($"https://localhost:{proxy.Port}"), new Epoch(7));
        await WatchedAsync();
        proxy.Close();
        Assert.Contains("the queue is full", await LinkBench.ReadAsync(troubles), StringComparison.Ordinal);
        Assert.Equal(new Epoch(7), await LinkBench.ReadAsync(_gone));
    }

    [Fact]
    public async Task A_leader_that_could_never_be_reached_is_not_called_dead()
    {
        StubSeed leader = await _bench.SeedAsync();
        var closed = new FaultyProxy(leader.Port);
        await closed.DisposeAsync();
        using PeerTransport transport = Transport();
        await using LeaderWatch watch = Watch(transport);
        watch.Follow(new Uri($"https://localhost:{closed.Port}"), new Epoch(7));

        // The watch must then follow a new leader normally.
        await Task.Delay(300, TestContext.Current.CancellationToken);
        watch.Follow(new Uri(leader.Address), new Epoch(8));
        await WatchedAsync();
        Assert.False(_gone.Reader.TryRead(out _));
    }

    [Fact]
    public async Task Who_is_not_followed_any_longer_may_die_unnoticed()
    {
        StubSeed leader = await _bench.SeedAsync();
        await using var proxy = new FaultyProxy(leader.Port);
        using PeerTransport transport = Transport();
        LeaderWatch watch = Watch(transport);
        watch.Follow(new Uri($"https://localhost:{proxy.Port}"), new Epoch(7));
        await WatchedAsync();
        watch.Rest();
        proxy.Close();
        await watch.DisposeAsync();
        Assert.False(_gone.Reader.TryRead(out _));
    }

    private async Task WatchedAsync()
    {
        using var patience = new CancellationTokenSource(LinkBench.Patience);
        await _held.Reader.ReadAsync(patience.Token);
    }

    private PeerTransport Transport()
    {
        _bench.Federation.Seed("watcher");
        return new PeerTransport(new SiteCredentials(_bench.Federation.Load("watcher")));
    }

    private LeaderWatch Watch(PeerTransport transport) =>
        new(transport, epoch => _gone.Writer.TryWrite(epoch)) { Held = () => _held.Writer.TryWrite(true) };
}
