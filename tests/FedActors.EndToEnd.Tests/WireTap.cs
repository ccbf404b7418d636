using System.Buffers.Binary;
using System.Buffers.Text;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.RegularExpressions;
using FedActors.Network.Identity;

namespace FedActors.EndToEnd.Tests;

/// <summary>
/// A TLS-terminating proxy that records the plain text that a test's nodes send to their seed node. It uses the seed node's kit
/// towards each node, and that node's kit towards the seed node.
/// </summary>
internal sealed partial class WireTap : IDisposable
{
    // The number of bytes that consecutive results share, so that a value split between two results is still found.
    private const int Overlap = 32;

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stopping = new();
    private readonly ConcurrentQueue<Recording> _recordings = new();
    private readonly Cluster _cluster;
    private readonly SiteKit _seed;
    private readonly string[] _nodes;

    public WireTap(Cluster cluster, int nodes)
    {
        (_cluster, _seed) = (cluster, SiteKit.Load(cluster.KitOf("seed-1")));
        _nodes = [.. Enumerable.Range(0, nodes).Select(number => $"node-{number}")];
        _listener.Start();
        Address = $"https://localhost:{((IPEndPoint)_listener.LocalEndpoint).Port}";
        _ = AcceptAsync(_stopping.Token);
    }

    /// <summary>The address that the nodes must connect to and the seed node must advertise.</summary>
    public string Address { get; }

    /// <summary>
    /// Returns the bytes sent on each connection since the last call, and the decoded contents of base64 fields such as inline
    /// updates.
    /// </summary>
    public List<(string Node, byte[] Bytes)> Take() =>
    [
        .. from recording in _recordings
           let sent = recording.Take()
           from bytes in Decoded(sent).Prepend(sent)
           select (recording.Node, bytes),
    ];

    /// <inheritdoc/>
    public void Dispose()
    {
        _stopping.Cancel();
        _listener.Dispose();
        _stopping.Dispose();
    }

    private static IEnumerable<byte[]> Decoded(byte[] sent) => Base64Field()
        .Matches(Encoding.Latin1.GetString(sent).Replace("\\u002B", "+", StringComparison.Ordinal))
        .Select(field => field.Groups[1].Value).Where(text => Base64.IsValid(text)).Select(Convert.FromBase64String);

    // Excludes signatures, certificates and hexadecimal digests, whose random bytes would occasionally match a short pattern.
    [GeneratedRegex("""(?<!"signature"|"certificate"):"(?![0-9a-f]+")([A-Za-z0-9+/=]{16,})(?=")""")]
    private static partial Regex Base64Field();

    private static bool IsEnd(Exception error) =>
        error is IOException or SocketException or OperationCanceledException or ObjectDisposedException or AuthenticationException;

    private async Task AcceptAsync(CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            _ = CarryAsync(await _listener.AcceptTcpClientAsync(stopping), stopping);
        }
    }

    private async Task CarryAsync(TcpClient client, CancellationToken stopping)
    {
        using TcpClient accepted = client;
        using var server = new TcpClient { NoDelay = true };
        accepted.NoDelay = true;
        try
        {
            await using var near = new SslStream(accepted.GetStream());
            await near.AuthenticateAsServerAsync(
                new SslServerAuthenticationOptions
                {
                    ServerCertificateContext = _seed.TlsContext,
                    ClientCertificateRequired = true,
                    RemoteCertificateValidationCallback = (_, shown, _, _) =>
                        _seed.Anchors.ChainFault(shown as X509Certificate2, forServer: false) is null,
                },
                stopping);
            string node = _nodes.Single(name => name == PeerIdentity.Read((X509Certificate2)near.RemoteCertificate!)!.Name);
            await server.ConnectAsync(IPAddress.Loopback, _cluster.Port(), stopping);
            await using var far = new SslStream(server.GetStream());
            await far.AuthenticateAsClientAsync(
                new SslClientAuthenticationOptions
                {
                    TargetHost = "localhost",
                    ClientCertificateContext = SiteKit.Load(_cluster.KitOf(node)).TlsContext,
                    RemoteCertificateValidationCallback = (_, shown, _, _) => _seed.Certificate.Equals(shown),
                },
                stopping);
            var recording = new Recording(node);
            _recordings.Enqueue(recording);
            await Task.WhenAny(RecordAsync(near, far, recording, stopping), far.CopyToAsync(near, stopping));
        }
        catch (Exception error) when (IsEnd(error))
        {
            // One side has disconnected, so the other is closed too.
        }
    }

    private static async Task RecordAsync(Stream from, Stream to, Recording recording, CancellationToken stopping)
    {
        byte[] buffer = new byte[1 << 14];
        for (int count; (count = await from.ReadAsync(buffer, stopping)) > 0;)
        {
            recording.Add(buffer.AsSpan(0, count));
            await to.WriteAsync(buffer.AsMemory(0, count), stopping);
        }
    }

    /// <summary>
    /// Records one connection: raw HTTP/1.1, and after an upgrade the unmasked payloads of the WebSocket frames.
    /// </summary>
    private sealed class Recording(string node)
    {
        private readonly Lock _gate = new();
        private readonly List<byte> _plain = [];
        private byte[] _pending = [];
        private bool _isUpgraded;
        private int _taken;

        public string Node => node;

        public void Add(ReadOnlySpan<byte> bytes)
        {
            lock (_gate)
            {
                if (_isUpgraded)
                {
                    _pending = [.. _pending, .. bytes];
                    while (Unmask() is > 0 and var length)
                    {
                        _pending = _pending[length..];
                    }

                    return;
                }

                // A client sends no frame before its upgrade is answered, so the request ends at the end of a read.
                _plain.AddRange(bytes);
                ReadOnlySpan<byte> all = CollectionsMarshal.AsSpan(_plain);
                _isUpgraded = all.EndsWith("\r\n\r\n"u8) && all.IndexOf("Sec-WebSocket-Key:"u8) >= 0;
            }
        }

        public byte[] Take()
        {
            lock (_gate)
            {
                byte[] fresh = _taken == _plain.Count ? [] : [.. _plain.Skip(_taken - Overlap)];
                _taken = _plain.Count;
                return fresh;
            }
        }

        /// <returns>The length of the first pending frame, or 0 if it is incomplete.</returns>
        private int Unmask()
        {
            int size = _pending.Length < 2 ? 0 : _pending[1] & 0x7F;
            int mask = size switch { 126 => 4, 127 => 10, _ => 2 }, start = mask + 4;
            if (_pending.Length < start)
            {
                return 0;
            }

            size = size switch
            {
                126 => BinaryPrimitives.ReadUInt16BigEndian(_pending.AsSpan(2)),
                127 => (int)BinaryPrimitives.ReadInt64BigEndian(_pending.AsSpan(2)),
                _ => size,
            };
            if (_pending.Length < start + size)
            {
                return 0;
            }

            _plain.AddRange(Enumerable.Range(0, size).Select(i => (byte)(_pending[start + i] ^ _pending[mask + (i % 4)])));
            return start + size;
        }
    }
}
