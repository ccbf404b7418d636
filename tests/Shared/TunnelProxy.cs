using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Shared;

/// <summary>
/// A loopback HTTP proxy that connects every CONNECT tunnel to one loopback port, whatever host is requested, and records the
/// traffic.
/// </summary>
internal sealed class TunnelProxy : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stopping = new();
    private readonly ConcurrentBag<Task> _tunnels = [];
    private readonly MemoryStream _seen = new();
    private readonly int _targetPort;
    private readonly Task _accepting;

    public TunnelProxy(int targetPort)
    {
        _targetPort = targetPort;
        _listener.Start();
        _accepting = AcceptAsync();
    }

    /// <summary>The proxy's address, without credentials.</summary>
    public string Address => $"http://127.0.0.1:{((IPEndPoint)_listener.LocalEndpoint).Port}";

    /// <summary>The required USER:PASSWORD, or null to allow everyone.</summary>
    public string? Credentials { get; init; }

    /// <summary>The authentication schemes that the proxy names before Basic, but never accepts.</summary>
    public string[] OtherSchemes { get; init; } = [];

    /// <summary>The status code to return instead of opening a tunnel, or null.</summary>
    public int? Refusal { get; init; }

    /// <summary>How long each tunnel takes to open.</summary>
    public TimeSpan Delay { get; init; }

    /// <summary>The host and port of each tunnel that was opened.</summary>
    public ConcurrentQueue<string> Targets { get; } = new();

    /// <summary>All tunnelled bytes in both directions, as Latin-1 text.</summary>
    public string Seen
    {
        get
        {
            lock (_seen)
            {
                return Encoding.Latin1.GetString(_seen.ToArray());
            }
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _accepting;
        _listener.Dispose();
        await Task.WhenAll(_tunnels);
        _stopping.Dispose();
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                _tunnels.Add(ServeAsync(await _listener.AcceptTcpClientAsync(_stopping.Token)));
            }
        }
        catch (Exception error) when (error is OperationCanceledException or SocketException or ObjectDisposedException)
        {
            // The listener was closed on purpose.
        }
    }

    private async Task ServeAsync(TcpClient client)
    {
        using var server = new TcpClient();
        using (client)
        {
            try
            {
                NetworkStream near = client.GetStream();
                while (await ReadHeadAsync(near) is { } head)
                {
                    int status = Refusal ?? (IsKnown(head) ? 200 : 407);
                    string demand = status == 407 ? "Proxy-Authenticate: Basic realm=\"tests\"\r\nContent-Length: 0\r\n" : status == 200 ? "" : "Content-Length: 0\r\n";
                    if (status != 200)
                    {
                        demand = string.Concat(OtherSchemes.Select(scheme => $"Proxy-Authenticate: {scheme}\r\n")) + demand;
                        await near.WriteAsync(Encoding.ASCII.GetBytes($"HTTP/1.1 {status} No\r\n{demand}\r\n"), _stopping.Token);
                        continue;
                    }

                    Targets.Enqueue(head.Split(' ')[1]);
                    await Task.Delay(Delay, _stopping.Token);
                    await server.ConnectAsync(IPAddress.Loopback, _targetPort, _stopping.Token);
                    await near.WriteAsync("HTTP/1.1 200 Connection established\r\n\r\n"u8.ToArray(), _stopping.Token);
                    await Task.WhenAny(CarryAsync(near, server.GetStream()), CarryAsync(server.GetStream(), near));
                    return;
                }
            }
            catch (Exception error) when (error is IOException or SocketException or OperationCanceledException)
            {
                // If one side fails, both are closed.
            }
        }
    }

    private bool IsKnown(string head) =>
        Credentials is null || head.Contains($"Proxy-Authorization: Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes(Credentials))}\r\n", StringComparison.OrdinalIgnoreCase);

    private async Task<string?> ReadHeadAsync(NetworkStream stream)
    {
        var head = new StringBuilder();
        var one = new byte[1];
        while (await stream.ReadAsync(one, _stopping.Token) > 0)
        {
            head.Append((char)one[0]);
            if (head.Length >= 4 && head.ToString(head.Length - 4, 4) == "\r\n\r\n")
            {
                return head.ToString();
            }
        }

        return null;
    }

    private async Task CarryAsync(NetworkStream from, NetworkStream to)
    {
        var buffer = new byte[1 << 14];
        int count;
        try
        {
            while ((count = await from.ReadAsync(buffer, _stopping.Token)) > 0)
            {
                lock (_seen)
                {
                    _seen.Write(buffer, 0, count);
                }

                await to.WriteAsync(buffer.AsMemory(0, count), _stopping.Token);
            }
        }
        catch (Exception error) when (error is IOException or SocketException or OperationCanceledException or ObjectDisposedException)
        {
            // The other direction ends with this one.
        }
    }
}
