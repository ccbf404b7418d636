using FedActors.Core.Rounds;
using FedActors.Storage;

namespace FedActors.EndToEnd.Tests;

/// <summary>Tests asynchronous runs between real processes, unmasked and masked, with four updates per version.</summary>
public sealed class BufferedClusterTests
{
    private const int Nodes = 5, Versions = 20;

    [Theory]
    [InlineData("none")]
    [InlineData("secagg-plus")]
    public void Seed_that_is_killed_goes_on_and_no_work_counts_twice(string encryption)
    {
        using var cluster = new Cluster($$"""
            name = buffered
            seed = 7
            aggregation { encryption = {{encryption}}, dropout-rate = 0.25, corruption-rate = 0 }
            run { mode = fedbuff, fedbuff.buffer = 4, rounds = {{Versions}}, cohort = {{Nodes}}, uploads-min = 3, members-min = {{Nodes}}, deadline = 60 s }
            training { epochs = 20, batch-size = 10, learning-rate = 0.01, clip-norm = 1 }
            data { source = blobs, centres = {{Nodes}}, blobs { features = 8, classes = 4, examples = 500, test-examples = 50 } }
            """);

        // The run gets its length only after the kill, so that it cannot end before it.
        HostProcess first = cluster.SeedProcess("run.rounds=100000");
        for (int node = 0; node < Nodes; node++)
        {
            cluster.Node(node);
        }

        first.UntilRound(Versions / 2);
        first.Kill();
        int versions = Math.Max(Versions, cluster.LastRoundOfFirstLeader() + 2);
        Site second = cluster.Seed($"run.rounds={versions}", "seed-node.exit-when-run-ends=true");
        string model = second.Until("run-ended").GetProperty("model").GetString()!;
        Assert.Equal((0, ""), second.End());
        Assert.True(OperatorCommand.Ask("verify", "--store", cluster.Store).GetProperty("sound").GetBoolean());

        using FederationStore store = cluster.OpenStore();
        RoundRecord[] records = [.. store.ReadEntries("buffered").Select(entry => entry.Open(store.Name))];
        Assert.Equal(Enumerable.Range(1, versions), records.Select(record => record.Round.Value));
        Assert.Equal([1L, 2L], records.Select(record => record.Epoch.Value).Distinct());
        Assert.Equal(records[^1].NextModel.ToString(), model);
        Assert.All(records, record => Assert.InRange(record.Accepted.Count, 3, 4));
        Assert.All(
            records.SelectMany(record => record.Accepted).GroupBy(update => (update.Client, update.TrainedFor)),
            work => Assert.Single(work));
    }
}
