using System.Text.Json;
using Contracts.Postgres;
using FedActors.Network.Admin;
using FedActors.Network.Client;
using FedActors.Network.Identity;
using static FedActors.EndToEnd.Tests.StandingCluster;

namespace FedActors.EndToEnd.Tests;

public sealed class UnequalNodesTests : IDisposable
{
    private const string Endless = $"{Training}, run {{ rounds = 100000, cohort = all, members-min = 4, uploads-min = 2 }}";

    private readonly StandingCluster _cluster = new(sites: 4, new ClusterShape { IsProxied = true });

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void The_advised_command_brings_a_straggler_into_the_model_and_outlasts_the_seed_node()
    {
        Site seed = _cluster.Seed();
        _cluster.Node(0, "node.emulate.speed=80", Cluster.AllowsUnmasked);
        Array.ForEach([1, 2, 3], site => _cluster.Node(site, Cluster.AllowsUnmasked));

        // Only a task of several steps can be shortened, and only an unmasked run is advised to count late updates.
        const string Tasks = "training.epochs = 5, aggregation.encryption = none";
        Assert.Equal(0, _cluster.Start("slow", $"{Endless}, {Tasks}, run.deadline = 1s, run.attempts-max = 100").Code);
        string warning = _cluster.Cluster.Log.Until(
            "a warning", line => line.Event == "left-out" && line.Sentence.Contains("node-0")).Sentence;
        Assert.Contains("keeps run.late = refuse", Text(_cluster.Ask(warning.Split('`')[1].Split(' ')[1..]), "note"));
        JsonElement Straggler() => _cluster.Status("slow").GetProperty("participation")[0];
        Until("the straggler's work", () => Straggler().GetProperty("counted").GetInt32() > 2);
        _cluster.Cluster.Log.Until("a shortened task", line => line.Event == "task" && line.Sentence.Contains("shortened to"));

        Stop(seed);
        _cluster.Seed().Until("round");
        JsonElement[] rounds = _cluster.Rounds("slow");
        Assert.Equal(("", "True"), (Text(rounds[0], "pacing"), Text(rounds[^1].GetProperty("pacing"), "isAuto")));
        Assert.NotEmpty(Text(rounds[^1].GetProperty("pacing"), "steeredBy"));

        string measured = _cluster.PathOf("measured.conf");
        _cluster.Ask("scenario", "--run", "slow", "--to", measured);
        JsonElement simulated = OperatorCommand.Ask("simulate", measured, "--rounds", "10", "--set", "run.deadline=1s");
        Assert.Equal("True", Text(simulated.GetProperty("centres").GetProperty("participation")[0], "isLeftOut"));
    }

    [Fact]
    public async Task A_standby_takes_over_a_steered_deadline_and_the_shares_on_the_dashboard()
    {
        PostgresServer.Require();
        using var pair = new StandingCluster(
            sites: 2, new ClusterShape { Seeds = 2, Store = PostgresServer.Shared.Address($"steered_{Environment.ProcessId}") });
        HostProcess leader = pair.Leading(pair.Cluster.SeedOf(1, pair.Sites, Cluster.LongLease));
        Site standby = pair.Cluster.Seed(2, pair.Sites, Cluster.LongLease);
        pair.Node(0, Cluster.Paced);
        pair.Node(1);
        standby.Until("follows");
        Assert.Equal(0, pair.Start("kept", $"{Endless}, run.members-min = 2").Code);
        leader.Until("round");
        pair.Ask("steer", "--run", "kept", "--deadline", "7m");
        leader.Kill();
        int round = standby.Until("round").GetProperty("round").GetInt32();

        CancellationToken stop = TestContext.Current.CancellationToken;
        using var transport = new PeerTransport(new SiteCredentials(SiteKit.Load(pair.Cluster.Operator())));
        var client = new SeedClient(transport, [pair.Cluster.Address(2)]);
        Assert.Equal(TimeSpan.FromMinutes(7), (await client.RoundsAsync("kept", round, 1, stop))[0].Pacing?.Deadline);
        SeedAnswer page = await client.PassOnAsync(HttpMethod.Get, AdminPaths.PageData, null, stop);
        JsonElement[] sites = [.. JsonElement.Parse(page.Body).GetProperty("sites").EnumerateArray()];
        Assert.Equal(2, sites.Length);
        Assert.All(
            sites.SelectMany(site => site.GetProperty("shares").EnumerateArray()),
            share => Assert.InRange(share.GetDouble(), 0.4, 0.6));

        pair.Ask("stop", "--run", "kept", "--yes");
        JsonElement ended = pair.Await("kept", "stopped");
        Assert.Equal(Text(ended, "committed"), Text(ended.GetProperty("participation")[0], "counted"));
    }

