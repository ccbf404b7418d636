namespace FedActors.EndToEnd.Tests;

/// <summary>
/// Tests compressed updates and model steps between real processes that are killed during the run. The model is too large to be
/// sent inline.
/// </summary>
public sealed class CompressedClusterTests
{
    [Fact]
    public void What_updates_have_lost_outlives_seed_and_node_and_the_model_is_that_of_one_process()
    {
        using var cluster = new Cluster("""
            name = compressed
            seed = 7
            run { rounds = 10, cohort = 2, uploads-min = 2, members-min = 2, deadline = 60 s }
            compression { values = int8, top-k = 0.05, download = int4 }
            model { kind = mlp, hidden = [600] }
            training { epochs = 5, batch-size = 10, learning-rate = 0.05 }
            data { source = blobs, centres = 2, blobs { features = 8, classes = 4, examples = 500, test-examples = 50 } }
            """);
        Verdict.CheckThroughKills(cluster, rounds: 10);
    }
}
