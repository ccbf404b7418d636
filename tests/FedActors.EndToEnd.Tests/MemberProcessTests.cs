using System.Text.Json;
using Shared;

namespace FedActors.EndToEnd.Tests;

/// <summary>Tests a node's process as a member of the cluster.</summary>
public sealed class MemberProcessTests
{
    private const string Run = """
        name = trial
        seed = 7
        run { rounds = 100000, cohort = 2, members-min = 1, uploads-min = 1, deadline = 2 s }
        training { epochs = 1, learning-rate = 0.05 }
        data { source = blobs, centres = 2, blobs { features = 8, classes = 4, examples = 200, test-examples = 50 } }
        """;

    [Fact]
    public async Task One_that_hangs_is_away_and_one_that_was_killed_is_a_member_again_while_rounds_go_on()
    {
        using var cluster = new Cluster(Run);
        Site seed = cluster.Seed("seed-node.limits.ping-interval=300ms", "seed-node.limits.ping-timeout=600ms");
        string kit = cluster.Operator();
        cluster.Node(1, Cluster.Paced);
        HostProcess node = cluster.NodeProcess(0);
        await UntilAsync("up");

        // The seed node learns of the membership first. A node that is suspended before it learns of it would have to rejoin.
        node.Until("cluster");
        node.Signal(ProcessSignal.Stop);
        await UntilAsync("away");
        seed.UntilRound(seed.LastRound() + 2);
        node.Signal(ProcessSignal.Continue);
        await UntilAsync("up");
        Assert.DoesNotContain(node.Said("cluster"), line => line.Text("text")!.Contains("rejoining", StringComparison.Ordinal));

        node.Kill();
        await UntilAsync("away");
        node = cluster.NodeProcess(0);
        await UntilAsync("up");
        node.Until("task", line => line.GetProperty("answer").GetString() == "Counted");

        async Task UntilAsync(string status)
        {
            for (int tries = 0; ; tries++)
            {
                string?[] seen = [.. OperatorCommand.Ask("members", "--kit", kit).GetProperty("members").EnumerateArray()
                    .Where(row => row.GetProperty("name").GetString() == "node-0").Select(row => row.GetProperty("cluster").GetString())];
                if (seen.SequenceEqual([status]))
                {
                    return;
                }

                Assert.True(tries < 1200, $"In two minutes node-0 was never {status}, but {string.Join(", ", seen)}.");
                await Task.Delay(100, TestContext.Current.CancellationToken);
            }
        }
    }

    [Fact]
    public void One_that_is_stopped_while_its_seed_hangs_ends_in_order()
    {
        using var cluster = new Cluster(Run);
        HostProcess seed = cluster.SeedProcess(), node = cluster.NodeProcess(0);
        node.Until("cluster");
        node.Until("task");

        seed.Signal(ProcessSignal.Stop);
        node.Terminate();

        Assert.Equal((0, ""), node.End());
        Assert.Single(node.Said("stopped"));
    }
}
