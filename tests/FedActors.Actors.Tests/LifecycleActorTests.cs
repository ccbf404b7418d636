using FedActors.Core.Lifecycle;

namespace FedActors.Actors.Tests;

/// <summary>Tests the life cycle that <c>/user/aggregator</c> hosts.</summary>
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

    private static LifecycleInput.Submitted Submission() =>
        new([new SubmittedRun(1, new RunRecord("lungs", RunKind.Training), new RunPlan([RunStep.Train]))]);

    private Instant Clock() => default(Instant) + TimeProvider.System.GetElapsedTime(_began);

    /// <summary>The sender is the actor that performs the effect.</summary>
    private void Report(object effect) => TestActor.Tell(effect);
}
