namespace FedActors.Seed.Runs;

/// <summary>One epoch in which this seed leads, and the runs under way in it. Safe for many threads.</summary>
internal sealed class LeaderTerm(SeedServices seed, Epoch epoch)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _over = new();
    private readonly List<RunScope> _runs = [];
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public SeedServices Seed => seed;

    public Epoch Epoch => epoch;

    /// <summary>Cancelled when this seed stops leading.</summary>
    public CancellationToken Over => _over.Token;

    /// <summary>The runs under way, in the order in which they began.</summary>
    public IReadOnlyList<RunScope> Runs => _gate.Read<RunScope[]>(() => [.. _runs]);

    /// <summary>A lock for each set of columns that masked runs add up, by its schema.</summary>
    public ConcurrentDictionary<string, SemaphoreSlim> MaskedSums { get; } = new(StringComparer.Ordinal);

    /// <summary>
    /// Completes when a run has finished or an operator has asked for something. Take it before reading what may change.
    /// </summary>
    public Task Changed => Volatile.Read(ref _changed).Task;

    /// <summary>Waits for that change, or for a second: an operator may have asked at another seed.</summary>
    public static async Task WaitAsync(Task changed, CancellationToken cancellation)
    {
        await changed.WaitAsync(PollInterval, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellation.ThrowIfCancellationRequested();
    }

    /// <summary>Makes a quick change that nodes or operators can see, unless the term is over.</summary>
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

    /// <summary>Gives up the lease, and waits until the term is over.</summary>
    /// <exception cref="OperationCanceledException">Always, then.</exception>
    public Task ResignAsync(string reason)
    {
        seed.Resign(epoch, reason);
        return Task.Delay(Timeout.InfiniteTimeSpan, Over);
    }

    /// <summary>From now on no run decides or sends anything. Their steps end on other threads.</summary>
    public void End(string reason)
    {
        lock (_gate)
        {
            _ = _over.CancelAsync();
            _runs.ForEach(run => run.StepDown(reason));
        }
    }
}
