using FedActors.Computations;
using FedActors.Configuration.Options;
using FedActors.Core.Rounds;
using FedActors.Simulation.Cluster;
using FedActors.Simulation.Faults;

namespace FedActors.Simulation.Tests.Cluster;

/// <summary>Tests the short run in which sites sum their columns before training.</summary>
public sealed class AddingRunTests
{
    private const int Sites = 4;

    [Fact]
    public void Site_whose_connection_breaks_for_seconds_is_in_the_sums_all_the_same()
    {
        RunOptions adding = new AddingRun("sums", "", "columns", Length: 5, Rounds: 2, Sites, NormMax: 1).Of(new TrainingOptions { Run = TestWorld.Run(Sites, quorum: 1, rounds: 2) with { Deadline = TimeSpan.FromMinutes(1) } }).Run;
        Assert.Equal([Sites, Sites], SitesIn(adding));
        Assert.Contains(Sites - 1, SitesIn(adding with { Deadline = TimeSpan.FromSeconds(5) }));
    }

    private static int[] SitesIn(RunOptions run)
    {
        ClusterOptions options = TestWorld.Options(Sites, quorum: 1, rounds: 2, TestWorld.At(1.5, FaultKind.CentreCut, Sites - 1));
        return [.. TestWorld.Committed(TestWorld.Play(Sites, options with { Run = run }).Events).Select(record => record.Accepted.Count)];
    }
}
