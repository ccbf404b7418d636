namespace FedActors.Actors.Tests;

/// <summary>Tests that runs survive the loss of the leader, the cluster and the actor system.</summary>
public sealed class MembershipTests : FederationKit
{
    [Fact]
    public void The_singleton_is_handed_over_with_the_lease_and_resumes_after_the_last_commit()
    {
        TestSeed one = LeadingSeed("one"), two = Seed("two");
        TestRun run = Run(one, "heart", sites: 1);
        TestClient anna = run.Join(Node("anna"));
        anna.Train(update: 1);
        TestClient.Training second = anna.ExpectTask();
        IActorRef old = Watch(ActorAt(one, "/user/aggregator/heart"));
        Assert.Null(two.Find("/user/aggregator/heart"));

        run.StepDown();
        run.LeadOn(two.Member.Tree);
        second.Finish(update: 2);

        ExpectTerminated(old);
        ActorAt(two, "/user/aggregator/heart");
        Assert.Equal((3, 3f), anna.ExpectTask().Task);
        Assert.Equal([1, 2], run.Records.Select(record => record.Epoch.Value));
    }

    [Fact]
    public void A_node_that_the_cluster_removes_keeps_training_and_gets_a_new_actor()
    {
        TestSeed seed = LeadingSeed();
        TestNode node = Node("anna");
        node.Connect(seed);
        Eventually(() => seed.MembersUp == 2 && node.MembersUp == 2);
        TestClient anna = Run(seed, "heart", sites: 1).Join(node);
        TestClient.Training underWay = anna.ExpectTask();
        ActorSystem removed = node.System;

        Akka.Cluster.Cluster.Get(seed.System).Down(node.Port.Self.Address);
        Eventually(() => node.Member.System is { } next && next != removed);
        underWay.Finish(update: 3);

        Assert.Equal((2, 3f), anna.ExpectTask().Task);
        Assert.True(removed.WhenTerminated.IsCompleted);
        ActorAt(node, "/user/client/heart");
    }

    [Fact]
    public void A_leading_seed_keeps_leading_while_its_actor_system_restarts()
    {
        TestSeed seed = LeadingSeed();
        TestRun run = Run(seed, "heart", sites: 1, options => options with { RoundsMax = int.MaxValue });
        TestClient anna = run.Join(Node("anna"));
        ActorSystem removed = seed.System;

        seed.Member.OnPutOut(Akka.Cluster.Cluster.Get(removed).SelfUniqueAddress.Uid);
        int rounds = 0;
        for (; seed.Member.System is not { } next || next == removed || rounds < 3; rounds++)
        {
            anna.Train(update: 1);
        }

        Assert.Equal((rounds + 1, rounds), anna.ExpectTask().Task);
        Assert.All(run.Records, record => Assert.Equal((1, 1), (record.Epoch.Value, record.Attempt)));
        ActorAt(seed, "/user/aggregator/heart");
    }

    [Fact]
    public void A_member_that_is_evicted_100_times_during_a_run_loses_and_repeats_no_input()
    {
        TestSeed seed = LeadingSeed();
        TestNode node = Node("anna");
        node.Connect(seed);
        Eventually(() => node.MembersUp == 2);
        node.Disconnect();
        TestRun run = Run(seed, "heart", sites: 1, options => options with { RoundsMax = int.MaxValue });
        TestClient anna = run.Join(node);

        // The machines tolerate repeated inputs, so a second actor on the node records numbered ones.
        List<string> taken = [];
        RunInbox<string> numbers = ScriptedActor.Start(node.Member.Tree, (input, _) => taken.Add(input));
        int rounds = 0;
        for (int eviction = 0; eviction < 110; eviction++)
        {
            TestMember member = eviction < 100 ? node : seed;
            ActorSystem evicted = member.System;
            member.Member.OnPutOut(Akka.Cluster.Cluster.Get(evicted).SelfUniqueAddress.Uid);
            do
            {
                numbers.Tell($"{rounds++}");
                anna.Train(update: 1);
            }
            while (member.Member.System is not { } next || next == evicted);
        }

        Assert.Equal((rounds + 1, rounds), anna.ExpectTask().Task);
        Assert.All(run.Records, record => Assert.Equal((1, 1), (record.Epoch.Value, record.Attempt)));
        Assert.True(numbers.Ask(new CatchUp()));
        Assert.Equal(Enumerable.Range(0, rounds).Select(number => $"{number}"), taken);
        ActorAt(node, "/user/client/heart");
        numbers.Send(new Finish());
    }

    [Fact]
    public void A_process_that_is_no_member_has_the_same_tree_in_a_local_system()
    {
        using var work = new WorkPool(1);
        TestClient site = Run(LeadingSeed(), "heart", sites: 2).Join(Node("anna"));
        var executor = new ClientExecutor(new ClientMachine(new ClientId(1), 10, new ClientOptions()), site, site);

        RunInbox<ClientInput> client = new ActorTree().HostIn(Sys).StartClient("heart", executor, new ActorLimits(work, 10, _ => { }));

        AwaitAssert(() => Sys.ActorSelection("/user/client/heart").ResolveOne(Patience).Wait());
        Sys.ActorSelection("/user/aggregator").Tell(new Identify(null));
        Assert.NotNull(ExpectMsg<ActorIdentity>().Subject);
        client.Send(new Finish());
    }
}
