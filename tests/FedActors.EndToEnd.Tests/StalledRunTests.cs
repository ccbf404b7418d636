using System.Globalization;
using System.Text.Json;
using FedActors.Sites.Records;

namespace FedActors.EndToEnd.Tests;

/// <summary>Tests that operators can see which run is active and which site is blocking it.</summary>
public sealed class StalledRunTests
{
    private const string Run = """
        name = trial
        run { rounds = 2, cohort = 2, members-min = 2, uploads-min = 2 }
        data { source = blobs, centres = 3, blobs { features = 2, classes = 2, examples = 90, test-examples = 10 } }
        """;

    [Fact]
    public void After_a_restart_the_run_that_was_trained_last_is_the_present_one()
    {
        using var cluster = new Cluster(Run);
        string kit = cluster.Operator();
        Site seed = cluster.Seed();
        seed.Until("leads");
        OperatorCommand.Ask("start", cluster.RunFile, "--set", "name=second", "--set", "run.rounds=3", "--kit", kit);
        cluster.Node(0);
        cluster.Node(1);
        seed.Until("run-ended", line => line.GetProperty("rounds").GetInt32() == 3);

        seed = Restart(seed);
        seed.Until("run-ended", line => line.GetProperty("rounds").GetInt32() == 3);
        JsonElement run = RunOf(kit);
        Assert.Equal("second", run.GetProperty("runId").GetString());
        Assert.Contains("model.from", run.GetProperty("next").GetString(), StringComparison.Ordinal);

        seed = Restart(seed, "run.rounds=4", "seed-node.exit-when-run-ends=true");
        seed.Until("run-ended", line => line.GetProperty("rounds").GetInt32() == 4);
        Assert.Equal((0, ""), seed.End());
        Assert.False(seed.HasSaid("last-run"));

        Site Restart(Site before, params string[] settings)
        {
            before.Terminate();
            before.End();
            return cluster.Seed(settings);
        }
    }

    [Fact]
    public void A_region_with_too_few_centres_is_named_above()
    {
        using var top = new Cluster($"{Run}\nrun.rounds = 100000");
        using Cluster north = top.Region("north", 10, Run);
        Site seed = top.Seed();
        north.Seed();
        Site[] centres = [north.Node(0), north.Node(1), top.Node(2)];
        seed.UntilRound(1);

        centres[0].Terminate();
        seed.Until("unfit", line => line.GetProperty("site").GetString() == "north");
        string kit = top.Operator();
        StandingCluster.Until("the reason", () => $"{RunOf(kit)}".Contains(
            "1 of 2 can take part. north is connected but cannot be selected: the region is paused or has too few sites",
            StringComparison.Ordinal));
    }

    [Fact]
    public void A_site_whose_policy_refuses_the_run_is_named_at_once_and_says_nothing_of_its_data()
    {
        using var cluster = new Cluster($"{PatientTables.Run(sites: 2)}\nrun.uploads-min = 2");
        string table = Path.Combine(Path.GetDirectoryName(cluster.RunFile)!, "rows.csv");
        File.WriteAllLines(table, ["age,marker,outcome", .. Enumerable.Range(20, 60).Select(age => string.Create(CultureInfo.InvariantCulture, $"{age},{age % 7},{(age < 50 ? "no" : "yes")}"))]);
        Site seed = cluster.Seed("seed-node.sites=[node-0, node-1]");
        cluster.Node(0, PatientTables.Data(table));
        cluster.Node(1, [.. PatientTables.Data(table), "node.policy.runs=[another]", "node.policy.metrics=[examples, columns, column-sums]"]);

        seed.Until("decision");
        Assert.Equal("declined", seed.Until("run-ended").GetProperty("outcome").GetString());
        Assert.False(seed.HasSaid("columns"));
        Assert.Contains("node-1 has declined the run: policy: runs", RunOf(cluster.Operator()).GetProperty("detail").GetString(), StringComparison.Ordinal);
        Assert.Equal(["message"], SiteLog.Read(Path.Combine(cluster.KitOf("node-1"), "state"))
            .Where(entry => entry is { Event: SiteLogEvent.Release } and not { Kind: "presence", Run: null }).Select(entry => entry.Kind).Distinct());
    }

    private static JsonElement RunOf(string kit) => OperatorCommand.Ask("status", "--kit", kit).GetProperty("run");
}
