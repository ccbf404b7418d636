namespace FedActors.Actors.Tests;

/// <summary>Tests rounds between cluster members, with their real timers and subscriptions.</summary>
public sealed class MemberRoundTests : FederationKit
{
    [Fact]
    public void A_straggler_is_timed_out_and_the_round_is_committed_without_it()
    {
        TestSeed seed = LeadingSeed();
        Subscribe(seed.Aggregator);
        TestRun run = Run(seed, "heart", sites: 2, options => options with { Deadline = TimeSpan.FromSeconds(1) });
        TestClient anna = run.Join(Node("anna"));
        run.Join(Node("ben"));

        // On a stalled machine the deadline may pass before any site has trained. The round is then retried.
        TestClient.Training task;
        while ((task = anna.ExpectTask()).Task is (1, _))
        {
            task.Finish(update: 4);
        }

        Assert.Equal((2, 4f), task.Task);
        FishForMessage(new SiteStraggled("heart", Round: 1, "ben").Equals);
        Assert.Equal(1, Next<ModelCommitted>().Round);
    }

    [Fact]
    public void A_site_that_drops_out_is_not_waited_for()
    {
        TestSeed seed = LeadingSeed();
        Subscribe(seed.Aggregator);
        TestRun run = Run(seed, "heart", sites: 2);
        TestClient anna = run.Join(Node("anna")), ben = run.Join(Node("ben"));
        anna.Train(update: 4);

        ben.ExpectTask();
        ben.Vanish();

        ExpectMsg(new RoundStarted("heart", 1));
        ExpectMsg(new SiteDroppedOut("heart", 1, "ben"));
        ExpectMsg<ModelCommitted>();
        Assert.Equal(anna.Number, Assert.Single(run.Records[0].Accepted).Client);
    }

    [Fact]
    public void An_update_that_arrives_twice_counts_once()
    {
        TestRun run = Run(LeadingSeed(), "heart", sites: 2);
        TestClient anna = run.Join(Node("anna")), ben = run.Join(Node("ben"));
        anna.SendsTwice = true;

        anna.Train(update: 6);
        ben.Train(update: 0);

        Assert.Equal((2, 3f), anna.ExpectTask().Task);
        Assert.Equal(2, run.Records[0].Accepted.Count);
    }

    [Fact]
    public void Two_runs_have_an_actor_each_and_neither_waits_for_the_other()
    {
        TestSeed seed = LeadingSeed();
        TestNode anna = Node("anna");
        TestClient slow = Run(seed, "slow", sites: 1).Join(anna), quick = Run(seed, "quick", sites: 1).Join(anna);
        TestClient.Training longTask = slow.ExpectTask();

        quick.Train(update: 1);
        quick.Train(update: 1);
        Assert.Equal((3, 2f), quick.ExpectTask().Task);
        longTask.Finish(update: 7);
        Assert.Equal((2, 7f), slow.ExpectTask().Task);

        Assert.NotEqual(ActorAt(seed, "/user/aggregator/slow"), ActorAt(seed, "/user/aggregator/quick"));
        Assert.NotEqual(ActorAt(anna, "/user/client/slow"), ActorAt(anna, "/user/client/quick"));
    }

    [Fact]
    public void A_run_that_has_ended_has_no_actor_any_more()
    {
        TestSeed seed = LeadingSeed();
        TestRun run = Run(seed, "heart", sites: 1, options => options with { RoundsMax = 1 });
        IActorRef aggregator = Watch(ActorAt(seed, "/user/aggregator/heart"));

        run.Join(Node("anna")).Train(update: 1);

        ExpectTerminated(aggregator);
        Assert.Equal(TellResult.Dead, run.Aggregator.Tell(new RunInput.StopRequested("again")));
    }
}
