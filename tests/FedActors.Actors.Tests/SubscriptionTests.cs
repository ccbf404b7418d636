namespace FedActors.Actors.Tests;

/// <summary>
/// Tests the events that user actors receive through <see cref="AggregatorProxy"/> and <see cref="ClientSupervisor"/>.
/// </summary>
public sealed class SubscriptionTests : FederationKit
{
    [Fact]
    public void A_subscriber_on_a_node_hears_of_each_round_its_model_and_the_end()
    {
        TestSeed seed = LeadingSeed();
        TestNode node = Node("anna");
        node.Connect(seed);
        Subscribe(node.Aggregator);
        TestRun run = Run(seed, "heart", sites: 1, options => options with { RoundsMax = 2 });
        TestClient anna = run.Join(node);

        anna.Train(update: 1);
        anna.Train(update: 1);

        foreach (int round in (int[])[1, 2])
        {
            ExpectMsg(new RoundStarted("heart", round));
            ModelCommitted commit = ExpectMsg<ModelCommitted>();
            Assert.Equal(new ModelCommitted("heart", round, $"{run.Records[round - 1].NextModel}"), commit);
        }

        ExpectMsg(new RunEnded("heart", Committed: 2, HasFailed: false));
    }

    [Fact]
    public void A_subscriber_gets_each_commit_once_across_a_change_of_leader()
    {
        TestSeed one = LeadingSeed("one"), two = Seed("two");
        TestNode node = Node("anna");
        two.Follow(one);
        node.Connect(one);
        Eventually(() => two.MembersUp == 3 && node.MembersUp == 3);
        Subscribe(node.Aggregator, "heart");
        TestRun run = Run(one, "heart", sites: 1, options => options with { RoundsMax = 4 });
        TestClient anna = run.Join(node);
        anna.Train(update: 1);
        Assert.Equal(1, Next<ModelCommitted>().Round);

        // The old leader commits round 2 after the subscriber's node has disconnected, so the node misses that event.
        node.Disconnect();
        anna.Train(update: 1);
        TestClient.Training third = anna.ExpectTask();
        run.StepDown();
        one.StepDown();
        two.Lead();
        run.LeadOn(two.Member.Tree);
        node.Connect(two);
        third.Finish(update: 1);
        anna.Train(update: 1);

        IEnumerable<int> rounds = ReceiveWhile<RunNotification>(happened => happened is not RunEnded, Patience, Patience)
            .OfType<ModelCommitted>().Select(commit => commit.Round);
        Assert.Equal([2, 3, 4], rounds);
        ExpectMsg(new RunEnded("heart", Committed: 4, HasFailed: false));
    }

    [Fact]
    public void A_subscriber_to_one_run_can_replay_its_commits_and_hears_nothing_of_another()
    {
        TestSeed seed = LeadingSeed();
        TestNode anna = Node("anna");
        TestClient heart = Run(seed, "heart", sites: 1).Join(anna), lung = Run(seed, "lung", sites: 1).Join(anna);
        heart.Train(update: 1);
        heart.Train(update: 1);
        TestClient.Training third = heart.ExpectTask();

        Subscribe(seed.Aggregator, "heart", afterRound: 1);
        lung.Train(update: 1);
        lung.ExpectTask();
        third.Finish(update: 1);

        Assert.Equal([("heart", 2), ("heart", 3)], new[] { Next<ModelCommitted>(), Next<ModelCommitted>() }.Select(c => (c.Run, c.Round)));
    }

    [Fact]
    public void A_node_is_not_told_which_other_site_has_dropped_out()
    {
        TestSeed seed = LeadingSeed();
        TestNode anna = Node("anna"), ben = Node("ben");
        TestProbe atAnna = CreateTestProbe(), atBen = CreateTestProbe();
        anna.Connect(seed);
        ben.Connect(seed);
        Subscribe(seed.Aggregator);
        Subscribe(anna.Aggregator, subscriber: atAnna);
        Subscribe(ben.Aggregator, subscriber: atBen);
        TestRun run = Run(seed, "heart", sites: 2);
        run.Join(anna);
        TestClient lost = run.Join(ben);

        lost.ExpectTask();
        lost.Vanish();

        Assert.Equal(("ben", "ben", null), (Next<SiteDroppedOut>().Site, Next<SiteDroppedOut>(atBen).Site, Next<SiteDroppedOut>(atAnna).Site));
    }

    [Fact]
    public void An_actor_on_a_node_lists_the_runs()
    {
        TestSeed seed = LeadingSeed();
        TestNode node = Node("anna");
        TestRun done = Run(seed, "heart", sites: 1, options => options with { RoundsMax = 1 });
        Run(seed, "lung", sites: 2);
        done.Join(node).Train(update: 1);
        Eventually(() => done.HasEnded);

        // The request is buffered until the node knows a leader.
        node.Aggregator.Tell(new ListRuns());
        node.Connect(seed);

        Assert.Equal([new ListedRun("heart", "ended", 1), new ListedRun("lung", "collecting", 0)], ExpectMsg<RunList>().Runs);
    }

    [Fact]
    public void An_actor_on_a_node_follows_its_own_client_until_it_unsubscribes()
    {
        TestNode node = Node("anna");
        Subscribe(node.Client);
        TestClient anna = Run(LeadingSeed(), "heart", sites: 1).Join(node);

        anna.Train(update: 1);

        ExpectMsg(new TrainingStarted("heart", 1));
        ExpectMsg<TaskEnded>(ended => ended is { Run: "heart", Round: 1, IsCounted: true });
        ExpectMsg(new TrainingStarted("heart", 2));

        node.Client.Tell(new UnsubscribeFromRuns(TestActor));
        anna.Train(update: 1);
        anna.ExpectTask();
        node.Client.Tell(new Identify(null));
        ExpectMsg<ActorIdentity>();
    }
}
