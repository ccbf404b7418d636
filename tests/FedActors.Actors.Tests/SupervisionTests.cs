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
        TestClient anna = run.Join(Node("anna"));
        IActorRef client = ActorAt(anna.Node, "/user/client/heart");

        anna.Fail(times: 10);
        Eventually(() => !anna.IsFailing);
        run.Join(Node("ben")).Train(update: 1);
        anna.Train(update: 1);

        Assert.Equal((2, 1f), anna.ExpectTask().Task);
        Assert.Equal(client, ActorAt(anna.Node, "/user/client/heart"));
    }

    [Fact]
    public void A_client_that_fails_more_than_ten_times_in_a_minute_is_stopped()
    {
        TestRun run = Run(LeadingSeed(), "heart", sites: 2);
        TestClient anna = run.Join(Node("anna"));
        IActorRef client = Watch(ActorAt(anna.Node, "/user/client/heart"));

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
    public void An_input_that_is_sent_to_an_actors_path_is_ignored()
    {
        TestSeed seed = LeadingSeed();
        TestRun run = Run(seed, "heart", sites: 1);
        IActorRef aggregator = ActorAt(seed, "/user/aggregator/heart");

        aggregator.Tell(new RunInput.StopRequested("injected"));
        aggregator.Tell(new Identify(null));
        ExpectMsg<ActorIdentity>();

        Assert.Equal((1, 0f), run.Join(Node("anna")).ExpectTask().Task);
    }

    [Fact]
    public void A_client_moves_to_the_path_of_the_run_that_its_seed_names()
    {
        TestClient anna = Run(LeadingSeed(), "heart", sites: 1).Join(Node("anna"));
        IActorRef before = Watch(ActorAt(anna.Node, "/user/client/heart"));

        anna.Mailbox.Rename("lung");

        ExpectTerminated(before);
        ActorAt(anna.Node, "/user/client/lung");
        anna.Train(update: 1);
        Assert.Equal((2, 1f), anna.ExpectTask().Task);
    }
}
