using Akka.Actor;

namespace FedActors.Node.Actors;

/// <summary>
/// Decides which runs the site is in, at <c>/user/client/_site</c>. It hosts the <see cref="SiteLifecycle"/>, and supervises one
/// <see cref="RunActor"/> for each address that the node follows.
/// </summary>
internal sealed class SiteActor(SiteRuns site) : ExecutorActor<SiteInput>(site.Inbox)
{
    private const int NextRetry = 0;

    private static readonly TimeSpan StopMax = TimeSpan.FromSeconds(1);

    private readonly Dictionary<IActorRef, FollowedRun> _children = [];
    private int _duplicates;

    public static void Start(SiteRuns site)
    {
        site.Sessions.Tree.Clients.Add(site.Inbox, () => new SiteActor(site));

        // The first input makes the life cycle follow the default address.
        site.Inbox.Tell(new SiteInput.TimerFired());
        site.Background.Start(() => site.List.WatchAsync(site.Background.Stopping));
        site.Background.Start(
            () => site.Sessions.Machine.WatchAsync(site.Guard, site.Options.Federation.Device, site.Background.Stopping));
    }

    /// <summary>Leaves all runs, drains the background work, and stops the actors.</summary>
    /// <inheritdoc cref="BackgroundWork.DrainAsync"/>
    public static async Task StopAsync(SiteRuns site, TimeSpan patience)
    {
        await site.Background.CancelAsync();

        // The actor follows no address after this reply, so the list of background work has all runs.
        await site.Inbox.AskAsync(new CatchUp());
        await site.Background.DrainAsync(patience);
        await site.Inbox.StopAsync(StopMax);
    }

    /// <summary>A crashed run is stopped, and the life cycle follows its address again later. Other runs go on.</summary>
    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(_ => Directive.Stop);

    /// <summary>Takes over the runs of the previous actor, if there was one.</summary>
    protected override void PreStart()
    {
        foreach (FollowedRun run in site.Followed.Values)
        {
            StartChild(run);
        }
    }

    /// <summary>Unlike a run, a failed life cycle cannot recover, so the node exits.</summary>
    protected override void PostRestart(Exception reason) => Stop(reason);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            // A run asks whether it must be reviewed, and whether it has a place.
            case Offer request: request.Reply.SetResult(Decide(request.Run)); break;

            // A run has given its address up, and all its work has ended.
            case RunLeft left: OnRunLeft(left.Run, left.End); break;
            case ExitWithRun.RunsCounted counted: OnRunsCounted(counted.Listed); break;
            case Terminated stopped: OnChildStopped(stopped.ActorRef); break;

            // The leader's list of runs, a run's decision, or a time-out.
            default: base.OnReceive(message); break;
        }
    }

    protected override void Take(SiteInput input) => Decide(input);

    private SiteEffect.Review? Decide(SiteInput input)
    {
        SiteEffect.Review? ordered = null;
        List<SiteEffect> effects = [];
        site.Lifecycle.Take(site.Clock.Now(), input, effects);
        foreach (SiteEffect effect in effects)
        {
            switch (effect)
            {
                case SiteEffect.Follow follow: Follow(follow.Address); break;
                case SiteEffect.Review review: ordered = review; break;
                case SiteEffect.Yield yielded: site.Followed.GetValueOrDefault(yielded.Address)?.Guard.Yield(); break;
                case SiteEffect.StartTimer timer: Host.StartTimer(NextRetry, timer.Due, new SiteInput.TimerFired()); break;
            }
        }

        return ordered;
    }

    private void Follow(string address)
    {
        if (!site.Background.Stopping.IsCancellationRequested)
        {
            StartChild(site.Followed[address] = FollowedRun.Start(site, address));
        }
    }

    private void StartChild(FollowedRun run)
    {
        if (run.Inbox.HasEnded)
        {
            return;
        }

        // A name stays in use until its actor has stopped.
        string name = run.Lane.IsQueue ? "_queue" : Uri.EscapeDataString(run.Lane.Name);
        name = Context.Child(name).IsNobody() ? name : $"{name}+{++_duplicates}";
        Props props = ActorProps.Of(() => new RunActor(run)).WithMailbox(ActorBranch.Mailbox);
        _children[Context.Watch(Context.ActorOf(props, name))] = run;
    }

    private void OnChildStopped(IActorRef child)
    {
        if (!_children.Remove(child, out FollowedRun? run))
        {
            return;
        }

        if (run.Inbox.Failure is { } crash)
        {
            run.Inbox.End(crash.SourceException);
        }

        // A child that has neither crashed nor finished gets a successor, for example after a PoisonPill.
        StartChild(run);
    }

    private void OnRunLeft(FollowedRun run, PartEnd end)
    {
        site.Followed.Remove(run.Lane.Name);
        if (site.Background.Stopping.IsCancellationRequested)
        {
            return;
        }

        switch (end)
        {
            case { Error: ProblemException { Problem: { Reason: Reasons.CertificateRevoked } revoked } }:
                site.Sessions.Stop.Ask($"refused ({revoked.Reason}): {revoked.Detail}", HostExit.Refused);
                break;

            // A refused request at the default address concerns the node or its certificate, and not a run.
            case { Error: ProblemException refusal } when run.Lane.IsQueue:
                site.Fail(refusal);
                break;
            case { Kind: PartEndKind.RunEnded } when run.EndsNode:
                site.Exit.OnQueueEnded(end);
                break;
            case { Kind: PartEndKind.Failed or PartEndKind.Refused } when run.EndsNode && !site.List.HasFoundRuns:
                site.Exit.OnQueueFailed(end);
                break;
            default:
                Release(run.Lane, end);
                break;
        }
    }

    /// <summary>Lets the life cycle follow the address again, if it is still listed.</summary>
    private void Release(NodeLane lane, PartEnd end)
    {
        bool hasFailed = end.Kind != PartEndKind.RunEnded;
        if (hasFailed)
        {
            site.HasLostRun = true;
            lane.LogTrouble(lane.LogIn(site.Log), end.Error is { } error ? HostFailure.MessageOf(error) : end.Reason);
        }

        site.Sessions.Slots.Forget(lane.Name);
        Decide(new SiteInput.Left(lane.Name, hasFailed));
        site.Exit.OnOtherRunLeft();
    }

    private void OnRunsCounted(int listed)
    {
        if (site.Exit.OnRunsCounted(listed) is { } failure)
        {
            Release(new NodeLane("", site.Options.State), failure);
        }
    }

    /// <inheritdoc cref="IRunHost.OfferAsync"/>
    public sealed record Offer(SiteInput.Offered Run) : Request<SiteEffect.Review?>;

    public sealed record RunLeft(FollowedRun Run, PartEnd End) : LocalMessage;
}
