namespace FedActors.EndToEnd.Tests;

/// <summary>Tests a seed node whose process is short of resources.</summary>
public sealed class ScarceSeedTests
{
    // The model and the sum take 72 MB.
    private const string Large = """
        name = trial
        seed = 7
        run { rounds = 100000, cohort = 1, members-min = 1, update-value-max = 1 }
        model { kind = none, parameters = 6000000 }
        training.synthetic = true
        data { source = none, centres = 1 }
        """;

    private const string Small = """
        name = trial
        seed = 7
        run { rounds = 20, cohort = 3, uploads-min = 3, members-min = 3, deadline = 60 s }
        training { epochs = 2, learning-rate = 0.05 }
        data { source = blobs, centres = 3, blobs { features = 8, classes = 4, examples = 200, test-examples = 50 } }
        """;

    [Fact]
    public void A_seed_without_memory_says_so_and_the_next_start_goes_on_after_what_is_committed()
    {
        using var cluster = new Cluster(Large);
        HostProcess first = cluster.SeedProcess();
        cluster.Node(0);
        first.UntilRound(2);
        first.Kill();

        // The heap limit fits the model and the sum, but nothing else.
        HostProcess poor = cluster.PoorSeed("DOTNET_GCHeapHardLimit", "0x4500000");
        Assert.Contains("not enough memory", poor.Until("aggregator-failed").GetProperty("reason").GetString(), StringComparison.Ordinal);
        Assert.False(poor.HasSaid("round"));
        poor.Kill();

        int next = cluster.Seed().Await("round").Int("round"), committed = cluster.LastRoundOfFirstLeader();
        Assert.InRange(first.LastRound(), 2, committed);
        Assert.Equal(committed + 1, next);
    }

    [Fact]
    public void A_seed_whose_memory_cannot_hold_model_and_sum_does_not_start()
    {
        using var cluster = new Cluster(Large);
        HostProcess poor = cluster.PoorSeed("DOTNET_GCHeapHardLimit", "0x3C00000");
        (int code, string errors) = poor.End();

        Assert.Equal(3, code);
        Assert.Contains("needs 68 MiB for a model of 6000000 values, but this process may use 60 MiB", errors, StringComparison.Ordinal);
    }

    [Fact]
    public void A_seed_with_two_threads_for_everything_commits_the_same_rounds()
    {
        using var cluster = new Cluster(Small);
        HostProcess seed = cluster.PoorSeed("DOTNET_ThreadPool_ForceMaxWorkerThreads", "2");
        Site[] nodes = [.. Enumerable.Range(0, 3).Select(node => cluster.Node(node))];
        string model = seed.Until("run-ended").GetProperty("model").GetString()!;
        Assert.Equal($"{cluster.InProcess().Model}", model);
        Assert.All(nodes, node => Assert.True(node.IsRunning));
    }
}
