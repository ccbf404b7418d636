using System.Diagnostics;
using Akka.Actor;
using Akka.Cluster;
using Akka.Hosting;
using FedActors.Cluster.Membership;
using FedActors.Cluster.Messages;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Shared;

namespace FedActors.Hosting.Tests;

/// <summary>Tests cluster members that are hosted in a user's program.</summary>
public sealed class HostedMemberTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_program_finds_its_actors_and_the_aggregator_also_after_the_cluster_has_put_its_member_out()
    {
        await using var federation = new Federation(nodeRun: Federation.PacedTrial);
        IHost seed = await federation.SeedAsync(member => member.AddAkka(WithPorter));
        IHost anna = await federation.NodeAsync("anna", 0, member => member.AddAkka(WithPorter));
        await federation.NodeAsync("ben", 1, member => member.AddAkka(WithPorter));

        IActorRef here = await ActorAsync<Porter>(anna), atSeed = await ActorAsync<Porter>(seed);
        IActorRef aggregator = await ActorAsync<AggregatorProxy>(anna);
        RunState state = await aggregator.Ask<RunState>(new GetRunState(), Patience, Cancellation);
        Assert.Equal(("trial", "seed-1", 100000), (state.Run, state.Seed, state.RoundsMax));
        Assert.Equal(state.Run, (await (await ActorAsync<AggregatorProxy>(seed)).Ask<RunState>(new GetRunState(), Patience, Cancellation)).Run);

        string[] members = await MembersAsync(atSeed, 3);
        string address = members.Single(member => member.Contains("site.anna", StringComparison.Ordinal));
        Assert.Equal("hello", (await atSeed.Ask<Word>(new PassOn(address, "hello"), Patience, Cancellation)).Text);

        atSeed.Tell(new PutOut(address));
        using var patience = new CancellationTokenSource(Patience);
        while ((await ActorAsync<Porter>(anna)).Equals(here))
        {
            await Task.Delay(50, patience.Token);
        }

        await MembersAsync(await ActorAsync<Porter>(anna), 3);
        await MembersAsync(atSeed, 3);
        Assert.Equal("again", (await atSeed.Ask<Word>(new PassOn(address, "again"), Patience, Cancellation)).Text);
        Assert.Equal("trial", (await (await ActorAsync<AggregatorProxy>(anna)).Ask<RunState>(new GetRunState(), Patience, Cancellation)).Run);
    }

    [Fact]
    public async Task A_revoked_node_turns_unhealthy_and_leaves_its_host_running_if_asked_to()
    {
        await using var federation = new Federation();
        await federation.SeedAsync(_ => { });
        IHost anna = await federation.NodeAsync("anna", 0, node => node.KeepsHostRunning = true);
        var health = anna.Services.GetRequiredService<HealthCheckService>();
        using var patience = new CancellationTokenSource(Patience);
        async Task AwaitHealthAsync(HealthStatus status)
        {
            while ((await health.CheckHealthAsync(patience.Token)).Status != status)
            {
                await Task.Delay(50, patience.Token);
            }
        }

        await AwaitHealthAsync(HealthStatus.Healthy);
        federation.Revoke("anna");
        await AwaitHealthAsync(HealthStatus.Unhealthy);

        CancellationToken stopping = anna.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        Assert.False(stopping.WaitHandle.WaitOne(TimeSpan.FromSeconds(1)));
    }

    [Fact]
    public async Task Actors_reach_each_other_before_a_run_and_after_the_last_one()
    {
        // The library's tests start the local actor system of this process, so this test needs a process of its own.
        const string IsAlone = "FEDACTORS_TEST_ALONE";
        if (Environment.GetEnvironmentVariable(IsAlone) is null)
        {
            string[] only = ["--filter-method", $"*.{nameof(Actors_reach_each_other_before_a_run_and_after_the_last_one)}"];
            var start = new ProcessStartInfo("dotnet", [typeof(HostedMemberTests).Assembly.Location, "--no-ansi", .. only]);
            start.Environment[IsAlone] = "1";
            Assert.Contains("succeeded: 1", WatchedProcess.Run(start), StringComparison.Ordinal);
            return;
        }

        const string Run = "name = trial, run { rounds = 30, cohort = 2, members-min = 2, uploads-min = 2 }\n";
        var random = new Random(1);
        string DrawRow(double age) => FormattableString.Invariant($"{age:F2},{(age + random.Next(20) < 35 ? "well" : "ill")}\n");
        string table = $"age,outcome\n{string.Concat(Enumerable.Range(0, 600).Select(_ => DrawRow(50 * random.NextDouble())))}";
        await using var federation = new Federation($"{Run}data.source = declared\n", $"{Run}data {{ source = csv, csv {{ file = patients.csv, label = outcome }} }}\n");
        IHost seed = await federation.SeedAsync(member => member.AddAkka(WithPorter));
        await federation.NodeAsync("anna", 0, member => member.AddAkka(WithPorter), table);
        IActorRef atSeed = await ActorAsync<Porter>(seed);
        await AskAllAsync(atSeed, count: 2, "before");

        await federation.NodeAsync("ben", 1, member => member.AddAkka(WithPorter), table);
        IActorRef aggregator = await ActorAsync<AggregatorProxy>(seed);
        using var patience = new CancellationTokenSource(Patience);
        while ((await aggregator.Ask<RunState>(new GetRunState(), Patience, Cancellation)).Phase != "ended" || !federation.Said.Any(said => said.Contains("no run is active", StringComparison.Ordinal)))
        {
            await Task.Delay(50, patience.Token);
        }

        await AskAllAsync(atSeed, count: 3, "after");
        Assert.False(Actors.ActorSystems.IsStarted, "A member has started a local actor system beside the cluster's.");
        Assert.True(federation.Warned.IsEmpty, string.Join('\n', federation.Warned));
    }

    [Fact]
    public async Task A_nodes_actors_follow_a_run_from_its_first_commit_to_its_end_and_list_it()
    {
        await using var federation = new Federation(Federation.Trial + "run { rounds = 3, uploads-min = 2 }\n");
        await federation.SeedAsync(_ => { });
        IHost anna = await federation.NodeAsync("anna", 0, member => member.AddAkka(WithPorter));
        IActorRef aggregator = await ActorAsync<AggregatorProxy>(anna), client = await ActorAsync<ClientSupervisor>(anna);
        ActorSystem system = await (await ActorAsync<Porter>(anna)).Ask<ActorSystem>(new GetSystem(), Patience, Cancellation);
        using Inbox rounds = Inbox.Create(system), tasks = Inbox.Create(system);
        await aggregator.Ask<SubscribedToRuns>(new SubscribeToRuns(rounds.Receiver, "trial"), Patience, Cancellation);
        await client.Ask<SubscribedToRuns>(new SubscribeToRuns(tasks.Receiver), Patience, Cancellation);

        await federation.NodeAsync("ben", 1, _ => { });

        Assert.Equal(new TrainingStarted("trial", 1), await tasks.ReceiveAsync(Patience));
        List<object> heard = [];
        while (heard.LastOrDefault() is not RunEnded)
        {
            heard.Add(await rounds.ReceiveAsync(Patience));
        }

        Assert.Equal([1, 2, 3], heard.OfType<ModelCommitted>().Select(commit => commit.Round));
        await federation.SaysAsync($"model {heard.OfType<ModelCommitted>().Last().Model}");
        Assert.Equal([new ListedRun("trial", "ended", 3)], (await aggregator.Ask<RunList>(new ListRuns(), Patience, Cancellation)).Runs);
    }

    [Fact]
    public async Task Nobody_is_warned_of_a_data_centre_that_stops_in_order_and_comes_back()
    {
        await using var federation = new Federation();
        IHost seed = await federation.SeedAsync(member => member.AddAkka(WithPorter));
        IHost anna = await federation.NodeAsync("anna", 0, member => member.AddAkka(WithPorter));
        await federation.NodeAsync("ben", 1, member => member.AddAkka(WithPorter));
        IActorRef atSeed = await ActorAsync<Porter>(seed);
        await AskAllAsync(atSeed, count: 3, "before");

        await anna.StopAsync(Cancellation);
        await MembersAsync(atSeed, 2);
        anna = await federation.AgainAsync("anna", member => member.AddAkka(WithPorter));
        await MembersAsync(await ActorAsync<Porter>(anna), 3);
        await AskAllAsync(atSeed, count: 3, "after");

        await federation.StopAsync();
        Assert.True(federation.Warned.IsEmpty, string.Join('\n', federation.Warned));
    }

    [Fact]
    public async Task A_data_centre_for_which_the_cluster_has_no_place_is_told_and_takes_part_in_rounds()
    {
        await using var federation = new Federation();
        await federation.SeedAsync(member => member.Settings.Add("seed-node.limits.members=1"));
        await federation.NodeAsync("anna", 0, _ => { });
        await federation.SaysAsync("node anna is a member of the cluster");
        await federation.NodeAsync("ben", 1, _ => { });

        await federation.SaysAsync("the cluster has reached its limit of 1 sites (seed-node.limits.members); "
            + "this node still takes part in rounds, but not as a cluster member");
        await federation.SaysAsync("counted 2/2");
        Assert.DoesNotContain(federation.Said, said => said.Contains("node ben is a member", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_node_that_is_to_exit_with_the_run_stops_its_program()
    {
        await using var federation = new Federation();
        await federation.SeedAsync(member => Array.ForEach(["run.rounds=2", "run.cohort=1", "run.members-min=1"], member.Settings.Add));
        IHost anna = await federation.NodeAsync("anna", 0, member => member.Settings.Add("node.exit-when-run-ends=true"));

        await anna.WaitForShutdownAsync(Cancellation).WaitAsync(Patience, Cancellation);

        Assert.Contains(federation.Said, said => said.Contains("round 2: 40 examples", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Who_asks_for_an_actor_of_a_member_without_any_is_told()
    {
        await using var federation = new Federation();
        IHost seed = await federation.SeedAsync(_ => { });
        Exception error = await Assert.ThrowsAsync<MissingActorRegistryEntryException>(() => ActorAsync<AggregatorProxy>(seed));
        Assert.Contains("AddAkka(_ => { })", error.Message, StringComparison.Ordinal);
    }

    /// <summary>
    /// Waits for the given number of members, then makes an actor on the seed node send a request to each site's actor.
    /// </summary>
    private static async Task AskAllAsync(IActorRef atSeed, int count, string word)
    {
        foreach (string centre in (await MembersAsync(atSeed, count)).Where(member => member.Contains("site.", StringComparison.Ordinal)))
        {
            Assert.Equal(word, (await atSeed.Ask<Word>(new PassOn(centre, word), Patience, Cancellation)).Text);
        }
    }

    private static void WithPorter(AkkaConfigurationBuilder akka) => akka
        .WithMessages(typeof(Word))
        .WithActors((system, registry) => registry.Register<Porter>(system.ActorOf(Props.Create(() => new Porter()), "porter")));

    private static Task<IActorRef> ActorAsync<T>(IHost host) => host.Services.GetRequiredService<IRequiredActor<T>>().GetAsync(Cancellation).WaitAsync(Patience, Cancellation);

    private static async Task<string[]> MembersAsync(IActorRef porter, int count)
    {
        using var patience = new CancellationTokenSource(Patience);
        while (true)
        {
            Member[] all = await porter.Ask<Member[]>(new GetMembers(), Patience, Cancellation);
            string[] up = [.. all.Where(member => member.Status == MemberStatus.Up).Select(member => $"{member.Address}")];
            if (up.Length == count)
            {
                return up;
            }

            Assert.False(patience.IsCancellationRequested, $"{count} members should be up: {string.Join(", ", all.Select(member => $"{member.Address.Host} {member.Status}"))}");
            await Task.Delay(50, Cancellation);
        }
    }

    private sealed record GetMembers;

    private sealed record GetSystem;

    private sealed record PassOn(string Address, string Text);

    private sealed record PutOut(string Address);

    private sealed record Word(string Text);

    /// <summary>Forwards messages to the same actor on another member, which echoes them.</summary>
    private sealed class Porter : ReceiveActor
    {
        public Porter()
        {
            var cluster = Akka.Cluster.Cluster.Get(Context.System);
            Receive<GetMembers>(_ => Sender.Tell(cluster.State.Members.ToArray()));
            Receive<GetSystem>(_ => Sender.Tell(Context.System));
            Receive<PutOut>(who => cluster.Down(Address.Parse(who.Address)));
            Receive<PassOn>(word => Context.ActorSelection($"{word.Address}/user/porter").Tell(new Word(word.Text), Sender));
            Receive<Word>(word => Sender.Tell(word));
        }
    }
}
