namespace FedActors.Jobs;

internal static class OwnThread
{
    // The caller's code must not continue on this thread, which would keep it alive.
    private const TaskCreationOptions Options =
        TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously;

    /// <summary>Runs blocking work without holding a thread of the application's pool.</summary>
    public static Task<T> Run<T>(Func<T> work) =>
        Task.Factory.StartNew(work, CancellationToken.None, Options, TaskScheduler.Default);
}
