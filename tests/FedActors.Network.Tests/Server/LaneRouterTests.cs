using System.Net.Http.Json;
using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.Protocol;
using FedActors.Core.Rounds;
using FedActors.Core.Safetensors;
using FedActors.Core.Stores;
using FedActors.Core.Vectors;
using FedActors.Network.Server;
using FedActors.Network.Wire;

namespace FedActors.Network.Tests.Server;

/// <summary>Tests that each request to a seed node with concurrent runs reaches only the run that it names.</summary>
public sealed class LaneRouterTests
{
    private static readonly ClientId Node = new(0);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task One_process_has_a_session_in_each_run_and_a_newer_process_supersedes_it()
    {
        await using SeedFixture seed = await SeedFixture.Start(new ServerLimits { SessionsPerIdentityMax = 2 });
        string[] runs = ["a", "b", "c"];
        ListeningAggregator[] aggregators = [.. runs.Select(run => Add(seed, run).Aggregator), seed.Aggregator];
        var boot = Guid.NewGuid();
        TestSocket[] sessions = await Task.WhenAll(runs.Append("").Select(run => Join(seed, run, boot)));
        Assert.Equal([.. runs, "run-1"], sessions.Select(session => session.Welcome!.RunId));
        for (int lane = 0; lane < sessions.Length; lane++)
        {
            await sessions[lane].Send(new AggregatorMessage.Hello(100 + lane, null));
            RunInput.FromClient heard = await aggregators[lane].Next<RunInput.FromClient>();
            Assert.Equal(100 + lane, Assert.IsType<AggregatorMessage.Hello>(heard.Message).Examples);
        }

        using TestSocket newer = await Join(seed, "b", Guid.NewGuid());
        Assert.IsType<ClientMessage.Superseded>(await sessions[1].Next());
        Array.ForEach(sessions, session => session.Dispose());
    }

    [Fact]
    public async Task An_update_for_another_run_is_refused_with_the_reason_and_kept_nowhere()
    {
        await using SeedFixture seed = await SeedFixture.Start();
        (SessionHub asking, SessionHub other) = (Add(seed, "a").Hub, Add(seed, "b").Hub);
        seed.Lanes.HasEnded = run => run == "old";
        var key = new TaskKey(new RoundNumber(1), 1, 0);
        var task = new ClientMessage.TrainTask(key, default, 1, new(), TimeSpan.FromMinutes(1));
        asking.Send(Node, new Incarnation(1), task);
        other.Send(new ClientId(1), new Incarnation(1), task);
        ModelVector update = UpdateFiles.Values(seed.Shape);
        using HttpClient http = seed.Http();
        Task<HttpResponseMessage> Put(string run) => http.PutAsync(
            $"{WirePaths.Update(key, Sha256Digest.Of(update.Values))}?run={run}",
                new ByteArrayContent(SafetensorsWriter.ToArray(update)), Stop);

        Problem notAsked = await (await Put("b")).Problem();
        Assert.Equal((Reasons.StaleRound, "Run b: "), (notAsked.Reason, notAsked.Detail[..7]));
        Assert.Equal(Reasons.RunEnded, (await (await Put("old")).Problem()).Reason);
        Assert.Equal(Reasons.UnknownRun, (await (await Put("nobody")).Problem()).Reason);
        Assert.False((await Put("")).IsSuccessStatusCode);
        await (await Put("a")).Receipt();
        Assert.Equal((1, 0, 0), (asking.Spool.Count, other.Spool.Count, seed.Spool.Count));
    }

    [Fact]
    public async Task A_session_for_an_unknown_run_is_refused_and_a_seed_that_follows_names_the_leader()
    {
        await using SeedFixture seed = await SeedFixture.Start();
        Add(seed, "a");
        Refusal unknown = await RefusalOf("b");
        Assert.Equal((Reasons.UnknownRun, false), (unknown.Reason, unknown.Retryable));

        using TestSocket session = await Join(seed, "a", Guid.NewGuid());
        seed.Lanes.StepDown(new Refusal(Reasons.NotLeader, "another seed leads.", Retryable: true, Leader: "https://other:1"));
        Assert.Equal("https://other:1", (await session.Refusal()).Leader);
        Assert.Equal("https://other:1", (await RefusalOf("a")).Leader);

        async Task<Refusal> RefusalOf(string run)
        {
            using TestSocket socket = await seed.Dial(path: $"{WirePaths.Session}?run={run}");
            await socket.Open(Guid.NewGuid());
            return await socket.Refusal();
        }
    }

