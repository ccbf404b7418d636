namespace FedActors.Network.Client;

/// <summary>Runs one background task at a time. Starting a new task cancels the previous one. Thread-safe.</summary>
internal sealed class LatestTask : IAsyncDisposable
{
    private readonly Lock _lock = new();
    private CancellationTokenSource? _present;
    private Task _working = Task.CompletedTask;

    /// <summary>Cancels the current work and starts the given work.</summary>
    public void Begin(Func<CancellationToken, Task> work)
    {
        lock (_lock)
        {
            _present?.Cancel();
            CancellationToken cancellation = (_present = new CancellationTokenSource()).Token;
            _working = Task.WhenAll(_working, Task.Run(() => work(cancellation), CancellationToken.None));
        }
    }

    public void Rest()
    {
        lock (_lock)
        {
            _present?.Cancel();
        }
    }

    public async ValueTask DisposeAsync()
    {
        Rest();
        await _working;
    }
}
