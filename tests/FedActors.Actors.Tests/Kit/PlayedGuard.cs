using System.Collections.Concurrent;
using FedActors.Configuration.Options;
using FedActors.Daemon.Nodes;
using FedActors.Network.Channels;
using FedActors.Network.Wire;

namespace FedActors.Actors.Tests.Kit;

/// <summary>A site's guard without tables or a network. The test's actor gets each address that the node follows.</summary>
internal sealed class PlayedGuard(TestKitBase kit, NodeOptions options) : ISiteGuard
{
    private readonly ChangeSignal _changed = new();
    private volatile ConcurrentRunList _list = new(1, []);

    public ConcurrentQueue<IRunHost> Hosts { get; } = new();

    public void List(string[] runs)
    {
        _list = new(_list.Version + 1, runs);
        _changed.Raise();
    }

    public async Task<ConcurrentRunList> ListRunsAsync(int known, CancellationToken cancellation)
    {
        Task changed = _changed.Next;
        if (known == _list.Version)
        {
            await changed.WaitAsync(cancellation);
        }

        return _list;
    }

    public Task RefreshAsync(ConcurrentRunList? list, CancellationToken cancellation) => Task.CompletedTask;

    public Task FinishAsync(CancellationToken cancellation) => Task.CompletedTask;

    public RunServices Follow(IRunHost host)
    {
        var address = new PlayedAddress(host, options);
        Hosts.Enqueue(host);
        kit.TestActor.Tell(address);
        return new RunServices(address, [address], Serve: () => throw new NotSupportedException());
    }
}