    [Fact]
    public async Task No_submitted_run_can_slow_down_or_crash_a_node()
    {
        _cluster.Seed();
        using var transport = new PeerTransport(new SiteCredentials(SiteKit.Load(_cluster.Cluster.Operator())));
        var client = new SeedClient(transport, [_cluster.Cluster.Address(1)]);
        Task Submit(string fault) =>
            client.StartAsync($"name = sent, data.source = declared, {Training}\n{fault}", TestContext.Current.CancellationToken);
        const string Slow = "node.emulate.speed=1", Refusal = "a node's file";
        Assert.Contains(Refusal, _cluster.Start("by-file", $"{Training}\n{Slow}").Errors);
        Assert.Contains(Refusal, _cluster.Start("by-option", Training, "--set", Slow).Errors);
        Assert.Contains(Refusal, (await Assert.ThrowsAsync<ProblemException>(() => Submit(Slow))).Message);
        Assert.Empty(_cluster.Listed());

        // A scenario is a valid run file, but its faults do not become part of the run.
        const string Faults = "fleet.sites = [{ name = node-0, speed = 1 }], faults.vanish.probability = 0.5";
        Assert.Contains("has no effect", _cluster.Start("scenario", $"{Training}\n{Faults}").Errors);
        await Submit(Faults);
        using Storage.FederationStore store = _cluster.Cluster.OpenStore();
        Assert.All((string[])["scenario", "sent"], run => Assert.DoesNotMatch("fleet|vanish", store.Runs.Find(run)!.Settings));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_lost_site_costs_no_grown_tree(bool isPermitted)
    {
        _cluster.Seed();
        Site[] nodes =
            [.. Enumerable.Range(0, 4).Select(site => _cluster.Node(site, isPermitted ? [] : ["node.policy.permissions=[]"]))];
        _cluster.Cluster.Proxy().Delay = TimeSpan.FromMilliseconds(20);
        Assert.Equal(
            0, _cluster.Start("trees", "data.label = died, model { kind = trees, trees { count = 150, depth = 2 } }").Code);
        Until("some trees", () => Text(_cluster.Status("trees"), "trees").Length > 1);
        Stop(nodes[3]);
        _cluster.Cluster.Proxy().Delay = TimeSpan.Zero;
        _cluster.Await("trees", "waiting");
        string[] TreesOf(string run)
        {
            _cluster.Ask("model", "export", "--run", run, "--partial", "--to", _cluster.PathOf($"{run}.json"));
            return [.. JsonElement.Parse(File.ReadAllText(_cluster.PathOf($"{run}.json"))).GetProperty("learner")
                .GetProperty("gradient_booster").GetProperty("model").GetProperty("trees").EnumerateArray()
                .Select(tree => $"{tree}")];
        }

        string[] grown = TreesOf("trees");
        Assert.InRange(grown.Length, 5, 149);
        JsonElement answer = _cluster.Follow(_cluster.Status("trees"), "resume");
        if (!isPermitted)
        {
            Assert.Contains("fedactors site consent", Text(answer, "warnings"));
            Assert.Equal("wait-expired", Text(answer, "partial"));
            Assert.Equal(["trees expired"], _cluster.Listed());
            Assert.Equal(5, _cluster.Try("results", "--run", "trees", "--wait", "--to", _cluster.PathOf("out")).Code);
            Assert.True(File.Exists(_cluster.PathOf("out/model.safetensors")));
            Assert.Equal(grown, TreesOf("trees"));
            return;
        }

        string next = _cluster.Listed().Select(line => line.Split(' ')[0]).Single(run => run != "trees");
        _cluster.Await(next, "finished");
        string[] all = TreesOf(next);
        Assert.Equal(150, all.Length);
        Assert.Equal(grown, all[..grown.Length]);
    }

    [Fact]
    public void A_stop_keeps_the_trees_of_the_open_round_and_a_limit_on_rounds_counts_every_level()
    {
        const string Trees = "data.label = died, model { kind = trees, trees { count = 5000, depth = 2 } }";
        _cluster.Seed();
        Site[] nodes = [.. Enumerable.Range(0, 4).Select(site => _cluster.Node(site))];
        int Kept(string run) => _cluster.Ask("results", "--run", run).GetProperty("partial").GetProperty("trees").GetInt32();
        _cluster.Cluster.Proxy().Delay = TimeSpan.FromMilliseconds(5);
        Assert.Equal(0, _cluster.Start("stopped", Trees).Code);
        int shown = 0;
        Until("a tree", () => int.TryParse(Text(_cluster.Status("stopped"), "trees"), out shown) && shown > 0);

        _cluster.Ask("stop", "--run", "stopped", "--yes");
        _cluster.Await("stopped", "stopped");
        Assert.InRange(Kept("stopped"), shown, 4999);

        Stop(nodes[3]);
        _cluster.Node(3, "node.policy.rounds-per-day=60", "node.policy.runs=[limited]", "node.policy.analyses=[trees]",
            "node.policy.metrics=[columns, examples]");
        Assert.Contains("rounds-per-day", $"{_cluster.Run("limited", Trees, "failed")}", StringComparison.Ordinal);
        Assert.InRange(Kept("limited"), 1, 30);
    }

    [Fact]
    public void A_scenario_with_a_straggler_a_dropout_and_a_killed_seed_node_plays_on_real_processes()
    {
        string scenario = _cluster.PathOf("live.conf"), output = _cluster.PathOf("live");
        File.WriteAllText(scenario, """
            name = live, run { rounds = 12, cohort = all, uploads-min = 2, deadline = auto }
            data { source = blobs, blobs.examples = 500 }
            fleet.sites = [
              { name = a, speed = 100 }, { name = b, speed = 1000 }, { name = c, speed = 1000, outages = ["2s.."] }
              { name = d, speed = 1000, joins = 1s }
            ]
            faults.script = [
              { at = 0s, kind = centre-cut, site = b, duration = 7s }, { at = 10s, kind = aggregator-crash, duration = 1s }
            ]
            """);
        JsonElement summary = OperatorCommand.Ask("simulate", scenario, "--live", "--out", output);
        JsonElement sites = summary.GetProperty("centres").GetProperty("participation");
        Assert.Equal(
            ("12", "False", "absence"), (Text(summary, "committedRounds"), Text(sites[0], "isLeftOut"), Text(sites[2], "cause")));

        Assert.Contains("does not answer: the link", File.ReadAllText(Path.Combine(output, "b.log")));

        // On a busy machine, the late joiner arrives while the first round is still open.
        Assert.InRange(sites[3].GetProperty("counted").GetInt32(), 1, 12);
        Assert.Matches(@"(?s)joined; 2 nodes.*\bd joined", File.ReadAllText(Path.Combine(output, "seed-1.log")));
        Assert.Equal(2, File.ReadLines(Path.Combine(output, "seed-1.log")).Count(line => line.Contains(" serves https")));
    }
}
