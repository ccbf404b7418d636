using System.Net;
using System.Net.Sockets;

namespace FedActors.Cli.Live;

/// <summary>
/// One site's link in a live scenario: a proxy on loopback that leads only to the scenario's seed node. A cut holds the bytes
/// back and closes nothing, which is how TCP presents lost packets to both ends.
/// </summary>
internal sealed class LiveLink : IDisposable
{
    private const int BufferBytes = 1 << 16;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _closing = new();
    private volatile LinkDirection _cut;

    public LiveLink(int seedPort)
    {
        _listener.Start();
        _ = AcceptAsync(seedPort);
    }

    /// <summary>The setting that makes a node use this link.</summary>
    public string Setting => $"node.proxy=\"http://{_listener.LocalEndpoint}\"";

    public LinkDirection Cut { get => _cut; set => _cut = value; }

    public void Dispose()
    {
        _closing.Cancel();
        _listener.Dispose();
    }

    private static bool IsClosed(Exception error) =>
        error is IOException or SocketException or OperationCanceledException or InvalidOperationException;

    private async Task AcceptAsync(int seedPort)
    {
        try
        {
            while (true)
            {
                _ = CarryAsync(await _listener.AcceptTcpClientAsync(_closing.Token), seedPort);
            }
        }
        catch (Exception error) when (IsClosed(error))
        {
            // The scenario has ended.
        }
    }

    private async Task CarryAsync(TcpClient accepted, int seedPort)
    {
        using TcpClient node = accepted, seed = new();
        try
        {
            node.NoDelay = seed.NoDelay = true;
            await SkipRequestAsync(node.GetStream());
            await WaitAsync(LinkDirection.Both);
            await seed.ConnectAsync(IPAddress.Loopback, seedPort, _closing.Token);
            await node.GetStream().WriteAsync("HTTP/1.1 200 OK\r\n\r\n"u8.ToArray(), _closing.Token);
            await Task.WhenAny(
                CopyAsync(node.GetStream(), seed.GetStream(), LinkDirection.Up),
                CopyAsync(seed.GetStream(), node.GetStream(), LinkDirection.Down));
        }
        catch (Exception error) when (IsClosed(error))
        {
            // One end is down, and the other sees its connection close.
        }
    }

    /// <summary>Reads the CONNECT request up to its empty line. The destination that it names is not used.</summary>
    private async Task SkipRequestAsync(NetworkStream node)
    {
        byte[] next = new byte[1];
        for (int breaks = 0; breaks < 4; breaks = (char)next[0] is '\r' or '\n' ? breaks + 1 : 0)
        {
            await node.ReadExactlyAsync(next, _closing.Token);
        }
    }

    private async Task CopyAsync(NetworkStream from, NetworkStream to, LinkDirection direction)
    {
        byte[] buffer = new byte[BufferBytes];
        try
        {
            for (int count; (count = await from.ReadAsync(buffer, _closing.Token)) > 0;)
            {
                await WaitAsync(direction);
                await to.WriteAsync(buffer.AsMemory(0, count), _closing.Token);
            }
        }
        catch (Exception error) when (IsClosed(error))
        {
            // A reset is passed on like a close.
        }

        // TCP delivers a close only while both directions work.
        await WaitAsync(LinkDirection.Both);
    }

    private async Task WaitAsync(LinkDirection direction)
    {
        while ((_cut & direction) != LinkDirection.None)
        {
            await Task.Delay(PollInterval, _closing.Token);
        }
    }
}
