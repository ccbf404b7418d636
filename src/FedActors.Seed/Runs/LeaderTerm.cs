namespace FedActors.Seed.Runs;

/// <summary>One epoch of this seed node's leadership and its active runs. Thread-safe.</summary>
internal sealed class LeaderTerm(SeedServices seed, Epoch epoch)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _over = new();
    private readonly List<RunScope> _runs = [];
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public SeedServices Seed => seed;

    public Epoch Epoch => epoch;

    /// <summary>Cancelled when this seed node loses leadership.</summary>
    public CancellationToken Over => _over.Token;

    /// <summary>The active runs, in the order in which they began.</summary>
    public IReadOnlyList<RunScope> Runs => _gate.Read<RunScope[]>(() => [.. _runs]);

    /// <summary>
    /// One lock for each schema, so that runs with the same columns compute their secure column sums one at a time.
    /// </summary>
    public ConcurrentDictionary<string, SemaphoreSlim> MaskedSums { get; } = new(StringComparer.Ordinal);

    /// <summary>
    /// Completes when a run finishes or an operator sends a command. Read this property before reading the state that may
    /// change.
    /// </summary>
    public Task Changed => Volatile.Read(ref _changed).Task;

    /// <summary>
    /// Waits at most one second for the change. The timeout is needed because an operator may have sent a command to another
    /// seed node.
    /// </summary>
    public static async Task WaitAsync(Task changed, CancellationToken cancellation)
    {
        await changed.WaitAsync(PollInterval, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellation.ThrowIfCancellationRequested();
    }

    /// <summary>Runs a short action whose effect is visible to nodes or operators, unless the leadership term is over.</summary>
    /// <exception cref="OperationCanceledException">The term is over.</exception>
    public void WhileLeading(Action change)
    {
        lock (_gate)
        {
            Over.ThrowIfCancellationRequested();
            change();
        }
    }

    public void Add(RunScope run) => WhileLeading(() => _runs.Add(run));

    public void Remove(RunScope run)
    {
        _gate.Read(() => _runs.Remove(run));
        NotifyChanged();
    }

    public void NotifyChanged() =>
        Interlocked.Exchange(ref _changed,
            new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();

    /// <summary>Gives up the lease and waits until the term is over.</summary>
    /// <exception cref="OperationCanceledException">Always, once the term is over.</exception>
    public Task ResignAsync(string reason)
    {
        seed.Resign(epoch, reason);
        return Task.Delay(Timeout.InfiniteTimeSpan, Over);
    }

    /// <summary>
    /// Ends the leadership term. Afterwards, no run makes decisions or sends messages. The runs' steps finish on other threads.
    /// </summary>
    public void End(string reason)
    {
        lock (_gate)
        {
            _ = _over.CancelAsync();
            _runs.ForEach(run => run.StepDown(reason));
        }
    }
}
