namespace FedActors.Node.Actors;

/// <summary>
/// The state of a <see cref="RunActor"/>, and the work that it has in flight. Both outlive the actor. The address is one item of
/// the node's background work, which ends when that work has ended and the guard is closed.
/// </summary>
internal sealed class FollowedRun : IRunHost
{
    private static readonly TimeSpan ActorStopMax = TimeSpan.FromSeconds(1);

    private readonly SiteRuns _site;
    private readonly TaskCompletionSource<PartEnd> _closing = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // These token sources are never disposed: they have no timers, and late replies still read their tokens.
    private readonly CancellationTokenSource _stopping = new();
    private CancellationTokenSource _requesting = new();
    private Task _request = Task.CompletedTask, _work = Task.CompletedTask, _check = Task.CompletedTask;
    private volatile Watch? _watch;
    private Announcement? _unknown;

    // An address can stay listed for a moment after its run has ended. Following it again then is no news.
    private bool _hasNews;

    private FollowedRun(SiteRuns site, string address)
    {
        (_site, Lane, FollowsFailure) = (site, new NodeLane(address, site.Options.State), site.HasLostRun);
        Log = Lane.LogIn(site.Log);
        Machine = new PartMachine(leavesWithRun: !Lane.IsQueue || EndsNode);
        var limits = ActorLimits.ForLifecycle(crash => Close(PartEnd.After(crash)), site.Sessions.Time);
        Inbox = new RunInbox<PartInput>(limits, site.Sessions.Tree.Clients, address, RunActor.Wrap);
        Services = site.Guard.Follow(this);
    }

    public NodeLane Lane { get; }

    public ILogger Log { get; }

    public PartMachine Machine { get; }

    public RunInbox<PartInput> Inbox { get; }

    public RunServices Services { get; }

    public IRunGuard Guard => Services.Guard;

    public bool EndsNode => Lane.IsQueue && _site.Options.ExitWhenRunEnds;

    public bool FollowsFailure { get; }

    public bool IsClosing => _closing.Task.IsCompleted;

    public CancellationToken Stopping => _stopping.Token;

    public static FollowedRun Start(SiteRuns site, string address)
    {
        var run = new FollowedRun(site, address);
        site.Background.Add(run.AwaitCloseAsync(), isEssential: true);
        run.Inbox.Tell(new PartInput.Start());
        return run;
    }

    public Task<T> StartRequest<T>(Func<CancellationToken, Task<T>> send)
    {
        CancelRequest();
        CancellationToken token = (_requesting = new CancellationTokenSource()).Token;
        Task<T> request = _site.Background.Add(Task.Run(() => send(token)));
        _request = request;
        return request;
    }

    public void CancelRequest() => _ = _requesting.CancelAsync();

    public Task<PartInput> StartWork(Func<Task<PartInput>> perform)
    {
        Task<PartInput> work = Task.Run(perform);
        _work = work;
        return work;
    }

    /// <summary>Skips the check if the last one still waits for the disk.</summary>
    public void CheckAcceptance()
    {
        if (_check.IsCompleted)
        {
            _check = _site.Background.Start(() => Task.Run(Guard.CheckAcceptance));
        }
    }

    public void Supersede() => _watch?.Supersede();

    public void Close(PartEnd end) => _closing.TrySetResult(end);

    public PartInput.Opened Open()
    {
        _hasNews = !Lane.IsQueue && !Lane.CreateDirectory();
        return Guard.Open();
    }

    public Task<PartInput.Reviewed> ReviewAsync(Announcement step)
    {
        _hasNews = true;
        return Guard.ReviewAsync(step);
    }

    /// <summary>Logs it once, although each long poll returns it again.</summary>
    public void LogUnknownStep(Announcement step)
    {
        if ((_unknown?.Step, _unknown?.Version) != (step.Step, step.Version))
        {
            _unknown = step;
            Log.Event(LogLevel.Warning, "passed-over", SafeText.Line($"the seed nodes announce a step of run {step.Step} that "
                + "this node does not know. It waits for the next step; upgrade the node to take part"));
        }
    }

    public Task<SiteEffect.Review?> OfferAsync(SiteInput.Offered offer) => _site.Inbox.AskAsync(new SiteActor.Offer(offer));

    public void Tell(SiteInput.At news) => _site.Inbox.Tell(news);

    public void Tell(PartInput.RunMissed news) => Inbox.Tell(news);

    public IStepWatch WatchSteps() => _watch = new Watch(Inbox);

    public Task<ModelRequest?> RunSessionAsync(SessionPlan plan, ISessionGuard guard) =>
        ClientSession.RunAsync(_site.Sessions, this, plan, guard, end => Inbox.Tell(new PartInput.Leave(end)));

    private async Task AwaitCloseAsync()
    {
        using CancellationTokenRegistration stop =
            _site.Background.Stopping.Register(() => Close(new PartEnd(PartEndKind.NodeStopped, "the node is stopping")));
        PartEnd end = await _closing.Task;

        // The actor starts no work after this.
        await Inbox.StopAsync(ActorStopMax);
        Inbox.End();
        CancelRequest();
        await _stopping.CancelAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.WhenAll(_request, _work, _check);
        _site.Inbox.Send(new SiteActor.RunLeft(this, Release(end)));
    }

    private PartEnd Release(PartEnd end)
    {
        try
        {
            Guard.Close(end);
            if (end.Kind == PartEndKind.RunEnded && !Lane.IsQueue)
            {
                Lane.DeleteDirectory(Log);
                if (_hasNews)
                {
                    Log.Event(LogLevel.Information, "run-ended", end.Reason, ("detail", end.Reason));
                }
            }

            return end;
        }
        catch (Exception error)
        {
            return PartEnd.After(error);
        }
    }

    private sealed class Watch : IStepWatch
    {
        private readonly TaskCompletionSource _superseded = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly RunInbox<PartInput> _machine;

        public Watch(RunInbox<PartInput> machine)
        {
            _machine = machine;
            machine.Tell(new PartInput.Watch(IsWanted: true));
        }

        public Task Superseded => _superseded.Task;

        public void Supersede() => _superseded.TrySetResult();

        public void Dispose() => _machine.Tell(new PartInput.Watch(IsWanted: false));
    }
}
