namespace FedActors.Seed.Leadership;

/// <summary>What a seed does when its leadership changes; called on the driver's thread, so that each has to be quick.</summary>
internal interface ILeadershipHost
{
    void Lead(Epoch epoch);

    void StepDown(Epoch epoch, string reason);

    /// <summary>Another seed leads: nodes are sent there, and its process is watched.</summary>
    void Follow(SeedIncarnation leader, string address, Epoch epoch);

    void NoLeader(string reason);

    void Report(LeadershipEvent happened);
}

/// <summary>
/// Drives a seed's <see cref="LeadershipMachine"/> in real time on two threads of its own: one steps the machine and keeps its timers, one
/// asks the store, which may take its time. Neither shares a thread with anything else, so that a busy seed still renews its lease.
/// </summary>
internal sealed class LeadershipDriver : IDisposable
{
    // One claim is under way at a time, and inputs from outside are news about leaders: more than this is a fault of the program.
    private const int WaitingMax = 4096;

    private readonly LeadershipMachine _machine;
    private readonly Func<Instant> _clock;
    private readonly ILeadershipHost _host;
    private readonly LeaseAsker _asker;
    private readonly Thread _thread;
    private readonly BlockingCollection<Action> _inputs = new(WaitingMax);
    private readonly Instant?[] _timers = new Instant?[Enum.GetValues<LeadershipTimer>().Length];
    private readonly List<LeadershipEffect> _effects = [];
    private volatile bool _isClosed;

    /// <param name="machine">Decides everything; touched by this driver's thread only.</param>
    /// <param name="lease">The lease; touched by one thread only.</param>
    public LeadershipDriver(
        LeadershipMachine machine, ILeaseStore lease, SeedIncarnation self, string address, TimeSpan timeToLive, Func<Instant> clock, ILeadershipHost host)
    {
        (_machine, _clock, _host) = (machine, clock, host);
        _asker = new LeaseAsker(lease, self, address, timeToLive, clock, Tell);
        _thread = new Thread(Run) { IsBackground = true, Name = "leadership", Priority = ThreadPriority.AboveNormal };
    }

    public void Start()
    {
        Tell(new LeadershipInput.Start());
        _asker.Start();
        _thread.Start();
    }

    public void Tell(LeadershipInput input) => Do(() => Step(input));

    /// <summary>Gives the lease up, where it is held, and claims no more; waits until the store knows.</summary>
    /// <returns>Whether the store answered in time; if not, the lease expires by itself.</returns>
    public bool Stop(TimeSpan patience)
    {
        using var done = new ManualResetEventSlim();
        Tell(new LeadershipInput.Stop());

        // A claim under way is answered first, its answer is stepped, and what that asks of the store, a release, is done: then all is said.
        Do(() => _asker.Ask(() => Do(() => _asker.Ask(done.Set))));
        return done.Wait(patience);
    }

    /// <summary>After a stop: where the seed is reached that has taken the lease over; null where nobody has in time.</summary>
    public string? Successor(TimeSpan patience)
    {
        Task<LeaseView?> answer = _asker.Successor(patience);

        // A store that hangs is not waited for.
        return answer.Wait(patience) ? answer.Result?.Address : null;
    }

    /// <summary>Ends both threads; a claim under way is not waited for.</summary>
    public void Dispose()
    {
        _isClosed = true;
        _inputs.TryAdd(() => { });
        _asker.Dispose();
        if (_thread.IsAlive && Thread.CurrentThread != _thread)
        {
            _thread.Join(TimeSpan.FromSeconds(1));
        }
    }

    /// <summary>A timer that is due goes first: the leader's own deadline must not wait behind anything.</summary>
    private void Run()
    {
        while (!_isClosed)
        {
            int due = Array.FindIndex(_timers, timer => timer <= _clock());
            if (due >= 0)
            {
                _timers[due] = null;
                Step(new LeadershipInput.TimerDue((LeadershipTimer)due));
            }
            else if (_inputs.TryTake(out Action? next, UntilNextTimer()))
            {
                next();
            }
        }
    }

    private void Do(Action action) => Invariant.Require(_inputs.TryAdd(action));

    private void Step(LeadershipInput input)
    {
        _effects.Clear();
        _machine.Step(_clock(), input, _effects);
        foreach (LeadershipEffect effect in _effects)
        {
            Perform(effect);
        }
    }

    private TimeSpan UntilNextTimer()
    {
        // The platform waits whole milliseconds; one too many is better than a spin.
        TimeSpan? wait = _timers.Min() - _clock() + TimeSpan.FromMilliseconds(1);
        return wait is not { } left ? Timeout.InfiniteTimeSpan : left > TimeSpan.Zero ? left : TimeSpan.Zero;
    }

    private void Perform(LeadershipEffect effect)
    {
        switch (effect)
        {
            case LeadershipEffect.Claim claim: _asker.Claim(claim.Over); break;
            case LeadershipEffect.Look: _asker.Look(); break;
            case LeadershipEffect.Release release: _asker.Release(release.Epoch); break;
            case LeadershipEffect.Lead lead: _host.Lead(lead.Epoch); break;
            case LeadershipEffect.StepDown down: _host.StepDown(down.Epoch, down.Reason); break;
            case LeadershipEffect.Follow follow: _host.Follow(follow.Leader, follow.Address, follow.Epoch); break;
            case LeadershipEffect.NoLeader none: _host.NoLeader(none.Reason); break;
            case LeadershipEffect.SetTimer timer: _timers[(int)timer.Timer] = _clock() + timer.Due; break;
            case LeadershipEffect.CancelTimer timer: _timers[(int)timer.Timer] = null; break;
            case LeadershipEffect.Report report: _host.Report(report.Event); break;
            default: throw new InvariantBrokenException($"A seed has no way to perform {effect.GetType().Name}.");
        }
    }
}
