namespace FedActors.Actors.Tests;

/// <summary>Tests how <c>/user/aggregator</c> and <c>/user/client</c> handle a child that fails or is stopped.</summary>
public sealed class SupervisionTests : FederationKit
{
    [Fact]
    public void An_aggregator_that_fails_is_stopped_and_the_other_run_continues()
    {
        TestSeed seed = LeadingSeed();
        TestNode anna = Node("anna");
        TestRun broken = Run(seed, "broken", sites: 1), sound = Run(seed, "sound", sites: 1);
        IActorRef aggregator = Watch(ActorAt(seed, "/user/aggregator/broken"));

        broken.Breaks = new IOException("the disk is full");
        broken.Join(anna);

        Assert.Same(broken.Breaks, broken.Failures.ExpectMsg<IOException>());
        ExpectTerminated(aggregator);
        TestClient client = sound.Join(anna);
        client.Train(update: 1);
        Assert.Equal((2, 1f), client.ExpectTask().Task);
    }

    [Fact]
    public void A_client_that_fails_ten_times_is_restarted_and_takes_part()
    {
        TestRun run = Run(LeadingSeed(), "heart", sites: 2);
        TestNode node = Node("anna");
        TestClient anna = run.Join(node);
        IActorRef client = ActorAt(node, "/user/client/heart");

        anna.Fail(times: 10);
        Eventually(() => !anna.IsFailing);
        run.Join(Node("ben")).Train(update: 1);
        anna.Train(update: 1);

        Assert.Equal((2, 1f), anna.ExpectTask().Task);
        Assert.Equal(client, ActorAt(node, "/user/client/heart"));
    }

    [Fact]
    public void A_client_that_fails_more_than_ten_times_in_a_minute_is_stopped()
    {
        TestRun run = Run(LeadingSeed(), "heart", sites: 2);
        TestNode node = Node("anna");
        TestClient anna = run.Join(node);
        IActorRef client = Watch(ActorAt(node, "/user/client/heart"));

        anna.Fail(times: 11);

        Assert.Equal("the socket is closed", run.Failures.ExpectMsg<IOException>().Message);
        ExpectTerminated(client);
    }

    [Fact]
    public void An_actor_that_somebody_stops_is_replaced_and_its_round_continues()
    {
        TestSeed seed = LeadingSeed();
        TestClient anna = Run(seed, "heart", sites: 1).Join(Node("anna"));
        TestClient.Training task = anna.ExpectTask();
        IActorRef stopped = Watch(ActorAt(seed, "/user/aggregator/heart"));

        stopped.Tell(PoisonPill.Instance);
        ExpectTerminated(stopped);
        task.Finish(update: 2);

        Assert.Equal((2, 2f), anna.ExpectTask().Task);
        Eventually(() => seed.Find("/user/aggregator/heart") is { } next && !next.Equals(stopped));
    }

    [Fact]
    public void An_input_that_is_sent_to_an_actors_path_is_logged_and_ignored()
    {
        TestSeed seed = LeadingSeed();
        TestRun run = Run(seed, "heart", sites: 1);
        IActorRef aggregator = ActorAt(seed, "/user/aggregator/heart");

        aggregator.Tell(new RunInput.StopRequested("injected"));
        aggregator.Tell(new Identify(null));
        ExpectMsg<ActorIdentity>();

        Assert.Equal((1, 0f), run.Join(Node("anna")).ExpectTask().Task);
        Eventually(() => seed.Log.Contains("/user/aggregator/heart has ignored an unexpected message of type StopRequested"));
    }

    [Fact]
    public void Another_member_cannot_influence_a_round_and_its_flood_is_logged_once()
    {
        TestSeed seed = LeadingSeed();
        TestNode node = Node("anna");
        node.Connect(seed);
        Eventually(() => node.MembersUp == 2);
        TestClient anna = Run(seed, "heart", sites: 1).Join(node);
        TestClient.Training task = anna.ExpectTask();

        ActorSelection aggregator = node.System.ActorSelection($"{seed.Port.Self.Address}/user/aggregator/heart");
        object[] messages = [AggregatorActor.MessageOf(new RunInput.StopRequested("forged")), new Finish(), "stop", "stop", 1];
        Array.ForEach(messages, message => aggregator.Tell(message, node.Client));
        Eventually(() => seed.Log.Any(line => line.EndsWith("Int32 from site.anna", StringComparison.Ordinal)));
        task.Finish(update: 2);

        Assert.Equal((2, 2f), anna.ExpectTask().Task);
        Assert.Single(seed.Log, line => line.EndsWith("String from site.anna", StringComparison.Ordinal));
    }

    [Fact]
    public void A_round_continues_after_its_parent_has_failed()
    {
        TestSeed seed = LeadingSeed();
        TestClient anna = Run(seed, "heart", sites: 1).Join(Node("anna"));
        TestClient.Training task = anna.ExpectTask();
        IActorRef child = Watch(ActorAt(seed, "/user/aggregator/heart"));

        seed.Member.Run = () => throw new IOException();
        seed.Aggregator.Tell(new GetRunState());
        task.Finish(update: 2);

        ExpectTerminated(child);
        Assert.Equal((2, 2f), anna.ExpectTask().Task);
        ActorAt(seed, "/user/aggregator/heart");
    }

    [Fact]
    public void A_client_moves_to_the_path_of_the_run_that_its_seed_names()
    {
        TestNode node = Node("anna");
        TestClient anna = Run(LeadingSeed(), "heart", sites: 1).Join(node);
        IActorRef before = Watch(ActorAt(node, "/user/client/heart"));

        anna.Inbox.Rename("lung");

        ExpectTerminated(before);
        ActorAt(node, "/user/client/lung");
        anna.Train(update: 1);
        Assert.Equal((2, 1f), anna.ExpectTask().Task);
    }
}
