namespace FedActors.Node.Actors;

/// <summary>
/// The state of <see cref="SiteActor"/>. It outlives the actor, because an evicted member restarts its actor system while its
/// runs go on. Only that actor changes it.
/// </summary>
internal sealed class SiteRuns
{
    private readonly TaskCompletionSource _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public SiteRuns(NodeOptions options, ISiteGuard guard, SessionServices sessions, ILogger log)
    {
        (Options, Guard, Sessions, Log) = (options, guard, sessions, log);
        Lifecycle = new SiteLifecycle(options.RunsMax);
        Clock = new WallClock(sessions.Time);
        var limits = ActorLimits.ForLifecycle(Fail, sessions.Time);
        Inbox = new RunInbox<SiteInput>(limits, sessions.Tree.Clients, "_site", SiteActor.Wrap);
        List = new RunListWatch(
            guard, Inbox, sessions.Machine, NodeLane.ListUnfinished(options.State, log), log, sessions.Time);
    }

    public NodeOptions Options { get; }

    public ISiteGuard Guard { get; }

    public SessionServices Sessions { get; }

    public BackgroundWork Background => Sessions.Background;

    public ILogger Log { get; }

    public RunInbox<SiteInput> Inbox { get; }

    public SiteLifecycle Lifecycle { get; }

    public WallClock Clock { get; }

    public RunListWatch List { get; }

    public Dictionary<string, FollowedRun> Followed { get; } = [];

    public ExitWithRun Exit => field ??= new ExitWithRun(this);

    public bool HasLostRun { get; set; }

    /// <summary>Faults if the node cannot go on.</summary>
    public Task Failed => _failed.Task;

    public void Fail(Exception cause) => _failed.TrySetException(cause);
}