    [Fact]
    public async Task A_node_that_names_no_run_gets_the_run_that_has_needed_sites_longest_and_stays_there()
    {
        await using SeedFixture seed = await SeedFixture.Start();
        SessionHub oldest = Add(seed, "a").Hub, second = Add(seed, "b").Hub;
        Assert.Same(seed.Sessions, seed.Lanes.Find(null, Node).Hub);

        seed.Lanes.SetNeedsSites(seed.Sessions, false);
        using TestSocket older = await seed.Join();
        Assert.Equal("a", older.Welcome!.RunId);

        seed.Lanes.SetNeedsSites(seed.Sessions, true);
        Assert.Same(oldest, seed.Lanes.Find(null, Node).Hub);
        Assert.Same(oldest, seed.Lanes.Find(null, new ClientId(1)).Hub);

        // The queue's new run is ordered after b, as at a node that has reached its limit.
        seed.Lanes.SetNeedsSites(oldest, false);
        Assert.Same(second, seed.Lanes.Find(null, new ClientId(1)).Hub);
        seed.Lanes.SetNeedsSites(second, false);
        Assert.Same(seed.Sessions, seed.Lanes.Find(null, new ClientId(1)).Hub);
    }

    [Fact]
    public async Task The_list_of_concurrent_runs_waits_for_a_change_and_has_those_that_need_sites()
    {
        await using SeedFixture seed = await SeedFixture.Start(view: new EmptyView());
        using HttpClient http = seed.Http();
        SessionHub first = Add(seed, "a").Hub;
        Add(seed, "b");
        ConcurrentRunList both = (await http.GetFromJsonAsync<ConcurrentRunList>($"{WirePaths.ConcurrentRuns}?protocol={ProtocolVersion.Current}", Stop))!;
        Assert.Equal(["a", "b"], both.Runs);

        Task<(ConcurrentRunList? List, Refusal? Refusal)> next = seed.Lanes.ListAsync(both.Version, Stop);
        Assert.False(next.IsCompleted);
        seed.Lanes.SetNeedsSites(first, false);
        Assert.Equal(["b"], (await next).List!.Runs);
    }

    [Fact]
    public async Task A_waiting_node_gets_the_first_step_of_a_new_run_with_the_list()
    {
        await using SeedFixture seed = await SeedFixture.Start(view: new EmptyView());
        using HttpClient http = seed.Http();
        async Task<ConcurrentRunList> List(string query) =>
            (await http.GetFromJsonAsync<ConcurrentRunList>($"{WirePaths.ConcurrentRuns}?protocol={ProtocolVersion.Current}&{query}", Stop))!;
        Add(seed, "old").Hub.Tables = new EmptyView();
        SessionHub hub = Add(seed, "new").Hub;
        hub.Tables = new EmptyView();

        // A request that arrives after the change gets no step, so repeat with more time to arrive.
        ConcurrentRunList? list = null;
        for (int pause = 20; list?.Briefs is null && pause < 8000; pause *= 2)
        {
            seed.Lanes.SetNeedsSites(hub, false);
            string after = $"after={(await List("")).Version}";
            Task<ConcurrentRunList> current = List(after);
            await Task.Delay(pause, Stop);
            seed.Lanes.SetNeedsSites(hub, true);
            list = await current;
        }

        Assert.Equal(["old", "new"], list!.Runs);
        Assert.Equal(["new"], list.Briefs!.Keys);
    }

    [Fact]
    public async Task The_spools_of_all_runs_share_the_seeds_limit()
    {
        await using SeedFixture seed =
            await SeedFixture.Start(new ServerLimits { MemoryUpdateBytesMax = 0, SpoolBytesMax = 1500 });
        var space = new SpoolSpace(seed.Limits);
        UpdateSpool Spool(string run) => new(Path.Combine(seed.Federation.Path, run), run, seed.Limits, space);
        (UpdateSpool first, UpdateSpool second) = (Spool("a"), Spool("b"));
        var key = new TaskKey(new RoundNumber(1), 1, 0);

        Assert.Null(first.Open(Node, key, default, 1000, out _));
        Assert.Equal(Reasons.SpoolFull, second.Open(Node, key, default, 1000, out _)?.Reason);
        first.Drop(Node);
        Assert.Null(second.Open(Node, key, default, 1000, out _));
    }

    private static (SessionHub Hub, ListeningAggregator Aggregator) Add(SeedFixture seed, string run)
    {
        var spool = new UpdateSpool(Path.Combine(seed.Federation.Path, $"spool-{run}"), run, seed.Limits);
        (SessionHub hub, ListeningAggregator aggregator) = (new(spool, seed.Limits, seed.Metrics, TimeProvider.System), new());
        hub.Lead(seed.Terms with { Aggregator = aggregator, Welcome = seed.Terms.Welcome with { RunId = run } });
        seed.Lanes.Add(run, hub);
        seed.Lanes.SetNeedsSites(hub, true);
        return (hub, aggregator);
    }

    private static async Task<TestSocket> Join(SeedFixture seed, string run, Guid boot)
    {
        TestSocket socket = await seed.Dial(path: $"{WirePaths.Session}?run={run}");
        await socket.Open(boot);
        socket.Welcome = Assert.IsType<WireMessage.Welcome>(await socket.Receive()).Terms;
        return socket;
    }
}
