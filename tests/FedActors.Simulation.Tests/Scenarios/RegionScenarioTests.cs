using FedActors.Hocon;
using FedActors.Hocon.Values;
using FedActors.Simulation.Scenarios;

namespace FedActors.Simulation.Tests.Scenarios;

public sealed class RegionScenarioTests
{
    private static readonly string[] Small = ["run.rounds=4", "run.cohort=24", "run.uploads-min=24", "run.members-min=24", "data.centres=24", "run.deadline=10m", "faults.script=[]"];

    [Theory]
    [InlineData("strategy.name=fedavg")]
    [InlineData("strategy.name=fedadam")]
    [InlineData("strategy.name=fednova")]
    [InlineData("strategy.name=scaffold")]
    [InlineData("compression { values = int8, error-feedback = true, top-k = 0.2 }")]
    [InlineData("compression.download=int8")]
    [InlineData("aggregation.encryption=secagg-plus | training.clip-norm=5")]
    public void Regions_change_no_bit_of_the_model(string setting)
    {
        Played flat = Played.Of("regions", [.. Small, .. setting.Split(" | "), "cluster.regions=0"]), split = Played.Of("regions", [.. Small, .. setting.Split(" | "), "cluster.regions=5"]);

        Assert.Equal((4, 4), (flat.Summary.CommittedRounds, split.Summary.CommittedRounds));
        Assert.Equal(flat.Summary.ModelDigest, split.Summary.ModelDigest);
        Assert.NotEqual(flat.Rows[0].EvaluatedLoss, flat.Rows[^1].EvaluatedLoss);
    }

    [Fact]
    public void Region_that_loses_its_aggregator_comes_back()
    {
        Played played = Played.Of("regions");
        int[] regions = [.. played.Rows.Select(row => row.Counted)];

        Assert.Equal(("rounds-done", 30), (played.Summary.EndReason, played.Summary.CommittedRounds));
        Assert.Contains(5, regions);
        Assert.Equal(6, regions[^1]);
        Assert.Equal(60, played.Summary.Centres!.TookPart);
    }

    [Theory]
    [InlineData("aggregation.rule=median", "needs each site's update")]
    [InlineData("run.mode=fedbuff | run.uploads-min=1", "run.mode is asynchronous")]
    [InlineData("run.late=carry", "use run.late = refuse")]
    [InlineData("run.cohort=5 | run.uploads-min=5", "use fewer regions")]
    [InlineData("membership.on-demand=true", "regions need site state between tasks")]
    [InlineData("faults.script=[{ at = 1s, kind = aggregator-crash, region = 6 }]", "from 0 to 5")]
    public void What_the_sum_of_a_region_cannot_answer_is_refused(string setting, string reason)
    {
        var error = Assert.Throws<HoconException>(() => Scenario.ReadOptions(Played.PathOf("regions"), new ScenarioOverrides { Settings = ["faults.script=[]", .. setting.Split(" | ")] }));
        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
    }
}
