namespace FedActors.Daemon;

/// <summary>
/// The one list of a process's background work. A stop cancels all of it and waits for it, so that nothing writes to the
/// process's state afterwards. Thread-safe.
/// </summary>
internal sealed class BackgroundWork(ILogger log, TimeProvider time)
{
    // The token source is never disposed: it has no timer, and late work may still read its token.
    private readonly CancellationTokenSource _stopping = new();

    // The value says whether a stop waits for the task without a limit.
    private readonly ConcurrentDictionary<Task, bool> _open = [];

    public CancellationToken Stopping => _stopping.Token;

    /// <summary>Runs work that blocks, such as the start of a trainer process, without occupying the thread pool.</summary>
    public static Task<T> OnOwnThread<T>(Func<T> work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <inheritdoc cref="OnOwnThread{T}"/>
    public static Task OnOwnThread(Action work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>Lists a task whose owner handles its failure.</summary>
    /// <param name="isEssential">Whether a stop must never abandon the task.</param>
    public TTask Add<TTask>(TTask work, bool isEssential = false)
        where TTask : Task
    {
        _open[work] = isEssential;
        work.ContinueWith(
            done => _open.TryRemove(done, out _), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default);
        return work;
    }

    /// <summary>Starts work that nobody awaits. Its failure is logged.</summary>
    public Task Start(Func<Task> work) => Add(Task.Run(async () =>
    {
        try
        {
            await work();
        }
        catch (Exception error)
        {
            LogLevel level = error is OperationCanceledException ? LogLevel.Debug : LogLevel.Warning;
            log.Event(level, "trouble", $"background work has failed: {HostFailure.MessageOf(error)}");
        }
    }));

    public Task CancelAsync() => _stopping.CancelAsync();

    /// <summary>Cancels all work and waits for it, including the work that it starts meanwhile.</summary>
    /// <param name="patience">How long the other work may take once the essential work has ended.</param>
    /// <param name="abandoned">Reports that work was left unfinished; null for a general warning.</param>
    public async Task DrainAsync(TimeSpan patience, Action? abandoned = null)
    {
        await CancelAsync();
        await WaitAsync(onlyEssential: true, CancellationToken.None);
        using var limit = new CancellationTokenSource(patience, time);
        await WaitAsync(onlyEssential: false, limit.Token);
        if (limit.IsCancellationRequested && ListUnfinished(onlyEssential: false) is [_, ..])
        {
            _open.Clear();
            abandoned ??= () =>
                log.Event(LogLevel.Warning, "trouble", $"background work is abandoned after {patience.TotalSeconds} s");
            abandoned();
        }
    }

    private async Task WaitAsync(bool onlyEssential, CancellationToken limit)
    {
        while (!limit.IsCancellationRequested && ListUnfinished(onlyEssential) is [_, ..] unfinished)
        {
            await Task.WhenAll(unfinished).WaitAsync(limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private Task[] ListUnfinished(bool onlyEssential)
    {
        foreach (Task done in _open.Keys.Where(task => task.IsCompleted))
        {
            _open.TryRemove(done, out _);
        }

        // A task lists its successor before it ends, so an atomic snapshot has at least one of the two.
        return [.. from each in _open.ToArray() where each.Value || !onlyEssential select each.Key];
    }
}
