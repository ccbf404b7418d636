namespace FedActors.Seed.Leadership;

/// <summary>Callbacks for leadership changes. They run on the driver's thread and must return quickly.</summary>
internal interface ILeadershipHost
{
    void Lead(Epoch epoch);

    void StepDown(Epoch epoch, string reason);

    /// <summary>
    /// Called when another seed node is the leader. The host must redirect nodes to the leader and monitor the leader's
    /// process.
    /// </summary>
    void Follow(SeedIncarnation leader, string address, Epoch epoch);

    void NoLeader(string reason);

    void Report(LeadershipEvent happened);
}

/// <summary>
/// Drives a <see cref="LeadershipMachine"/> in real time on two dedicated threads: one steps the machine and runs its timers,
/// and the other makes the blocking store calls. Dedicated threads ensure that a busy seed node can still renew its lease.
/// </summary>
internal sealed class LeadershipDriver : IDisposable
{
    // The capacity of the input queue. Only one lease claim is in flight at a time and leader notifications are rare, so a
    // longer queue indicates a bug.
    private const int WaitingMax = 4096;

    private readonly LeadershipMachine _machine;
    private readonly Func<Instant> _clock;
    private readonly LeaseAsker _asker;
    private readonly BlockingCollection<Action<ILeadershipHost>> _inputs = new(WaitingMax);
    private readonly Instant?[] _timers = new Instant?[Enum.GetValues<LeadershipTimer>().Length];
    private readonly List<LeadershipEffect> _effects = [];
    private volatile bool _isClosed;

    /// <param name="machine">The state machine; used only on this driver's thread.</param>
    /// <param name="lease">The lease store; used by one thread only.</param>
    public LeadershipDriver(
        LeadershipMachine machine, ILeaseStore lease, SeedIncarnation self, string address, TimeSpan timeToLive,
        Func<Instant> clock)
    {
        (_machine, _clock) = (machine, clock);
        _asker = new LeaseAsker(lease, self, address, timeToLive, clock, Tell);
    }

    /// <returns>A task that completes when the driver has been disposed of, and calls the host no more.</returns>
    public Task Start(ILeadershipHost host)
    {
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Tell(new LeadershipInput.Start());
        _asker.Start();
        new Thread(() =>
        {
            Run(host);
            ended.SetResult();
        })
        {
            IsBackground = true, Name = "leadership", Priority = ThreadPriority.AboveNormal,
        }.Start();
        return ended.Task;
    }

    public void Tell(LeadershipInput input) => Do(host => Step(input, host));

    /// <summary>
    /// Releases the lease if it is held, stops trying to acquire it, and waits for the store to confirm the release.
    /// </summary>
    /// <returns>Whether the store responded in time. If not, the lease expires on its own.</returns>
    public async Task<bool> StopAsync(TimeSpan patience)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Tell(new LeadershipInput.Stop());

        // Pass through both queues twice: wait for any lease claim in flight, process its response, then wait for the resulting
        // release.
        Do(_ => _asker.Ask(() => Do(_ => _asker.Ask(done.SetResult))));
        await done.Task.WaitAsync(patience).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return done.Task.IsCompleted;
    }

    /// <summary>
    /// After <see cref="StopAsync"/>, returns the address of the new leader, or null if none took the lease in time.
    /// </summary>
    public Task<string?> FindSuccessorAsync(TimeSpan patience) => _asker.FindSuccessorAsync(patience);

    /// <summary>Stops both threads without waiting for a claim in flight.</summary>
    public void Dispose()
    {
        _isClosed = true;
        _inputs.TryAdd(_ => { });
        _asker.Dispose();
    }

    /// <summary>
    /// The driver's main loop. Expired timers are handled before inputs, so that lease expiry is never handled late.
    /// </summary>
    private void Run(ILeadershipHost host)
    {
        while (!_isClosed)
        {
            int due = Array.FindIndex(_timers, timer => timer <= _clock());
            if (due >= 0)
            {
                _timers[due] = null;
                Step(new LeadershipInput.TimerDue((LeadershipTimer)due), host);
            }
            else if (_inputs.TryTake(out Action<ILeadershipHost>? next, UntilNextTimer()))
            {
                next(host);
            }
        }
    }

    private void Do(Action<ILeadershipHost> action) => Invariant.Require(_inputs.TryAdd(action));

    private void Step(LeadershipInput input, ILeadershipHost host)
    {
        _effects.Clear();
        _machine.Step(_clock(), input, _effects);
        foreach (LeadershipEffect effect in _effects)
        {
            Perform(effect, host);
        }
    }

    private TimeSpan UntilNextTimer()
    {
        // Waits have millisecond resolution; round up to avoid spinning.
        TimeSpan? wait = _timers.Min() - _clock() + TimeSpan.FromMilliseconds(1);
        return wait is not { } left ? Timeout.InfiniteTimeSpan : left > TimeSpan.Zero ? left : TimeSpan.Zero;
    }

    private void Perform(LeadershipEffect effect, ILeadershipHost host)
    {
        switch (effect)
        {
            case LeadershipEffect.Claim claim: _asker.Claim(claim.Over); break;
            case LeadershipEffect.Look: _asker.Look(); break;
            case LeadershipEffect.Release release: _asker.Release(release.Epoch); break;
            case LeadershipEffect.Lead lead: host.Lead(lead.Epoch); break;
            case LeadershipEffect.StepDown down: host.StepDown(down.Epoch, down.Reason); break;
            case LeadershipEffect.Follow follow: host.Follow(follow.Leader, follow.Address, follow.Epoch); break;
            case LeadershipEffect.NoLeader none: host.NoLeader(none.Reason); break;
            case LeadershipEffect.SetTimer timer: _timers[(int)timer.Timer] = _clock() + timer.Due; break;
            case LeadershipEffect.CancelTimer timer: _timers[(int)timer.Timer] = null; break;
            case LeadershipEffect.Report report: host.Report(report.Event); break;
            default: throw new InvariantBrokenException("The leadership driver does not support the effect "
                + $"{effect.GetType().Name}.");
        }
    }
}
