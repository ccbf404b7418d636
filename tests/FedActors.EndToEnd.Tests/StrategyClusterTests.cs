namespace FedActors.EndToEnd.Tests;

/// <summary>
/// Tests stateful strategies, with state on the server or at the sites, between real processes that are killed during the run.
/// </summary>
public sealed class StrategyClusterTests
{
    [Theory]
    [InlineData("scaffold")]
    [InlineData("fedadam")]
    public void What_a_strategy_remembers_outlives_seed_and_node(string strategy)
    {
        using var cluster = new Cluster($$"""
            name = {{strategy}}
            seed = 7
            strategy.name = {{strategy}}
            run { rounds = 10, cohort = 2, uploads-min = 2, members-min = 2, deadline = 60 s }
            training { epochs = 10, batch-size = 4, learning-rate = 0.05 }
            data { source = blobs, centres = 2, blobs { features = 8, classes = 4, examples = 500, test-examples = 50 } }
            """);
        Verdict.CheckThroughKills(cluster, rounds: 10);
    }

    [Fact]
    public void What_a_centre_kept_of_another_run_is_not_used()
    {
        string[] first = ["name=first", "run.rounds=1", "run.cohort=2", "run.uploads-min=2"], second = ["name=second"];
        using var cluster = new Cluster("""
            seed = 7
            strategy.name = fedper
            run { rounds = 5, cohort = 1, members-min = 2, deadline = 60 s }
            model { kind = mlp, hidden = [6] }
            data { source = blobs, centres = 2, blobs { features = 8, classes = 4, examples = 40, test-examples = 10 } }
            """);
        foreach (string[] run in new[] { first, second })
        {
            Site seed = cluster.Seed([.. run, "seed-node.exit-when-run-ends=true"]);
            Site[] nodes = [cluster.Node(0, "node.exit-when-run-ends=true"), cluster.Node(1, "node.exit-when-run-ends=true")];
            string model = seed.Until("run-ended").GetProperty("model").GetString()!;
            Assert.All(nodes, node => Assert.Equal((0, ""), node.End()));
            Assert.Equal((0, ""), seed.End());
            Assert.Equal(cluster.InProcess(settings: run).Model.ToString(), model);
        }
    }
}
