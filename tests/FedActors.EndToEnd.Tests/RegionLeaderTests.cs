using Contracts.Postgres;
using FedActors.Core.Rounds;
using FedActors.Storage;
using FedActors.Storage.Audit;
using Shared;

namespace FedActors.EndToEnd.Tests;

/// <summary>
/// Tests that failures of a region's leader do not change the result. The region has two sites, and a third site is outside it.
/// </summary>
public sealed class RegionLeaderTests
{
    private const string Debug = "seed-node.log.level=debug";

    [Fact]
    public void Another_seed_of_the_region_goes_on_where_its_leader_was_killed_or_stands_still()
    {
        PostgresServer.Require();
        const int Rounds = 30;
        using var top = new Cluster($"{Run(Rounds)}\nrun.reconnect-grace = 20 s");
        using Cluster north = top.Region("north", 10, Run(Rounds), new ClusterShape { Seeds = 3, Store = PostgresServer.Shared.Address($"north_{Environment.ProcessId}") });
        Site above = top.Seed();
        for (int seed = 1; seed <= 3; seed++)
        {
            north.SeedOf(seed, Debug);
        }

        Site[] centres = [north.Node(0), north.Node(1), top.Node(2)];

        HostProcess killed = UntilHandedUp(north);
        killed.Kill();
        HostProcess stopped = UntilHandedUp(north, killed);
        Assert.False(above.HasSaid("round-failed"));
        stopped.Signal(ProcessSignal.Stop);
        HostProcess last = UntilHandedUp(north, killed, stopped);
        stopped.Signal(ProcessSignal.Continue);
        stopped.Until("stepped-down");

        string model = above.Until("run-ended").GetProperty("model").GetString()!;
        Assert.Equal(model, last.Until("run-ended").GetProperty("model").GetString());
        Assert.Equal(top.InProcess(null, "run { cohort = 3, uploads-min = 3, members-min = 3 }").Model.ToString(), model);
        Assert.All(Records(north), record => Assert.Equal((2, true), (record.Accepted.Count, record.ReceiptsRoot is not null)));
        Assert.All(centres, centre => Assert.True(centre.IsRunning));
    }

    /// <summary>
    /// Waits until a seed node of the region has sent a round's sum to the parent run, and returns that seed node.
    /// </summary>
    private static HostProcess UntilHandedUp(Cluster region, params HostProcess[] gone) =>
        (HostProcess)region.Log.Until("a seed of the region hands a sum up", line => line.Event == "handed-up" && !gone.Contains(line.Who)).Who;

    private static RoundRecord[] Records(Cluster cluster)
    {
        using FederationStore store = cluster.OpenStore();
        AuditReport report = StoreAudit.Check(store, "regions");
        Assert.True(report.IsSound, string.Join('\n', report.Findings));
        return [.. store.ReadEntries("regions").Select(entry => entry.Open(store.Name))];
    }

    private static string Run(int rounds) => $$"""
        name = regions
        seed = 7
        run { rounds = {{rounds}}, cohort = 2, uploads-min = 2, members-min = 2, deadline = 60 s }
        training { epochs = 5, learning-rate = 0.05 }
        data { source = blobs, centres = 3, blobs { features = 8, classes = 4, examples = 500, test-examples = 50 } }
        """;
}
