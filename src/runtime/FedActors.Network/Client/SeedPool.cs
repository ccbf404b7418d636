using System.Net;

namespace FedActors.Network.Client;

/// <summary>The HTTP connections to one seed node with one certificate. Thread-safe.</summary>
internal sealed class SeedPool : IDisposable
{
    private static readonly TimeSpan PooledLifetime = TimeSpan.FromMinutes(5);

    // Gateways forget idle connections without telling either end, and a request on such a connection would have to time out.
    private static readonly TimeSpan PooledIdle = TimeSpan.FromSeconds(6);

    private readonly Lock _counting = new();
    private readonly HttpMessageInvoker _control, _bulk;
    private int _idle;

    public SeedPool(OpenAttempts attempts, int bulkConnectionsMax) =>
        (Attempts, _control, _bulk) = (attempts, Pool(int.MaxValue, null), Pool(bulkConnectionsMax, () => CountIdle(-1)));

    public OpenAttempts Attempts { get; }

    /// <summary>
    /// An estimate, because the handler does not tell. If it is wrong, a request dials by itself or once too often.
    /// </summary>
    public bool HasIdleConnection => Volatile.Read(ref _idle) > 0;

    public async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, bool isBulk, CancellationToken cancellation)
    {
        CountIdle(isBulk ? -1 : 0);
        HttpResponseMessage response = await (isBulk ? _bulk : _control).SendAsync(request, cancellation);
        CountIdle(isBulk && response.StatusCode != HttpStatusCode.SwitchingProtocols ? 1 : 0);
        return response;
    }

    public void Dispose()
    {
        _control.Dispose();
        _bulk.Dispose();
    }

    private void CountIdle(int change)
    {
        lock (_counting)
        {
            _idle = Math.Max(0, _idle + change);
        }
    }

    private HttpMessageInvoker Pool(int connectionsMax, Action? closed) => new(new SocketsHttpHandler
    {
        ConnectCallback = (_, cancellation) => ConnectAsync(closed, cancellation),
        PooledConnectionLifetime = PooledLifetime,
        PooledConnectionIdleTimeout = PooledIdle,
        MaxConnectionsPerServer = connectionsMax,
        ResponseDrainTimeout = TimeSpan.FromSeconds(2),
        Expect100ContinueTimeout = TimeSpan.FromSeconds(1),
        AllowAutoRedirect = false,
        UseCookies = false,
        UseProxy = false,
        AutomaticDecompression = DecompressionMethods.None,
        ActivityHeadersPropagator = null,
    });

    private async ValueTask<Stream> ConnectAsync(Action? closed, CancellationToken cancellation)
    {
        DialAttempt attempt = Attempts.Take(isForRequest: true);
        try
        {
            SeedStream connection = await attempt.Connection.WaitAsync(cancellation);
            connection.Closed = closed;
            return connection;
        }
        catch (OperationCanceledException)
        {
            Attempts.Keep(attempt);
            throw;
        }
    }
}
