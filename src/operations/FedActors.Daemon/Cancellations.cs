namespace FedActors.Daemon;

internal static class Cancellations
{
    /// <summary>Completes when the token is cancelled. It throws no exception, which would slow a stop down.</summary>
    /// <param name="done">Cancels the wait.</param>
    public static async Task WhenCancelled(this CancellationToken token, CancellationToken done)
    {
        var cancelled = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using CancellationTokenRegistration registration = token.Register(cancelled.SetResult);
        await cancelled.Task.WaitAsync(done);
    }
}
