using System.Text.Json;
using Contracts.Postgres;
using FedActors.Network.Admin;
using FedActors.Network.Client;
using FedActors.Network.Identity;
using static FedActors.EndToEnd.Tests.StandingCluster;

namespace FedActors.EndToEnd.Tests;

/// <summary>What the dashboard says in states that only real nodes can bring about.</summary>
public sealed class PageStatementTests
{
    private const string Endless = $"{Training}, training.epochs = 1, run.rounds = 100000";
    private const string AllThree = "run { cohort = all, members-min = 3, deadline = 1h }";

    [Fact]
    public void A_slow_link_is_named_as_the_cause_and_the_finished_run_has_no_straggler()
    {
        using var federation = new StandingCluster(3);
        federation.Seed();
        federation.StartNode(0, "node.emulate.upload=100kB");
        Array.ForEach([1, 2], site => federation.StartNode(site));
        federation.Start(
            "thin", $"{Endless}, {AllThree}, model.kind = mlp, model.hidden = [3000], compression.automatic = false");

        JsonElement page = AwaitPage(federation, "the cause", page => Text(page, "slowest").Contains("link is too slow"));
        Assert.Matches("^node-0 .* A faster link at that site would help", Text(page, "slowest"));
        Assert.Contains("straggler node-0: its link is too slow", Text(page, "nodes"));

        federation.Ask("stop", "--yes");
        page = AwaitPage(federation, "the end", page => Text(page.GetProperty("badge"), "label") == "Stopped");
        Assert.Equal(["done", "done", "done"], ListStates(page));
        Assert.DoesNotMatch("is a (done|straggler)|straggler node", Text(page, "slowest") + Text(page, "nodes"));

        // The sites state a weight of 1 while they add their scores.
        AwaitPage(federation, "the scores", page =>
        {
            Assert.All(page.GetProperty("sites").EnumerateArray(), site => Assert.Equal("108", Text(site, "examples")));
            return Text(page, "quality") != "";
        });
    }

    [Fact]
    public void A_busy_machine_is_named_as_the_cause_until_the_other_run_has_gone()
    {
        using var federation = new StandingCluster(3);
        const string Speed = "node.emulate.speed=2000";
        federation.Seed();
        federation.StartNode(0, Speed, Cluster.AllowsUnmasked);
        Array.ForEach([1, 2], site => federation.StartNode(site, Speed));
        federation.Start("main", $"{Endless}, {AllThree}, run {{ uploads-min = 2, deadline = 3s }}, training.automatic = false");

        // Only the first site accepts a run without masks. Its first task holds the node's only training slot for the whole
        // test. Between shorter tasks, the slot is reserved for the main run, and the node would be late only now and then.
        (int code, string errors) = federation.Start("other", $$"""
            {{Endless}}, training { automatic = false, epochs = 10000 }, aggregation.encryption = none
            run { cohort = 1, members-min = 1, uploads-min = 1, deadline = 1h }
            """, "--now");
        Assert.True(code == 0, errors);

        JsonElement page = AwaitPage(federation, "the cause", page => Text(page, "slowest").Contains("machine is busy"));
        Assert.Matches("^node-0 .* compete for its cores", Text(page, "slowest"));
        Assert.Contains("straggler node-0: its machine is busy", Text(page, "nodes"));

        federation.Ask("stop", "--run", "other", "--yes");
        AwaitPage(federation, "the recovery", page => !ListStates(page)[0].Contains("straggler")
            && !(Text(page, "slowest") + Text(page, "nodes") + Text(page, "events")).Contains("machine is busy"));
    }

    [Fact]
    public void A_standby_names_the_leader_and_claims_nothing_about_the_run_or_its_sites()
    {
        PostgresServer.Require();
        string store = PostgresServer.Shared.Address($"standby_page_{Environment.ProcessId}");
        var shape = new ClusterShape { Seeds = 2, Store = store, Settings = "lease.ttl = 20s" };
        using var federation = new StandingCluster(2, shape);
        Site leader = federation.Seed();
        federation.Cluster.Seed(2, federation.Sites).Until("follows");
        Array.ForEach([0, 1], site => federation.StartNode(site, Cluster.Paced));
        federation.Start("led", Endless);
        leader.UntilRound(2);

        string kit = federation.Cluster.Operator();
        JsonElement page = ReadPage(federation.Cluster, kit, seed: 2);
        Assert.Equal(("seed-2", "following"), (Text(page, "seed"), Text(page, "standing")));
        Assert.StartsWith(federation.Cluster.Address(1), Text(page, "leaderAddress"));
        Assert.Equal(("", "[]", "[]"), (Text(page, "run"), Text(page, "alarms"), Text(page, "sites")));
        Assert.Equal(("0", ""), (Text(page, "siteCount"), Text(page, "nodes")));

        Stop(leader);
        Until("the takeover", () => Text(page = ReadPage(federation.Cluster, kit, seed: 2), "run") != "");
        Assert.Equal(("leading", ""), (Text(page, "standing"), Text(page, "leaderAddress")));
    }

    [Fact]
    public void A_rejected_run_is_declined_on_the_sites_dashboard_too()
    {
        using var federation = new StandingCluster(2);
        federation.Seed();
        federation.Node(0, Manual);
        federation.Node(1);
        federation.Start("asked", Training);
        federation.Decide(0, "reject", "asked");
        federation.Await("asked", "declined");

        foreach (string kit in (string[])[federation.Cluster.Operator(), federation.Cluster.KitOf("node-0")])
        {
            JsonElement page = default;
            Until("the badge", () => Text(page = ReadPage(federation.Cluster, kit), "badge").Contains("Declined"));
            Assert.DoesNotContain("failed", Text(page.GetProperty("run"), "detail"));
        }
    }

    [Fact]
    public void The_dashboard_counts_the_trees_that_the_result_has()
    {
        using var federation = new StandingCluster(3);
        federation.Seed();
        Array.ForEach([0, 1, 2], site => federation.StartNode(site));
        federation.Run("grown", "data.label = died, model { kind = trees, trees { depth = 2, learning-rate = 0.3 } }");

        JsonElement page = AwaitPage(federation, "the end", page => Text(page.GetProperty("run"), "outcome") == "finished");
        string said = OperatorCommand.Run("results", "--run", "grown", "--kit", federation.Cluster.Operator());
        JsonElement run = page.GetProperty("run");
        Assert.Contains($"Trees {Text(run, "trees")};", said);
        Assert.Equal(Text(run, "trees"), Text(run, "treesMax"));
    }

    private static string[] ListStates(JsonElement page) =>
        [.. page.GetProperty("sites").EnumerateArray().Select(site => Text(site.GetProperty("status"), "text"))];

    private static JsonElement AwaitPage(StandingCluster federation, string wanted, Func<JsonElement, bool> isThere)
    {
        JsonElement page = default;
        string kit = federation.Cluster.Operator();
        Until(wanted, () => Text(page = ReadPage(federation.Cluster, kit), "run") != "" && isThere(page));
        return page;
    }

    private static JsonElement ReadPage(Cluster cluster, string kit, int seed = 1)
    {
        using var transport = new PeerTransport(new SiteCredentials(SiteKit.Load(kit)));
        SeedAnswer answer = new SeedClient(transport, [cluster.Address(seed)])
            .PassOnAsync(HttpMethod.Get, AdminPaths.PageData, null, TestContext.Current.CancellationToken)
            .GetAwaiter().GetResult();
        return JsonElement.Parse(answer.Body);
    }
}
