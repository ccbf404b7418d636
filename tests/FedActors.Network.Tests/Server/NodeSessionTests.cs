using System.Net.WebSockets;
using System.Text;
using FedActors.Core.Edges;
using FedActors.Core.Stores;
using FedActors.Network.Channels;
using FedActors.Network.Server;

namespace FedActors.Network.Tests.Server;

public sealed class NodeSessionTests
{
    [Fact]
    public async Task Frames_of_the_session_go_before_those_of_the_cluster_that_wait()
    {
        using var line = new SlowLine();
        var session = new NodeSession(line, frames: null, new Peer(null!, null!, null!), new ServerLimits(), TimeProvider.System);
        ChannelQueue cluster = null!;
        session.Open(ConnectionChannel.Of(outgoing =>
        {
            cluster = outgoing;
            return new DeafEnd();
        }));

        Assert.True(cluster.TryAdd("gossip 1"u8.ToArray(), isUrgent: false));
        await line.Writing.Task.WaitAsync(SeedFixture.Patience, TestContext.Current.CancellationToken);
        Assert.True(cluster.TryAdd("gossip 2"u8.ToArray(), isUrgent: false));
        Assert.True(cluster.TryAdd("gossip 3"u8.ToArray(), isUrgent: true));
        Assert.True(session.Send("task"u8.ToArray()));
        Assert.True(session.Send("cancel"u8.ToArray()));
        line.GoOn.SetResult();
        await session.End();

        Assert.Equal(["gossip 1", "task", "cancel"], line.Said.Take(3));
    }

    /// <summary>A WebSocket whose first send blocks until the test releases it.</summary>
    private sealed class SlowLine : WebSocket
    {
        public TaskCompletionSource Writing { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource GoOn { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public List<string> Said { get; } = [];

        public override WebSocketCloseStatus? CloseStatus => null;

        public override string? CloseStatusDescription => null;

        public override WebSocketState State => WebSocketState.Open;

        public override string? SubProtocol => null;

        public override async Task SendAsync(ArraySegment<byte> buffer, WebSocketMessageType messageType, bool endOfMessage, CancellationToken cancellationToken)
        {
            Said.Add(Encoding.UTF8.GetString(buffer));
            Writing.TrySetResult();
            await GoOn.Task;
        }

        public override void Abort()
        {
        }

        public override Task CloseAsync(WebSocketCloseStatus closeStatus, string? statusDescription, CancellationToken cancellationToken) => Task.CompletedTask;

        public override Task CloseOutputAsync(WebSocketCloseStatus closeStatus, string? statusDescription, CancellationToken cancellationToken) => Task.CompletedTask;

        public override Task<WebSocketReceiveResult> ReceiveAsync(ArraySegment<byte> buffer, CancellationToken cancellationToken) => throw new NotSupportedException();

        public override void Dispose()
        {
        }
    }

    private sealed class DeafEnd : IChannelEnd
    {
        public void Receive(ReadOnlyMemory<byte> frame)
        {
        }

        public void ReceiveTooLong(long bytes)
        {
        }

        public void End()
        {
        }
    }
}
