using System.Text.Json;
using FedActors.Storage;
using static FedActors.EndToEnd.Tests.StandingCluster;

namespace FedActors.EndToEnd.Tests;

/// <summary>A run gets the scores of its sites, whatever follows its end.</summary>
public sealed class FinalScoreTests : IDisposable
{
    private const string Endless = $"{Training}, run {{ rounds = 100000, cohort = all, members-min = 3 }}";

    private const string Generated = """
        run { rounds = 100000, cohort = 3, members-min = 3 }, aggregation.encryption = none
        data { source = blobs, centres = 3, blobs { features = 8, classes = 2, examples = 200, test-examples = 200 } }
        """;

    // The command would wait for the end of the scoring.
    private const string StopOrder = "update runs set wish = 'Stop' where run_id = 'first'";

    private static readonly TimeSpan Latency = TimeSpan.FromMilliseconds(100);

    private readonly StandingCluster _federation = new(3, new ClusterShape { IsProxied = true });

    private Cluster Cluster => _federation.Cluster;

    public void Dispose() => _federation.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Sites_that_follow_no_steps_score_a_stopped_run_before_the_next_begins(bool failsOver)
    {
        Site seed = _federation.Seed();
        Array.ForEach([0, 1, 2], site => Cluster.Node(site, Cluster.Paced, Cluster.AllowsUnmasked, Generated));
        _federation.Start("first", Generated);
        _federation.Start("next", Generated);
        seed.UntilRound(2);

        Cluster.Proxy().Delay = Latency;
        StopFirst(seed, failsOver);

        Assert.Equal(3, AwaitSummary().GetProperty("sites").GetInt32());
    }

    [Fact]
    public void Two_sites_without_masks_score_a_stopped_run_for_a_new_leader()
    {
        Site seed = _federation.Seed();
        Array.ForEach([0, 1], site => _federation.StartNode(site, Cluster.Paced, Cluster.AllowsUnmasked));
        const string Pair = $"{Endless}, run.members-min = 2, aggregation.encryption = none";
        _federation.Start("first", Pair);
        _federation.Start("next", Pair);
        AwaitRounds();

        Cluster.Proxy().Delay = Latency;
        StopFirst(seed, failsOver: true);

        Assert.Equal(2, AwaitSummary().GetProperty("sites").GetInt32());
    }

    [Fact]
    public void A_new_leader_repeats_the_masked_sum_of_a_stopped_run()
    {
        Site seed = StartMasked(out _);
        BeginSum();
        Stop(seed);
        Cluster.Proxy().Delay = TimeSpan.Zero;
        Site next = _federation.Seed();

        Assert.Equal(3, AwaitSummary().GetProperty("sites").GetInt32());
        next.Until("model", line => Text(line, "run") == "first" && Text(line, "sites") == "3");
    }

    [Fact]
    public void A_masked_run_without_a_score_names_the_sites_that_did_not_answer()
    {
        Site seed = StartMasked(out Site[] nodes);
        _federation.Ask("pause", "--run", "first");
        _federation.Await("first", "paused");
        Stop(seed);
        Stop(nodes[1]);
        Stop(nodes[2]);
        _federation.Seed();
        _federation.Ask("stop", "--run", "first", "--yes");

        Assert.Matches(@"a masked sum needs \d\. .*node-2.* did not answer", Text(AwaitSummary(), "unavailable"));
    }

    private Site StartMasked(out Site[] nodes)
    {
        Site seed = _federation.Seed();
        nodes = [.. Enumerable.Range(0, 3)
            .Select(site => _federation.StartNode(site, Cluster.Paced, "node.policy.cell-min-scope=all-sites"))];
        _federation.Start("first", Endless);
        _federation.Start("next", Endless);
        AwaitRounds();
        return seed;
    }

    /// <summary>The sum takes several round trips, so it is still under way when this method returns.</summary>
    private void BeginSum()
    {
        Cluster.Proxy().Delay = 3 * Latency;
        _federation.ChangeStore(StopOrder);
        using FederationStore store = Cluster.OpenStore();
        Until("the sum", () => store.Runs.All().Any(run => run.RunId.StartsWith("first.scores", StringComparison.Ordinal)));
    }

    private void StopFirst(Site seed, bool failsOver)
    {
        if (!failsOver)
        {
            _federation.Ask("stop", "--run", "first", "--yes");
            return;
        }

        // The sites are still on their way to the new leader when it ends the run.
        Stop(seed);
        _federation.ChangeStore(StopOrder);
        _federation.Seed();
    }

    private void AwaitRounds() => Until("two rounds", () => _federation.Status("first").GetProperty("committed").GetInt32() >= 2);

    private JsonElement AwaitSummary()
    {
        _federation.Await("first", "stopped");
        Cluster.Proxy().Delay = TimeSpan.Zero;
        JsonElement sites = default;
        Until("the scores", () => Text(sites = _federation.Ask("sites", "--run", "first"), "isScoring") != "True");
        return sites.GetProperty("summary");
    }
}
