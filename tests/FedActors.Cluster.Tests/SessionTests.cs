using Akka.Actor;
using Akka.Remote;
using FedActors.Cluster.Members;
using FedActors.Cluster.Membership;
using FedActors.Cluster.Messages;
using FedActors.Core.Clients;
using FedActors.Core.Execution;
using FedActors.Network.Client;
using FedActors.Network.Tests.Server;
using FedActors.Network.Wire;
using Shared;

namespace FedActors.Cluster.Tests;

/// <summary>Tests the cluster over real sessions, with mutual TLS, WebSockets and leadership changes.</summary>
public sealed class SessionTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_data_centre_stays_a_member_when_the_lead_changes_and_no_message_is_lost()
    {
        using TestFederation federation = Federation();
        await using SeedFixture one = await SeedFixture.Start(federation: federation), two = await SeedFixture.Start(federation: federation, leads: false);
        await using RealMember first = RealMember.Seed(federation, "seed-1", one), second = RealMember.Seed(federation, "seed-2", two), centre = RealMember.Centre(federation, "hospital-a", one, two);
        first.OfSeed!.Lead();
        second.OfSeed!.Follow("seed-1", one.Address);
        await Task.WhenAll(first.SeesAsync("up", "up", "up"), second.SeesAsync("up", "up", "up"), centre.SeesAsync("up", "up", "up"));

        var counted = new TaskCompletionSource<int[]>();
        centre.Member.System!.ActorOf(Props.Create(() => new Counter(1000, counted)), "counter");
        IActorRef counter = await first.Member.System!.ActorSelection($"{centre.Name.Address}/user/counter").ResolveOne(Patience, Cancellation);
        for (int i = 0; i < 1000; i++)
        {
            counter.Tell(i);
            if (i == 500)
            {
                second.OfSeed.Lead();
                first.OfSeed.Follow("seed-2", two.Address);
                one.Sessions.StepDown(new Refusal(Reasons.NotLeader, "seed-2 leads.", Retryable: true, Leader: two.Address.AbsoluteUri));
                two.Sessions.Lead(two.Terms);
            }
        }

        Assert.Equal(Enumerable.Range(0, 1000), await counted.Task.WaitAsync(Patience, Cancellation));
        await second.SeesAsync("up", "up", "up");
        Assert.DoesNotContain(centre.Said, said => said.Contains("rejoining", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_data_centre_that_was_away_for_too_long_joins_anew_by_itself()
    {
        using TestFederation federation = Federation();
        await using SeedFixture one = await SeedFixture.Start(federation: federation);
        await using RealMember seed = RealMember.Seed(federation, "seed-1", one, awayMax: TimeSpan.FromSeconds(1)), centre = RealMember.Centre(federation, "hospital-a", one);
        seed.OfSeed!.Lead();
        await Task.WhenAll(seed.SeesAsync("up", "up"), centre.SeesAsync("up", "up"));
        ActorSystem before = centre.Member.System!;

        one.Sessions.StepDown(new Refusal(Reasons.NoLeader, "nobody leads.", Retryable: true));
        await seed.SeesAsync("up");
        one.Sessions.Lead(one.Terms);

        await seed.SeesAsync("up", "up");
        await centre.SeesAsync("up", "up");
        Assert.NotSame(before, centre.Member.System);
    }

    [Fact]
    public async Task A_data_centre_that_is_put_out_while_it_is_connected_and_silent_joins_anew()
    {
        using TestFederation federation = Federation();
        await using SeedFixture one = await SeedFixture.Start(federation: federation);
        await using RealMember seed = RealMember.Seed(federation, "seed-1", one), centre = RealMember.Centre(federation, "hospital-a", one);
        seed.OfSeed!.Lead();
        await Task.WhenAll(seed.SeesAsync("up", "up"), centre.SeesAsync("up", "up"));
        var cluster = Akka.Cluster.Cluster.Get(seed.Member.System!);
        await RealMember.Until(() => cluster.State.SeenBy.Count == 2, "the end of the gossip");
        int? before = seed.Member.ProcessOf(centre.Name);

        // After a quarantine, Akka's gossip of the Down does not arrive.
        ((IRemoteActorRefProvider)((ExtendedActorSystem)seed.Member.System!).Provider).Quarantine(centre.Name.Address, before);
        await seed.SeesAsync("up", "away");
        cluster.Down(centre.Name.Address);

        await RealMember.Until(() => seed.Member.ProcessOf(centre.Name) is { } now && now != 0 && now != before, "a new actor system of the data centre");
        await Task.WhenAll(seed.SeesAsync("up", "up"), centre.SeesAsync("up", "up"));
        Assert.Single(centre.Said, said => said.Contains("rejoining", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_seed_that_leaves_in_order_puts_none_of_its_data_centres_out()
    {
        using TestFederation federation = Federation();
        await using SeedFixture one = await SeedFixture.Start(federation: federation), two = await SeedFixture.Start(federation: federation, leads: false);
        await using RealMember first = RealMember.Seed(federation, "seed-1", one), second = RealMember.Seed(federation, "seed-2", two), centre = RealMember.Centre(federation, "hospital-a", one);
        first.OfSeed!.Lead();
        second.OfSeed!.Follow("seed-1", one.Address);
        await Task.WhenAll(first.SeesAsync("up", "up", "up"), second.SeesAsync("up", "up", "up"), centre.SeesAsync("up", "up", "up"));
        ActorSystem before = centre.Member.System!;

        await first.Member.LeaveAsync(Patience);

        // This request arrives after everything that the first seed node has sent on the site's connection.
        await second.Member.System!.ActorSelection($"{centre.Name.Address}{AggregatorProxy.Path}").ResolveOne(Patience, Cancellation);
        Assert.Same(before, centre.Member.System);
    }

    [Fact]
    public async Task Members_stay_members_when_the_leading_seed_dies_and_others_still_join()
    {
        using TestFederation federation = Federation();
        await using SeedFixture one = await SeedFixture.Start(federation: federation), two = await SeedFixture.Start(federation: federation, leads: false);
        await using RealMember first = RealMember.Seed(federation, "seed-1", one), a = RealMember.Centre(federation, "hospital-a", one, two);
        first.OfSeed!.Lead();
        await first.SeesAsync("up", "up");
        await using RealMember second = RealMember.Seed(federation, "seed-2", two);
        second.OfSeed!.Follow("seed-1", one.Address);
        await Task.WhenAll(second.SeesAsync("up", "up", "up"), a.SeesAsync("up", "up", "up"));
        ActorSystem before = a.Member.System!;

        // Stop the first seed node's server, so that the rest of its process is isolated.
        await one.Server.StopAsync(cancellation: Cancellation);
        second.OfSeed.Lead();
        two.Sessions.Lead(two.Terms);
        await using RealMember b = RealMember.Centre(federation, "hospital-b", two);

        await Task.WhenAll(second.SeesAsync("away", "up", "up", "up"), b.SeesAsync("away", "up", "up", "up"));
        Assert.Same(before, a.Member.System);
    }

    [Fact]
    public async Task A_question_to_the_aggregator_is_answered_by_the_next_one_when_the_leading_seed_dies()
    {
        using TestFederation federation = Federation();
        await using SeedFixture one = await SeedFixture.Start(federation: federation), two = await SeedFixture.Start(federation: federation, leads: false);
        await using RealMember first = RealMember.Seed(federation, "seed-1", one), second = RealMember.Seed(federation, "seed-2", two), centre = RealMember.Centre(federation, "hospital-a", one, two);
        first.Member.Run = () => new RunState("trial", "collecting", 3, 4, 10, "seed-1");
        first.OfSeed!.Lead();
        second.OfSeed!.Follow("seed-1", one.Address);
        await Task.WhenAll(first.SeesAsync("up", "up", "up"), second.SeesAsync("up", "up", "up"), centre.SeesAsync("up", "up", "up"));
        ActorSelection aggregator = centre.Member.System!.ActorSelection(AggregatorProxy.Path);
        Assert.Equal("seed-1", (await aggregator.Ask<RunState>(new GetRunState(), Patience, Cancellation)).Seed);

        await one.Server.StopAsync(cancellation: Cancellation);
        Task<RunState> asked = aggregator.Ask<RunState>(new GetRunState(), Patience, Cancellation);
        second.Member.Run = () => new RunState("trial", "collecting", 3, 4, 10, "seed-2");
        second.OfSeed.Lead();
        two.Sessions.Lead(two.Terms);

        Assert.Equal("seed-2", (await asked).Seed);
    }

    [Fact]
    public async Task Two_clusters_that_began_at_once_become_the_one_of_the_seed_that_leads()
    {
        using TestFederation federation = Federation();
        await using SeedFixture one = await SeedFixture.Start(federation: federation), two = await SeedFixture.Start(federation: federation);
        await using RealMember first = RealMember.Seed(federation, "seed-1", one), second = RealMember.Seed(federation, "seed-2", two);
        await using RealMember a = RealMember.Centre(federation, "hospital-a", one), b = RealMember.Centre(federation, "hospital-b", two, one);
        first.OfSeed!.Lead();
        second.OfSeed!.Lead();
        await Task.WhenAll(first.SeesAsync("up", "up"), second.SeesAsync("up", "up"), a.SeesAsync("up", "up"), b.SeesAsync("up", "up"));

        second.OfSeed.Follow("seed-1", one.Address);
        two.Sessions.StepDown(new Refusal(Reasons.NotLeader, "seed-1 leads.", Retryable: true, Leader: one.Address.AbsoluteUri));

        await Task.WhenAll(((RealMember[])[first, second, a, b]).Select(member => member.SeesAsync("up", "up", "up", "up")));
    }

    [Fact]
    public async Task A_seed_without_the_cluster_takes_a_member_as_a_guest()
    {
        using TestFederation federation = Federation();
        await using SeedFixture seed = await SeedFixture.Start(federation: federation);
        await using RealMember centre = RealMember.Centre(federation, "hospital-a", seed);

        Assert.Null((await centre.Connected.WaitAsync(Patience, Cancellation)).Channel);
        Assert.Empty(centre.Member.Members);
    }

    [Fact]
    public async Task Data_centres_behind_a_proxy_are_members_with_and_without_a_run()
    {
        using TestFederation federation = Federation();
        await using SeedFixture server = await SeedFixture.Start(federation: federation);
        await using var proxy = new TunnelProxy(server.Server.Endpoints[0].Port);
        await using RealMember seed = RealMember.Seed(federation, "seed-1", server);
        await using RealMember a = RealMember.Behind(proxy, federation, "hospital-a", server, hasSession: true), b = RealMember.Behind(proxy, federation, "hospital-b", server, hasSession: false);
        seed.OfSeed!.Lead();

        await Task.WhenAll(((RealMember[])[seed, a, b]).Select(member => member.SeesAsync("up", "up", "up")));
        foreach (RealMember centre in (RealMember[])[a, b])
        {
            Assert.Equal(seed.Name.Address, (await centre.Member.System!.ActorSelection($"{seed.Name.Address}{AggregatorProxy.Path}").ResolveOne(Patience, Cancellation)).Path.Address);
        }

        Assert.True(proxy.Targets.Count >= 2);
    }

    private static TestFederation Federation()
    {
        var federation = new TestFederation();
        federation.Seed("seed-1");
        federation.Seed("seed-2");
        federation.Node("hospital-a");
        federation.Node("hospital-b");
        return federation;
    }

    private sealed class Counter : ReceiveActor
    {
        public Counter(int count, TaskCompletionSource<int[]> counted)
        {
            List<int> heard = [];
            Receive<int>(number =>
            {
                heard.Add(number);
                if (heard.Count == count)
                {
                    counted.TrySetResult([.. heard]);
                }
            });
        }
    }
}
