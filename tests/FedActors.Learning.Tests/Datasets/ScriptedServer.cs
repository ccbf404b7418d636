using System.Net;
using System.Net.Sockets;
using System.Text;

namespace FedActors.Learning.Tests.Datasets;

/// <summary>A loopback HTTP server that answers the nth request with the nth script, and records the requests.</summary>
internal sealed class ScriptedServer : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly Queue<Func<long?, byte[]>> _scripts;
    private readonly List<TcpClient> _connections = [];
    private readonly Thread _thread;

    /// <param name="scripts">
    /// Each script receives the start of the requested range, or null, and returns the raw response. The connection is then
    /// closed.
    /// </param>
    public ScriptedServer(params Func<long?, byte[]>[] scripts)
    {
        _scripts = new Queue<Func<long?, byte[]>>(scripts);
        _listener.Start();
        _thread = new Thread(Serve) { IsBackground = true };
        _thread.Start();
    }

    public Uri Address => new($"http://127.0.0.1:{((IPEndPoint)_listener.LocalEndpoint).Port}/set/");

    /// <summary>Whether connections stay open after the response, without sending more data.</summary>
    public bool FallsSilent { get; init; }

    /// <summary>The path and range start of every request, in order.</summary>
    public List<(string Path, long? From)> Requests { get; } = [];

    public static byte[] Answer(string status, byte[] body, string headers = "", int? cutAfter = null) =>
        [.. Encoding.ASCII.GetBytes($"HTTP/1.1 {status}\r\nContent-Length: {body.Length}\r\nConnection: close\r\n{headers}\r\n"),
            .. body.Take(cutAfter ?? body.Length)];

    /// <summary>
    /// Returns a script that sends the body or the requested range, optionally closing the connection after some bytes.
    /// </summary>
    public static Func<long?, byte[]> Ranged(byte[] body, int? cutAfter = null) => from => from is not { } start
        ? Answer("200 OK", body, cutAfter: cutAfter)
        : Answer("206 Partial Content", body[(int)start..], $"Content-Range: bytes {start}-{body.Length - 1}/{body.Length}\r\n", cutAfter);

    public static Func<long?, byte[]> Always(string status) => _ => Answer(status, []);

    public void Dispose()
    {
        _listener.Stop();
        _thread.Join();
        _connections.ForEach(c => c.Dispose());
    }

    private void Serve()
    {
        while (true)
        {
            try
            {
                TcpClient connection = _listener.AcceptTcpClient();
                _connections.Add(connection);
                Reply(connection.GetStream());
                if (!FallsSilent) { connection.Dispose(); }
            }
            catch (Exception error) when (error is SocketException or InvalidOperationException)
            {
                // The server was disposed before or during the wait.
                return;
            }
            catch (IOException)
            {
                // The client disconnected during a response. Continue with the next request.
            }
        }
    }

    private void Reply(NetworkStream stream)
    {
        using var reader = new StreamReader(stream, Encoding.ASCII, leaveOpen: true);
        string path = (reader.ReadLine() ?? "").Split(' ').ElementAtOrDefault(1) ?? "";
        long? from = null;
        for (string? line = reader.ReadLine(); !string.IsNullOrEmpty(line); line = reader.ReadLine())
        {
            if (line.StartsWith("Range: bytes=", StringComparison.OrdinalIgnoreCase)) { from = long.Parse(line[13..].TrimEnd('-')); }
        }

        Func<long?, byte[]> script;
        lock (Requests)
        {
            Requests.Add((path, from));
            script = _scripts.Count > 0 ? _scripts.Dequeue() : Always("410 Gone");
        }

        stream.Write(script(from));
    }
}
