using FedActors.Core.Rounds;

namespace FedActors.EndToEnd.Tests;

/// <summary>Tests one seed node and a few nodes as real processes, over mutual TLS on loopback.</summary>
public sealed class OneSeedTests
{
    private const string Run = """
        name = trial
        seed = 7
        run { rounds = 6, cohort = 2, uploads-min = 2, members-min = 2, deadline = 60 s }
        training { epochs = 2, learning-rate = 0.05 }
        data { source = blobs, centres = 2, blobs { features = 8, classes = 4, examples = 200, test-examples = 50 } }
        """;

    [Fact]
    public void Two_nodes_train_the_same_model_as_one_process_does()
    {
        using var cluster = new Cluster(Run);
        HostProcess seed = cluster.SeedProcess("seed-node.exit-when-run-ends=true");
        HostProcess[] nodes = [cluster.NodeProcess(0, "node.exit-when-run-ends=true"), cluster.NodeProcess(1, "node.exit-when-run-ends=true")];
        string model = seed.Until("run-ended").GetProperty("model").GetString()!;
        Assert.Equal((0, ""), seed.End());
        Assert.All(nodes, node => Assert.Equal((0, ""), node.End()));
        RunEnd alone = cluster.InProcess();
        Assert.Equal((RunEndReason.RoundsDone, 6, alone.Model.ToString()), (alone.Reason, alone.CommittedRounds, model));
    }

    [Fact]
    public void A_third_node_joins_while_the_run_goes_on()
    {
        using var cluster = new Cluster(Long(members: 2));
        Site seed = cluster.Seed();
        cluster.Node(0, Cluster.Paced);
        cluster.Node(1);
        seed.UntilRound(2);
        cluster.Node(2).Until("task", line => line.GetProperty("answer").GetString() == "Counted");
        Assert.Equal(3, seed.Until("joined", line => line.GetProperty("site").GetString() == "node-2").GetProperty("members").GetInt32());
    }

    [Fact]
    public void A_node_started_a_second_time_is_refused_and_the_first_goes_on()
    {
        using var cluster = new Cluster(Long(members: 2));
        Site seed = cluster.Seed();
        Site[] nodes = [cluster.Node(0, Cluster.Paced), cluster.Node(1)];
        seed.UntilRound(2);

        (int code, string errors) = cluster.NodeProcess(0).End();

        Assert.Equal(3, code);
        Assert.Contains("the node of this kit is already running", errors, StringComparison.Ordinal);
        seed.UntilRound(seed.LastRound() + 2);
        Assert.All(nodes, node => Assert.True(node.IsRunning));
        Assert.False(seed.HasSaid("left"));
    }

    [Fact]
    public void A_killed_seed_goes_on_after_the_last_committed_round()
    {
        using var cluster = new Cluster(Long(members: 2));
        HostProcess first = cluster.SeedProcess();
        Site[] nodes = [cluster.Node(0, "node.log.level=debug"), cluster.Node(1, "node.log.level=debug")];
        first.UntilRound(3);
        first.Kill();
        Site second = cluster.Seed();
        int next = second.Until("round").GetProperty("round").GetInt32();

        int committed = cluster.LastRoundOfFirstLeader();
        Assert.InRange(first.LastRound(), 3, committed);
        Assert.Equal(committed + 1, next);
        Assert.Equal(2, second.Until("leads").GetProperty("epoch").GetInt32());
        second.UntilRound(next + 2);
        Assert.All(nodes, node => Assert.True(node.IsRunning));
        Assert.Empty(Verdict.BegunTwice(cluster.Log));
    }

    [Fact]
    public void A_killed_node_is_missed_within_a_second_and_welcome_again()
    {
        using var cluster = new Cluster(Long(members: 1));
        Site seed = cluster.Seed();
        cluster.Node(0, Cluster.Paced);
        HostProcess killed = cluster.NodeProcess(1);
        seed.Until("joined", line => line.GetProperty("site").GetString() == "node-1");
        seed.UntilRound(2);
        killed.Kill();
        seed.Until("left", line => line.GetProperty("site").GetString() == "node-1");
        seed.UntilRound(seed.LastRound() + 2);
        cluster.Node(1).Until("connected", line => line.GetProperty("incarnation").GetInt32() == 2);
    }

    [Fact]
    public void A_seed_that_is_told_to_stop_says_goodbye_and_gives_the_lease_up()
    {
        using var cluster = new Cluster(Long(members: 1));
        HostProcess seed = cluster.SeedProcess();
        HostProcess node = cluster.NodeProcess(0);
        seed.UntilRound(1);
        int mark = cluster.Log.Count;
        seed.Terminate();
        Assert.Equal((0, ""), seed.End());
        Assert.False(seed.HasSaid("lease-kept"));
        Assert.Contains("stopping", node.Until("disconnected", after: mark).GetProperty("reason").GetString(), StringComparison.Ordinal);

        Site next = cluster.Seed();
        next.Until("joined");
        node.Terminate();
        Assert.Equal((0, ""), node.End());
        next.Until("left", line => line.GetProperty("reason").GetString()!.Contains("left the run", StringComparison.Ordinal));
    }

    [Fact]
    public void A_node_with_another_model_is_told_which()
    {
        using var cluster = new Cluster(Long(members: 1));
        cluster.Seed();
        Site node = cluster.Node(0, "data.blobs.features=9", "node.exit-when-run-ends=true");
        (int code, string errors) = node.End();
        Assert.Equal((3, ""), (code, errors));
        Assert.Contains("the same model section", node.Until("stopping").GetProperty("text").GetString(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_run_takes_other_settings_until_a_round_is_committed_and_names_them_afterwards()
    {
        using var cluster = new Cluster(Long(members: 1));
        Site first = cluster.Seed("training.learning-rate=8");
        first.Until("waiting");
        StandingCluster.Stop(first);
        HostProcess corrected = cluster.SeedProcess();
        Assert.Equal("training.learning-rate = 8 (here 0.05)", corrected.Until("corrected").GetProperty("before").GetString());
        cluster.Node(0, Cluster.Paced);
        corrected.UntilRound(1);
        corrected.Kill();

        string reason = cluster.Seed("training.learning-rate=0.5").Until("aggregator-failed").GetProperty("reason").GetString()!;
        Assert.Contains("this seed node does not lead, because the run has begun with other settings: training.learning-rate = 0.05 (here 0.5).", reason, StringComparison.Ordinal);
    }

    /// <summary>Returns a run file with three sites that runs longer than any test.</summary>
    private static string Long(int members) => $$"""
        name = trial
        seed = 7
        run { rounds = 100000, cohort = 3, members-min = {{members}}, deadline = 60 s }
        training { epochs = 20, batch-size = 4, learning-rate = 0.05 }
        data { source = blobs, centres = 3, blobs { features = 8, classes = 4, examples = 500, test-examples = 50 } }
        """;
}
