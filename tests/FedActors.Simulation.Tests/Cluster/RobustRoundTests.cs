using FedActors.Core.Aggregation.Robust;
using FedActors.Core.Leadership;
using FedActors.Core.Robust;
using FedActors.Core.Rounds;
using FedActors.Simulation.Chaos;
using FedActors.Simulation.Cluster;
using FedActors.Simulation.Faults;

namespace FedActors.Simulation.Tests.Cluster;

/// <summary>Tests that rounds with robust rules survive the same faults as other rounds, with an unchanged model.</summary>
public sealed class RobustRoundTests
{
    private const int Centres = 7, Rounds = 20;

    private static readonly Dictionary<string, IRobustRule> Rules = new IRobustRule[]
    {
        new Median(), new TrimmedMean(0.2), new Krum(2), new MultiKrum(1), new Bulyan(1), new GeometricMedian(20, 1e-6), new CenteredClipping(null, 1), new NormClipping(null, 0.001),
    }.ToDictionary(rule => rule.Name);

    public static TheoryData<string> Names { get; } = [.. Rules.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void Model_is_that_of_the_undisturbed_run_whoever_dies(string name)
    {
        string calm = Play(Rules[name], isInPlace: false);
        Fault[] faults =
        [
            TestWorld.At(3, FaultKind.AggregatorCrash), TestWorld.At(9, FaultKind.AggregatorCrashInCommit), TestWorld.At(15, FaultKind.CentreCrash, centre: 2),
            TestWorld.At(21, FaultKind.StoreFull), TestWorld.At(27, FaultKind.CentrePoison, centre: 1), TestWorld.At(28, FaultKind.FalseAlarm),
        ];
        Assert.Equal(calm, Play(Rules[name], isInPlace: true, faults));
        Assert.NotEqual(calm, Play(null, isInPlace: false));
    }

    [Fact]
    public void Worlds_of_random_faults_hold_under_every_rule()
    {
        var met = new HashSet<string>();
        ChaosWorld[] worlds = [.. Enumerable.Range(1, 10_000).Select(seed => ChaosWorld.Draw((ulong)seed)).Where(world => world.Cluster.Run.Rule is not null).Take(60)];
        foreach (ChaosWorld world in worlds)
        {
            met.Add(world.Cluster.Run.Rule!.Name);
            Violation? violation = ChaosRun.Of(world).Violation;
            Assert.True(violation is null, $"{world.Describe()}\n{violation}");
        }

        Assert.Equal(Names.Count, met.Count);
    }

    private static string Play(IRobustRule? rule, bool isInPlace, params Fault[] faults)
    {
        ClusterOptions options = TestWorld.Options(Centres, Centres, Rounds, faults);
        using var cluster = new SimulatedCluster(TestWorld.Task(Centres), options with { Run = options.Run with { Rule = rule }, Seeds = 2, Leadership = new LeadershipOptions(), ClosesInPlace = isInPlace });
        Assert.Empty(TestWorld.Violations(cluster));
        Assert.Equal(RunEndReason.RoundsDone, cluster.FirstRun.End?.Reason);
        Assert.All(cluster.FirstRun.Journal.ReadDisk(), record => Assert.Equal(rule is null ? "fedavg" : $"fedavg, {rule.Name}", record.Strategy));
        return $"{cluster.FirstRun.End!.Model}";
    }
}
