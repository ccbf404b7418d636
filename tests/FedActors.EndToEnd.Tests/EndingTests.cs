using System.Text.Json;
using static FedActors.EndToEnd.Tests.StandingCluster;

namespace FedActors.EndToEnd.Tests;

/// <summary>Runs whose site leaves for good, and the advice that their operator gets.</summary>
public sealed class EndingTests : IDisposable
{
    private readonly StandingCluster _cluster = new(4, new ClusterShape { IsProxied = true });

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void Training_delivers_a_scored_partial_model_and_each_advised_command_works()
    {
        _cluster.Seed();
        Site[] nodes = [.. Enumerable.Range(0, 4).Select(site => _cluster.Node(site, Cluster.Paced))];
        _cluster.Start("long", $"{Training}, run {{ rounds = 100000, cohort = 4, members-min = 4, uploads-min = 4 }}");
        AwaitRound("long", 2);
        Stop(nodes[3]);
        JsonElement waiting = _cluster.Await("long", "waiting");
        Assert.Equal(TimeSpan.FromDays(1),
            waiting.GetProperty("waitEnds").GetDateTimeOffset() - waiting.GetProperty("since").GetDateTimeOffset());
        Assert.Contains("The wait runs out at", Execute("status").Output);

        _cluster.Follow(waiting, "resume --run long --without");
        JsonElement expired = _cluster.Await("long", "expired");
        (int code, string output, _) = Execute("results", "--run", "long", "--wait", "--json");
        Assert.Equal((5, "wait-expired"), (code, Text(JsonElement.Parse(output), "partial")));
        Assert.Matches("(?s)(?=.*this is a partial result).*[Aa]ccuracy", Execute("results", "--run", "long").Output);
        Assert.Contains("expired (partial)", Execute("runs").Output);
        Assert.Contains("partial result", Execute(Text(expired, "next").Split('`')[1].Split(' ')[1..]).Errors);
        Assert.Contains("partial: wait-expired", OperatorCommand.Run("model", "show", _cluster.PathOf("model.safetensors")));

        _cluster.Follow(expired, "resume");
        AwaitRound("long", expired.GetProperty("committed").GetInt32() + 1);
        Assert.Equal("", Text(_cluster.Status("long"), "partial"));
        _cluster.Ask("stop", "--run", "long", "--yes");

        (code, _, string errors) = Execute("start", "--label", "died", "--set", "run.rounds=2", "--wait");
        Assert.True(code == 0, errors);
        Assert.Contains("begins without the sites that are offline: node-3.", errors);
    }

    [Fact]
    public void Masked_training_outlasts_a_site_and_its_leader_and_is_scored()
    {
        Site seed = _cluster.Seed();
        Site[] nodes = [.. Enumerable.Range(0, 4)
            .Select(site => _cluster.Node(site, Cluster.Paced, "node.policy.cell-min-scope=all-sites"))];
        _cluster.Ask("start", "--label", "died", "--masks", "--set", "name=masked", "--set", "run.rounds=40");
        seed.UntilRound(2);
        Stop(nodes[3]);
        Stop(seed);
        seed = _cluster.Seed();

        _cluster.Await("masked", "finished");
        Assert.DoesNotContain("no pooled test score", Execute("results", "--run", "masked", "--wait").Output);
        Assert.True(seed.HasSaid("round"));
        Assert.Equal(3, _cluster.Ask("sites", "--run", "masked").GetProperty("metricsCentres").GetInt32());

        // The report also has the rounds of the first leader, and the site that trained only under it.
        _cluster.Ask("results", "--run", "masked", "--to", _cluster.PathOf("out"));
        string Read(string name) => File.ReadAllText(_cluster.PathOf($"out/report/{name}"));
        Assert.Contains("<h2>Timeline</h2>", Read("index.html"));
        Assert.StartsWith("1,", Read("rounds.csv").Split('\n')[1]);
        Assert.StartsWith("1,", Read("timeline.csv").Split('\n')[1]);
        Assert.Equal(4, JsonElement.Parse(Read("summary.json")).GetProperty("basis").GetProperty("sites").GetInt32());
        Assert.Contains("masked", OperatorCommand.Run("model", "show", _cluster.PathOf("out/model.safetensors")));
    }

    [Theory]
    [InlineData("node-0, node-1, node-2, node-3", -1, null)]
    [InlineData("node-0, node-1, node-2, node-3", 3, "node-3 did not consent")]
    [InlineData("node-0, node-1, node-2, node-3", 0, "node-0 did not consent")]
    [InlineData("node-0, node-1, node-3", -1, "its masks need 3 sites")]
    public void An_analysis_refits_by_itself_only_with_masks_and_the_consent_of_all(string sites, int refusing, string? obstacle)
    {
        Site seed = _cluster.Seed();
        Site[] nodes = [.. Enumerable.Range(0, 4)
            .Select(site => _cluster.Node(site, site == refusing ? ["node.policy.permissions=[]"] : []))];
        _cluster.Cluster.Proxy().Delay = TimeSpan.FromMilliseconds(100);
        _cluster.Start("fit", $"{Glm}, run {{ sites = [{sites}], wait-max = 5 s }}");
        seed.UntilRound(1);
        Stop(nodes[3]);
        _cluster.Cluster.Proxy().Delay = TimeSpan.Zero;

        JsonElement expired = _cluster.Await("fit", "expired");
        Assert.NotEqual(0, _cluster.Try("results", "--run", "fit").Code);
        if (obstacle is not null)
        {
            Assert.Contains(obstacle, Text(expired, "detail"));
            Assert.Equal(["fit expired"], _cluster.Listed());
            _cluster.Node(3);
            _cluster.Follow(expired, "resume --run fit(?=`)");
            _cluster.Await("fit", "finished");
            return;
        }

        Assert.Equal("fit-2", Text(expired, "refittedAs"));
        JsonElement study = _cluster.Follow(expired, "results").GetProperty("study");
        Assert.Equal((3, true), (study.GetProperty("sites").GetArrayLength(), study.GetProperty("isMasked").GetBoolean()));
    }

    private void AwaitRound(string run, int round) =>
        Until($"round {round}", () => _cluster.Status(run).GetProperty("committed").GetInt32() >= round);

    private (int Code, string Output, string Errors) Execute(params string[] command) =>
        OperatorCommand.In(_cluster.PathOf(""), [.. command, "--kit", _cluster.Cluster.Operator()]);
}
