using Contracts.Postgres;
using FedActors.Core.Rounds;
using FedActors.Sites.Records;
using FedActors.Storage;
using FedActors.Storage.Audit;

namespace FedActors.EndToEnd.Tests;

/// <summary>
/// Tests secure aggregation between real processes. No update is visible, and the models equal those of a single process with
/// the same participants.
/// </summary>
public sealed class MaskedClusterTests
{
    private const int Nodes = 5;

    [Theory]
    [InlineData("secagg-plus", 4)]
    [InlineData("paillier", 2)]
    public void Hidden_updates_sum_up_to_the_model_that_one_process_trains(string encryption, int rounds)
    {
        using var cluster = new Cluster(Run(rounds, encryption));
        Site seed = cluster.Seed("seed-node.exit-when-run-ends=true");
        Site[] nodes = [.. Enumerable.Range(0, Nodes).Select(node => cluster.Node(node, "node.exit-when-run-ends=true"))];
        string model = seed.Until("run-ended").GetProperty("model").GetString()!;
        Assert.Equal((0, ""), seed.End());
        Assert.All(nodes, node => Assert.Equal((0, ""), node.End()));
        RunEnd alone = cluster.InProcess();
        Assert.Equal((RunEndReason.RoundsDone, rounds, alone.Model.ToString()), (alone.Reason, alone.CommittedRounds, model));
        AssertSound(cluster, rounds);
    }

    [Fact]
    public void Narrow_masks_give_the_model_of_one_process_with_a_third_of_the_bits()
    {
        using var cluster =
            new Cluster($"{Run(rounds: 3)}\ntraining.clip-norm = null\nmodel {{ kind = mlp, hidden = [400, 400] }}");
        Site seed = cluster.Seed("seed-node.exit-when-run-ends=true");
        Site[] nodes = [.. Enumerable.Range(0, Nodes).Select(node => cluster.Node(node, "node.exit-when-run-ends=true"))];
        string model = seed.Until("run-ended").GetProperty("model").GetString()!;
        Assert.All(nodes.Append(seed), site => Assert.Equal((0, ""), site.End()));
        Assert.Equal(cluster.InProcess().Model.ToString(), model);
        Assert.InRange(Network.Admin.RoundRow.Of(AssertSound(cluster, 3)[^1]).UploadBits!.Value, 8, 11);
        // The site logs each upload before it begins, and its digest before it ends.
        Assert.Equal(
            [(1, false), (1, true), (2, false), (2, true), (3, false), (3, true)],
            SiteLog.Read(Path.Combine(cluster.KitOf("node-0"), "state"))
                .Where(entry => entry is { Masked: true, Kind: "message" or "update" })
                .Select(entry => (entry.Round ?? 0, entry.Digest is not null)));
    }

    [Fact]
    public void A_node_that_is_killed_after_sharing_its_secrets_costs_the_round_only_its_own_update()
    {
        using var cluster = new Cluster(Run(rounds: 4));
        Site seed = cluster.Seed("seed-node.exit-when-run-ends=true");

        // This node is still training when it is killed.
        HostProcess victim = cluster.NodeProcess(3, "node.emulate.overhead=50s", "node.log.level=debug");
        Site[] others = [.. Enumerable.Range(0, Nodes).Where(node => node != 3).Select(node => cluster.Node(node, "node.exit-when-run-ends=true"))];
        victim.Await("training");

        // A counted update was masked after all shares arrived, so the sharing stage is over.
        others[0].Until("task", line => line.GetProperty("answer").GetString() == "Counted");
        victim.Kill();
        Assert.False(victim.HasSaid("trained"));
        seed.UntilRound(1);
        Site again = cluster.Node(3, "node.exit-when-run-ends=true");
        again.Until("task", line => line.GetProperty("answer").GetString() == "Counted");

        seed.Until("run-ended");
        Assert.Equal((0, ""), seed.End());
        RoundRecord[] records = AssertSound(cluster, 4);
        Assert.Equal([3], records[0].Dropouts.Select(slot => records[0].Cohort[slot].Value));
        Assert.Equal(Nodes - 1, records[0].Accepted.Count);
        Assert.Equal(Nodes, records[^1].Accepted.Count);
        Assert.Equal(1, records[0].Attempt);
        Assert.True(records[^1].Metrics.EvaluatedLoss < records[0].Metrics.EvaluatedLoss);
    }

    [Fact]
    public void A_leader_that_is_killed_in_a_masked_round_is_followed_by_another_that_begins_it_anew()
    {
        PostgresServer.Require();
        using var six = new SixNodes(PostgresServer.Shared, trainingTime: "500ms", settings:
            "aggregation { encryption = secagg-plus, dropout-rate = 0.1, corruption-rate = 0 }\ntraining.clip-norm = 1");
        six.Start();
        HostProcess killed = six.LeadingProcess();
        int open = six.LastRound() + 1;
        six.NodeAt(0).Await("training", line => line.GetProperty("round").GetInt32() >= open);
        int mark = six.Log.Count;
        killed.Kill();
        SaidLine leads = six.UntilOtherLeads(killed, mark);
        SaidLine round = six.Log.Until("the next leader commits", line => line.Event == "round" && line.Who == leads.Who, mark);
        six.UntilRound(round.Int("round") + 2);
        (int rounds, string model) = six.Finish(except: killed);
        six.Check(rounds, model);
    }

    private static RoundRecord[] AssertSound(Cluster cluster, int rounds)
    {
        using FederationStore store = cluster.OpenStore();
        AuditReport report = StoreAudit.Check(store, "masked");
        Assert.True(report.IsSound, string.Join('\n', report.Findings));
        RoundRecord[] records = [.. store.ReadEntries("masked").Select(entry => entry.Open(store.Name))];
        Assert.Equal(rounds, records.Length);
        return records;
    }

    private static string Run(int rounds, string encryption = "secagg-plus") => $$"""
        name = masked
        seed = 7
        aggregation { encryption = {{encryption}}, dropout-rate = 0.2, corruption-rate = 0, stage-timeout = 30 s }
        run { rounds = {{rounds}}, cohort = {{Nodes}}, uploads-min = 4, members-min = {{Nodes}}, deadline = 60 s, reconnect-grace = 0.5 s }
        training { epochs = 5, batch-size = 10, learning-rate = 0.002, clip-norm = 1 }
        data { source = blobs, centres = {{Nodes}}, blobs { features = 8, classes = 4, examples = 200, test-examples = 50 } }
        """;
}
