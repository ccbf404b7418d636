using FedActors.Core.Identity;
using FedActors.Core.Policy;
using FedActors.Core.Rounds;
using FedActors.Simulation.Cluster;
using FedActors.Simulation.Faults;

namespace FedActors.Simulation.Tests.Cluster;

/// <summary>Tests what sites remember of a run across leader failures.</summary>
public sealed class SeenRunTests
{
    [Fact]
    public void Leaders_that_follow_each_other_tell_one_story()
    {
        (SimulatedCluster cluster, _) = TestWorld.Play(5, TestWorld.Options(
            5, 3, 30, TestWorld.At(3, FaultKind.AggregatorCrash), TestWorld.At(9, FaultKind.AggregatorCrash), TestWorld.At(14, FaultKind.CentreCrash, centre: 2)));
        IReadOnlyList<RoundRecord> records = cluster.FirstRun.Journal.ReadDisk();
        Assert.Equal(30, records.Count);
        for (int centre = 0; centre < 5; centre++)
        {
            SeenRun seen = cluster.FirstRun.DiskOf(new ClientId(centre)).Seen.Find("test")!;
            Assert.Null(seen.Flaw);
            Assert.InRange(seen.Committed.Value, 20, 30);
            Assert.Equal(records[seen.Committed.Value - 1].Hash, seen.Record);
        }
    }
}
