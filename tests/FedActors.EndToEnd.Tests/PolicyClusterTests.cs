using System.Text.Json;
using FedActors.Core.Receipts;
using FedActors.Core.Records;
using FedActors.Core.Rounds;
using FedActors.Network.Identity;
using FedActors.Storage;
using FedActors.Storage.Audit;

namespace FedActors.EndToEnd.Tests;

/// <summary>Tests site policies and receipts between real processes.</summary>
public sealed class PolicyClusterTests
{
    private const int Nodes = 4, Rounds = 3;

    private const string Run = """
        name = allowed
        seed = 7
        run { rounds = 3, cohort = 4, uploads-min = 3, members-min = 3, deadline = 60 s, receipts = required }
        training { epochs = 2, batch-size = 10, learning-rate = 0.01 }
        data { source = blobs, centres = 4, blobs { features = 8, classes = 4, examples = 200, test-examples = 50 } }
        """;

    [Fact]
    public void A_node_that_demands_a_larger_cohort_stays_out_and_the_others_go_on_and_have_receipts()
    {
        using var cluster = new Cluster(Run);
        Site seed = cluster.Seed("seed-node.exit-when-run-ends=true");
        Site strict = cluster.Node(0, "node.exit-when-run-ends=true", "node.policy.runs=[\"*\"]", "node.policy.cohort-min=4");
        string trouble = strict.Await("decision").Sentence;
        Site[] others = [.. Enumerable.Range(1, Nodes - 1).Select(node => cluster.Node(
            node, "node.exit-when-run-ends=true", "node.policy.runs=[allowed]", "node.policy.cohort-min=3", "node.policy.metrics=[examples]", "node.policy.receipts-required=true"))];
        seed.Until("run-ended");
        Assert.Equal((0, ""), seed.End());
        Assert.All(others.Append(strict), node => Assert.Equal((0, ""), node.End()));

        Assert.Contains("rule cohort-min: run allowed: a sum of as few as 3 updates may be released", trouble, StringComparison.Ordinal);
        Assert.Empty(cluster.Log.All(line => line.Who == seed && line.Sentence.Contains("a sum of", StringComparison.Ordinal)));
        using FederationStore store = cluster.OpenStore();
        AuditReport report = StoreAudit.Check(store, "allowed");
        Assert.True(report.IsSound, string.Join('\n', report.Findings));
        Assert.Equal((Rounds, Rounds * (Nodes - 1)), (report.Rounds, report.Receipts));
        RoundRecord[] records = [.. store.ReadEntries("allowed").Select(entry => entry.Open(store.Name))];
        Assert.All(records, record => Assert.DoesNotContain(0, record.Cohort.Select(client => client.Value)));
        Assert.All(records, record => Assert.Null(record.Metrics.TrainLoss));
        AssertReceipts(cluster, records);
        Assert.False(OperatorCommand.Ask("verify", "--store", cluster.Store).GetProperty("signersChecked").GetBoolean());
        JsonElement verified = OperatorCommand.Ask("verify", "--store", cluster.Store, "--kit", cluster.KitOf("node-1"));
        Assert.True(verified.GetProperty("signersChecked").GetBoolean() && verified.GetProperty("sound").GetBoolean());
    }

    /// <summary>
    /// Checks that the nodes have all receipts. The last round's may be missing, because the run ends before they arrive.
    /// </summary>
    private static void AssertReceipts(Cluster cluster, RoundRecord[] records)
    {
        for (int node = 1; node < Nodes; node++)
        {
            string kit = cluster.KitOf($"node-{node}");
            string[] files = Directory.GetFiles(Path.Combine(kit, "state", "receipts"));
            Assert.InRange(files.Length, Rounds - 1, Rounds);
            Assert.All(files, file =>
            {
                CountersignedReceipt receipt = ReceiptJson.ReadCountersigned(File.ReadAllBytes(file), file);
                Assert.All(
                    ReceiptChecks.Against(Path.Combine(kit, TrustAnchors.RootsFile)).Check(receipt, records[receipt.Round.Value - 1]),
                    finding => Assert.True(finding.Holds, finding.Sentence));
            });
        }
    }
}
