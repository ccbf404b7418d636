using System.Net;
using System.Text;
using Shared;

namespace FedActors.Bench.Rounds;

/// <summary>A loopback server that accepts any request from an exporter and responds like MLflow.</summary>
internal sealed class AnsweringServer : IDisposable
{
    private static readonly byte[] s_answer = Encoding.UTF8.GetBytes("""{"experiment":{"experiment_id":"0"},"run":{"info":{"run_id":"1"}}}""");

    private readonly HttpListener _listener = new();
    private readonly Thread _thread;
    private int _requests;

    public AnsweringServer()
    {
        Address = $"http://127.0.0.1:{FreePorts.Take()}";
        _listener.Prefixes.Add($"{Address}/");
        _listener.Start();
        _thread = new Thread(Serve) { IsBackground = true };
        _thread.Start();
    }

    public string Address { get; }

    /// <summary>The number of requests received.</summary>
    public int Requests => Volatile.Read(ref _requests);

    public void Dispose()
    {
        _listener.Close();
        _thread.Join();
    }

    private void Serve()
    {
        try
        {
            while (true)
            {
                HttpListenerContext request = _listener.GetContext();
                request.Request.InputStream.CopyTo(Stream.Null);
                Interlocked.Increment(ref _requests);
                request.Response.Close(s_answer, willBlock: true);
            }
        }
        catch (Exception error) when (error is HttpListenerException or ObjectDisposedException)
        {
            // The listener was closed.
        }
    }
}
