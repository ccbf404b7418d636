using FedActors.Core.Aggregation.Robust;
using FedActors.Core.Privacy;
using FedActors.Core.Robust;
using FedActors.Core.Rounds;
using FedActors.Simulation.Cluster;

namespace FedActors.Simulation.Tests.Cluster;

/// <summary>Tests that runs that inspect individual updates treat each region as one site.</summary>
public sealed class RegionMeanTests
{
    private const int Centres = 12, Regions = 3, Rounds = 4;

    [Fact]
    public void A_robust_rule_has_the_mean_of_each_region() => Check(run => run with { Rule = new Median() });

    [Fact]
    public void A_private_run_draws_regions_and_adds_noise_to_their_means() => Check(run => run with
    {
        Privacy = new ClientPrivacy { Mechanism = PrivacyMechanism.Central, ClipNorm = 1, NoiseMultiplier = 1, EpsilonMax = 1e6, Delta = 1e-5, PopulationSize = Centres },
    });

    [Fact]
    public void Versions_are_made_of_the_means_that_have_come() => Check(run => run with { UploadsMin = 4, Versions = new VersionOptions { BufferSize = 2 } });

    private static void Check(Func<RunOptions, RunOptions> change)
    {
        ClusterOptions options = TestWorld.Options(Centres, Centres, Rounds) with { Regions = Regions };
        using var cluster = new SimulatedCluster(TestWorld.Task(Centres), options with { Run = change(options.Run with { MembersMin = Centres }) });
        cluster.Start();
        cluster.Run(TimeSpan.FromHours(1));

        Assert.Null(cluster.Failure);
        Assert.Equal((RunEndReason.RoundsDone, Rounds), (cluster.FirstRun.End?.Reason, cluster.FirstRun.End?.CommittedRounds));
        Assert.All(cluster.FirstRun.Journal.ReadDisk(), record => Assert.All(record.Accepted, update => Assert.Null(update.Centres)));
    }
}
