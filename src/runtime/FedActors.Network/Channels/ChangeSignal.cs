namespace FedActors.Network.Channels;

/// <summary>Wakes everybody who waits for some state to change. Thread-safe.</summary>
internal sealed class ChangeSignal
{
    private TaskCompletionSource _next = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes at the next change. Read it before reading the state.</summary>
    public Task Next => Volatile.Read(ref _next).Task;

    public void Raise() => Interlocked.Exchange(ref _next, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
}

/// <summary>Lets one loop wait for a signal without missing a change that happens between two waits.</summary>
internal sealed class ChangeWatch(ChangeSignal signal)
{
    private Task _next = signal.Next;

    /// <summary>Waits for a change since the last call. Running out of time is not an error.</summary>
    public async Task WaitAsync(TimeSpan timeMax, CancellationToken cancellation)
    {
        await _next.WaitAsync(timeMax, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellation.ThrowIfCancellationRequested();
        _next = signal.Next;
    }
}
