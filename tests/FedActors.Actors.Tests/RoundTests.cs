namespace FedActors.Actors.Tests;

/// <summary>
/// The story of a round between <see cref="AggregatorActor"/> and two <see cref="ClientActor"/>s, in virtual time. The model is
/// one number, and the test is the sites' trainer.
/// </summary>
public sealed class RoundTests : VirtualTimeKit
{
    [Fact]
    public void The_aggregator_broadcasts_the_model_and_then_the_mean_of_the_updates()
    {
        StartRun();
        TestClient anna = Join("anna"), ben = Join("ben");

        TestClient.Training atAnna = anna.ExpectTask(), atBen = ben.ExpectTask();
        Assert.Equal([(1, 0f), (1, 0f)], [atAnna.Task, atBen.Task]);
        atAnna.Finish(update: 1);
        atBen.Finish(update: 3);

        Assert.Equal([(2, 2f), (2, 2f)], [anna.ExpectTask().Task, ben.ExpectTask().Task]);
    }

    [Fact]
    public void A_straggler_is_timed_out_at_the_deadline_and_the_round_is_committed_without_it()
    {
        (TestClient anna, _) = AnnaFinishesAndBenStraggles();

        Advance(Deadline - Moment);
        ExpectNoSiteGivenUp();
        Advance(Moment);

        ExpectMsg(("ben", SlotOutcome.Straggler));
        Assert.Equal((2, 4f), anna.ExpectTask().Task);
    }

    [Fact]
    public void A_dropout_is_given_up_after_its_grace_period_and_not_at_the_deadline()
    {
        (_, TestClient ben) = AnnaFinishesAndBenStraggles();

        ben.Vanish();
        Advance(TestRun.Options("heart", sites: 2).ReconnectGrace - Moment);
        ExpectNoSiteGivenUp();
        Advance(Moment);

        ExpectMsg(("ben", SlotOutcome.DroppedOut));
        AwaitCondition(() => Run.Records.Count == 1, TimeSpan.FromMinutes(1), Moment);
        Assert.Equal("anna", Run.NameOf(Assert.Single(Run.Records[0].Accepted).Client));
    }

    [Fact]
    public void A_late_joiner_takes_part_from_the_next_round_with_the_present_model()
    {
        StartRun(membersMin: 1);
        TestClient.Training first = Join("anna").ExpectTask();

        TestClient ben = Join("ben");
        first.Finish(update: 5);

        Assert.Equal((2, 5f), ben.ExpectTask().Task);
        Assert.Single(Run.Records[0].Cohort);
    }

    [Fact]
    public void A_client_that_crashes_while_offering_its_update_is_restarted_and_the_update_counts()
    {
        StartRun();
        TestClient anna = Join("anna"), ben = Join("ben");
        TestClient.Training task = anna.ExpectTask();
        IActorRef client = ActorAt("/user/client/heart");

        anna.SendFailures = 1;
        task.Finish(update: 6);
        ben.Train(update: 0);

        Assert.Equal((2, 3f), anna.ExpectTask().Task);
        Assert.False(anna.IsFailing);
        Assert.Equal(client, ActorAt("/user/client/heart"));
    }

    [Fact]
    public void A_successor_of_the_actor_keeps_the_open_round_and_the_rest_of_its_deadline()
    {
        (TestClient anna, _) = AnnaFinishesAndBenStraggles();
        Advance(Deadline * 0.75);
        IActorRef first = Watch(ActorAt("/user/aggregator/heart"));

        Run.Aggregator.Send(new HandOver());
        ExpectTerminated(first);

        Advance(Deadline * 0.25 - Moment);
        ExpectNoSiteGivenUp();
        Advance(Moment);
        ExpectMsg(("ben", SlotOutcome.Straggler));
        Assert.Equal((2, 4f), anna.ExpectTask().Task);
    }

    [Fact]
    public void The_next_leader_counts_the_training_that_the_previous_one_ordered()
    {
        StartRun();
        TestClient anna = Join("anna"), ben = Join("ben");
        TestClient.Training atAnna = anna.ExpectTask(), atBen = ben.ExpectTask();

        Run.StepDown();
        Lead();
        atAnna.Finish(update: 1);
        atBen.Finish(update: 3);

        Assert.Equal((2, 2f), anna.ExpectTask().Task);
        Assert.Equal(2, Assert.Single(Run.Records).Epoch.Value);
    }

    [Fact]
    public void A_flood_from_one_site_is_bounded_and_displaces_neither_others_nor_the_deadline()
    {
        (TestClient anna, TestClient ben) = AnnaFinishesAndBenStraggles();
        var aggregator = (ActorRefWithCell)ActorAt("/user/aggregator/heart");
        aggregator.Suspend();

        int accepted = Enumerable.Range(0, 100_000).Count(_ => ben.RepeatLastMessage() == TellResult.Accepted);

        // The actor may take one message before the suspension reaches it.
        Assert.InRange(accepted, RunInbox.PerSiteMax, RunInbox.PerSiteMax + 1);
        Assert.InRange(aggregator.Underlying.NumberOfMessages, RunInbox.PerSiteMax - 1, RunInbox.PerSiteMax);
        Assert.Equal(TellResult.Accepted, anna.RepeatLastMessage());
        ((TestScheduler)Sys.Scheduler).Advance(Deadline);
        aggregator.Resume();
        ExpectMsg(("ben", SlotOutcome.Straggler));
        Assert.Equal((2, 4f), anna.ExpectTask().Task);
    }

    private (TestClient Anna, TestClient Ben) AnnaFinishesAndBenStraggles()
    {
        StartRun();
        TestClient anna = Join("anna"), ben = Join("ben");
        anna.Train(update: 4);
        ben.ExpectTask();
        return (anna, ben);
    }
}
