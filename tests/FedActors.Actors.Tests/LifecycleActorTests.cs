using FedActors.Core.Lifecycle;

namespace FedActors.Actors.Tests;

/// <summary>Tests the life cycles that <c>/user/aggregator</c> and <c>/user/client</c> host.</summary>
public sealed class LifecycleActorTests : FederationKit
{
    private readonly long _began = TimeProvider.System.GetTimestamp();

    [Fact]
    public void The_parent_of_the_aggregators_supervises_the_scheduler()
    {
        TestSeed seed = LeadingSeed();
        Run(seed, "heart", sites: 1);
        ActorPath parent = ActorAt(seed, "/user/aggregator/heart").Path.Parent;

        RunInbox<LifecycleInput> scheduler = seed.Member.Tree.StartScheduler(new RunScheduler(1), Clock, Report, Report);
        scheduler.Tell(Submission());

        Assert.Equal("lungs", Next<LifecycleEffect.Open>().Record.Name);
        Assert.Equal(parent / "_scheduler", LastSender.Path);
        scheduler.Send(new Finish());
    }

    [Fact]
    public void A_failed_scheduler_is_reported_and_does_not_stop_an_aggregator()
    {
        TestSeed seed = LeadingSeed();
        TestClient anna = Run(seed, "heart", sites: 1).Join(Node("anna"));
        IActorRef aggregator = ActorAt(seed, "/user/aggregator/heart");

        RunInbox<LifecycleInput> scheduler =
            seed.Member.Tree.StartScheduler(new RunScheduler(1), Clock, _ => throw new IOException(), Report);
        scheduler.Tell(Submission());

        ExpectMsg<IOException>();
        Assert.True(scheduler.HasEnded);
        anna.Train(update: 1);
        Assert.Equal((2, 1f), anna.ExpectTask().Task);
        Assert.Equal(aggregator, ActorAt(seed, "/user/aggregator/heart"));
    }

    [Fact]
    public void A_run_may_wait_for_longer_than_a_timer_can()
    {
        RunInbox<LifecycleInput> scheduler = LeadingSeed().Member.Tree.StartScheduler(new RunScheduler(1), Clock, Report, Report);
        var plan = new RunPlan([RunStep.Train]) { SitesMin = 3, WaitMax = TimeSpan.FromDays(3650) };

        scheduler.Tell(new LifecycleInput.Submitted([new SubmittedRun(1, new RunRecord("lungs", RunKind.Training), plan)]));
        scheduler.Tell(new LifecycleInput.Stalled("lungs", new SiteNeed([])));

        FishForMessage(effect => effect is LifecycleEffect.Store { Record.State: LifecycleState.Waiting });
        Assert.True(scheduler.Ask(new CatchUp()));
        scheduler.Send(new Finish());
    }

    [Fact]
    public void A_sites_life_cycle_and_its_timer_outlive_the_actor()
    {
        RunInbox<SiteInput> site = new ActorTree().HostIn(Sys).StartSite(new SiteLifecycle(2), Clock, Report, Report);
        site.Ask(new CatchUp());
        Sys.ActorSelection("/user/client/_site").Tell(new Identify(0), TestActor);
        IActorRef host = Watch(ExpectMsg<ActorIdentity>().Subject);

        // Other cluster members can reach the path, so inputs that are sent to it are ignored.
        host.Tell(new SiteInput.Listed(["stray"], []));
        site.Tell(new SiteInput.Listed(["heart"], []));
        ExpectMsg(new SiteEffect.Follow(""));
        ExpectMsg(new SiteEffect.Follow("heart"));
        Assert.Equal(host, LastSender);

        Sys.Stop(host);
        ExpectTerminated(host);
        site.Tell(new SiteInput.Left("heart", HasFailed: false));
        ExpectMsg(new SiteEffect.Follow("heart"));
        site.Send(new Finish());
    }

    private static LifecycleInput.Submitted Submission() =>
        new([new SubmittedRun(1, new RunRecord("lungs", RunKind.Training), new RunPlan([RunStep.Train]))]);

    private Instant Clock() => default(Instant) + TimeProvider.System.GetElapsedTime(_began);

    /// <summary>The sender is the actor that performs the effect.</summary>
    private void Report(object effect) => TestActor.Tell(effect);
}
