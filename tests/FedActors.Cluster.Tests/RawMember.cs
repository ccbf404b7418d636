using System.Collections.Concurrent;
using FedActors.Cluster.Frames;
using FedActors.Core.Clients;
using FedActors.Core.Execution;
using FedActors.Network.Channels;
using FedActors.Network.Client;
using FedActors.Network.Identity;
using FedActors.Network.Tests.Server;

namespace FedActors.Cluster.Tests;

/// <summary>A node with an ordinary session that writes arbitrary frames to the cluster channel.</summary>
internal sealed class RawMember : IClusterMembership, IAsyncDisposable
{
    private readonly PeerTransport _transport;
    private readonly NodeLink _link;
    private readonly TaskCompletionSource<ChannelQueue> _outgoing = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public RawMember(SiteKit kit, SeedFixture seed)
    {
        _transport = new PeerTransport(new SiteCredentials(kit)) { Cluster = this };
        _link = new NodeLink(new NodeLinkOptions { Seeds = [seed.Address.AbsoluteUri], Software = "tests" }, _transport, Happened.Enqueue);
        _link.Start(new Idler());
    }

    /// <summary>The events of the node's session.</summary>
    public ConcurrentQueue<LinkEvent> Happened { get; } = new();

    /// <summary>The refusal reasons that the node received.</summary>
    public ConcurrentQueue<string> Refusals { get; } = new();

    /// <summary>Writes bytes to the cluster's channel as one frame.</summary>
    public async Task WriteAsync(byte[] frame) => (await _outgoing.Task.WaitAsync(SeedFixture.Patience)).TryAdd(frame, isUrgent: false);

    public Func<ChannelQueue, IChannelEnd> PrepareAttach() => outgoing =>
    {
        _outgoing.TrySetResult(outgoing);
        return new Ear(Refusals);
    };

    // This node never joins the cluster.
    public Task LeaveAsync(TimeSpan timeMax) => Task.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await _link.DisposeAsync();
        _transport.Dispose();
    }

    private sealed class Ear(ConcurrentQueue<string> refusals) : IChannelEnd
    {
        public void Receive(ReadOnlyMemory<byte> frame)
        {
            if (Frame.Read(frame, out Frame read) is null && read.Kind is FrameKind.Refused or FrameKind.Closed)
            {
                refusals.Enqueue(read.Reason);
            }
        }

        public void ReceiveTooLong(long bytes) => refusals.Enqueue($"{bytes} bytes");

        public void End()
        {
            // The link reconnects by itself.
        }
    }

    private sealed class Idler : IInbox<ClientInput>
    {
        public TellResult Tell(ClientInput message) => TellResult.Accepted;
    }
}
