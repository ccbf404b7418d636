using System.Text.Json;
using static FedActors.EndToEnd.Tests.StandingCluster;

namespace FedActors.EndToEnd.Tests;

public sealed class UnequalNodesTests : IDisposable
{
    private const string Endless = $"{Training}, run {{ rounds = 100000, cohort = all, members-min = 4, uploads-min = 2 }}";

    private readonly StandingCluster _cluster = new(sites: 4);

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void The_advised_command_brings_a_straggler_into_the_model_and_outlasts_the_seed_node()
    {
        Site seed = _cluster.Seed();
        _cluster.Node(0, "node.emulate.speed=20");
        _cluster.Node(1);
        _cluster.Node(2);
        _cluster.Node(3);
        Assert.Equal(0, _cluster.Start("slow", $"{Endless}, run.deadline = 1s, run.attempts-max = 100").Code);
        string warning = _cluster.Cluster.Log.Until(
            "a warning", line => line.Event == "left-out" && line.Sentence.Contains("node-0")).Sentence;
        Assert.Contains("keeps run.late = refuse", Text(_cluster.Ask(warning.Split('`')[1].Split(' ')[1..]), "note"));
        JsonElement Straggler() => _cluster.Status("slow").GetProperty("participation")[0];
        Until("the straggler's work", () => Straggler().GetProperty("counted").GetInt32() > 2);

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

    [Theory]
    [InlineData("aggregation.encryption = secagg, training.clip-norm = 1", "aggregation.encryption")]
    [InlineData("", "approval of node-0")]
    public void Steering_cannot_lower_a_quorum_that_masks_or_an_approval_rely_on(string settings, string reason)
    {
        _cluster.Seed();
        _cluster.Node(0, Manual);
        _cluster.Node(1);
        _cluster.Node(2);
        _cluster.Node(3);
        Assert.Equal(0, _cluster.Start("firm", $"{Endless}, run {{ uploads-min = 3, deadline = auto }}\n{settings}").Code);
        _cluster.Decide(0, "approve", "firm");
        Until("a round", () => _cluster.Status("firm").GetProperty("committed").GetInt32() > 0);
        Assert.Contains(reason, _cluster.Try("steer", "--run", "firm", "--uploads-min", "2").Errors);
        Assert.Equal("", Text(_cluster.Status("firm"), "steering"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_lost_site_costs_no_grown_tree(bool isPermitted)
    {
        _cluster.Seed();
        Site[] nodes =
            [.. Enumerable.Range(0, 4).Select(site => _cluster.Node(site, isPermitted ? [] : ["node.policy.permissions=[]"]))];
        Assert.Equal(0, _cluster.Start("trees", "data.label = died, model { kind = trees, trees { count = 300, depth = 2 } }").Code);
        Until("some trees", () => Text(_cluster.Status("trees"), "trees").Length > 1);
        Stop(nodes[3]);
        _cluster.Await("trees", "waiting");
        string[] TreesOf(string run)
        {
            _cluster.Ask("model", "export", "--run", run, "--to", _cluster.PathOf($"{run}.json"));
            return [.. JsonElement.Parse(File.ReadAllText(_cluster.PathOf($"{run}.json"))).GetProperty("learner")
                .GetProperty("gradient_booster").GetProperty("model").GetProperty("trees").EnumerateArray()
                .Select(tree => $"{tree}")];
        }

        string[] grown = TreesOf("trees");
        Assert.InRange(grown.Length, 5, 299);
        (int code, string errors) = _cluster.Try("resume", "--run", "trees", "--without", "node-3");
        Assert.True(isPermitted ? code == 0 : errors.Contains("changed-sites"), errors);
        if (!isPermitted)
        {
            Assert.Equal(["trees waiting"], _cluster.Listed());
            return;
        }

        string next = _cluster.Listed().Select(line => line.Split(' ')[0]).Single(run => run != "trees");
        _cluster.Await(next, "finished");
        string[] all = TreesOf(next);
        Assert.Equal(300, all.Length);
        Assert.Equal(grown, all[..grown.Length]);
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
            faults.script = [{ at = 6s, kind = aggregator-crash, duration = 1s }]
            """);
        JsonElement summary = OperatorCommand.Ask("simulate", scenario, "--live", "--out", output);
        JsonElement sites = summary.GetProperty("centres").GetProperty("participation");
        Assert.Equal(
            ("12", "False", "absence"), (Text(summary, "committedRounds"), Text(sites[0], "isLeftOut"), Text(sites[2], "cause")));
        Assert.InRange(sites[3].GetProperty("counted").GetInt32(), 1, 11);
        Assert.Equal(2, File.ReadLines(Path.Combine(output, "seed-1.log")).Count(line => line.Contains(" serves https")));
    }
}
