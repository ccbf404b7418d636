using FedActors.Core;
using FedActors.Reports.Summaries;
using FedActors.Reports.Sweeps;
using FedActors.Simulation.Cluster;
using FedActors.Simulation.Scenarios;

namespace FedActors.Simulation.Tests.Scenarios;

public sealed class FaultComparisonTests
{
    private const string Equal = "fleet.sites=[{name=north}, {name=south}, {name=east}, {name=west}, {name=island}]";

    private static readonly string[] Small = ["model.kind=softmax", "data.blobs.examples=300", "run.rounds=18"];

    [Fact]
    public void Each_case_is_the_run_that_states_only_its_fault()
    {
        string Fleet(string south = "", string east = "speed=1000", string island = "") =>
            "fleet.sites=[{name=north, speed=1000}, "
            + $"{{name=south, {south}}}, {{name=east, {east}}}, {{name=west}}, {{name=island, {island}}}]";
        const string Outage = "outages=[\"3s..6s\"]", Slow = "speed=100", Late = "joins=2s", Loss = "network.loss=0.2";
        (string Name, string[] Settings)[] expected =
        [
            ("no faults", [Fleet()]),
            ("east is a straggler", [Fleet(east: Slow)]),
            ("island joins late", [Fleet(island: Late)]),
            ("south drops out", [Fleet(south: Outage)]),
            ("an unreliable network", [Fleet(), Loss]),
            ("all faults together", [Fleet(Outage, Slow, Late), Loss]),
        ];

        FaultReport report = Compare(seeds: 2, expected[^1].Settings);

        PolicyResult[] cases = [report.Calm, .. report.Faulty];
        Assert.Equal(expected.Select(each => each.Name), cases.Select(each => each.Name));
        Assert.All(expected.Zip(cases), pair =>
        {
            RunSummary alone = Played.Of("fleet", [.. Small, .. pair.First.Settings, "seed=2"]).Summary;
            PolicyRun run = pair.Second.Runs[1];
            Assert.Equal((alone.Accuracy, alone.VirtualSeconds), (run.Exported!.Score, run.Seconds));
            Assert.Equal(alone.Metrics!.Classes!.Min(each => each.Recall), run.Exported.WorstClass!.Score);
            var worst = alone.Centres!.Rows.MinBy(site => site.Accuracy)!;
            Assert.Equal(new NamedScore(worst.Name!, worst.Accuracy!.Value), run.Exported.WorstSite);
        });
    }

    [Fact]
    public void A_run_without_faults_gets_the_standard_ones_and_the_chart_marks_them()
    {
        FaultReport report = Compare(seeds: 1, Equal);

        Assert.Equal(
            [
                "pooled training", "no faults", "island is a straggler", "north joins late", "west drops out", "30 % dropouts",
                "all faults together",
            ],
            report.Rows.Select(row => row.Name));
        Assert.Contains("north joins in round 7, and west leaves for good in round 13", Assert.Single(report.Notes));
        Assert.Equal(report.Calm.Runs[0].Curve[11].Seconds, Assert.Single(report.Faulty[2].Runs[0].Events).Seconds);

        // Each event is in the legend, on its own curve, and on that of all faults.
        string chart = report.Page(command: null).MainChart!.Value.Svg;
        Assert.Equal(6, chart.Split("<circle").Length - 1);
        Assert.All([">north joins<", ">west drops out<", ">pooled training<"], text => Assert.Contains(text, chart));
    }

    [Fact]
    public void Pooled_training_learns_the_classes_that_a_departure_costs()
    {
        string[] ownClasses = ["partition.alpha=0.01", "data.blobs.separation=2", "training.learning-rate=0.1"];

        FaultReport report = Compare(seeds: 2, [.. ownClasses, "fleet.sites=[{name=north, outages=[\"0s..\"]}]"]);

        Assert.Equal(["pooled training", "no faults", "north drops out"], report.Rows.Select(row => row.Name));
        Assert.InRange(report.Rows[0].WorstClass!.Score, 0.95, 1);
        Assert.InRange(report.Rows[2].WorstClass!.Score, 0, 0.5);
        Assert.Equal("north", report.Rows[2].WorstSite!.Name);
    }

    [Theory]
    [InlineData("strategy.name=scaffold")]
    [InlineData("strategy.name=fedadam")]
    [InlineData("aggregation.encryption=auto")]
    public void Pooled_training_does_not_depend_on_how_the_sites_federate(string setting)
    {
        const string Fault = "network.loss=0.01";

        Assert.Equal(Compare(seeds: 1, Equal, Fault).Rows[0].Scores, Compare(seeds: 1, Equal, Fault, setting).Rows[0].Scores);
    }

    [Fact]
    public void Removing_every_fault_of_a_random_fleet_leaves_none_and_one_kept_fault_is_the_only_one()
    {
        for (int seed = 0; seed < 50; seed++)
        {
            var random = new Random(seed);
            string[] faults = ["slowdowns=[\"1s.. x3\"]", "joins=1s", "outages=[\"2s..3s\"]"];
            string Describe(int site) => $"{{name=s{site}, {string.Join(", ", faults.Where(_ => random.Next(3) == 0))}}}";
            string fleet = $"fleet.sites=[{string.Join(", ", Enumerable.Range(0, 9).Select(Describe))}]";
            string[] settings = [fleet, "data.centres=9", $"faults.vanish.probability={random.Next(2) / 10.0}"];
            ClusterOptions world = Scenario.ReadOptions(Played.PathOf("fleet"), new() { Settings = settings }).Cluster;
            StatedFault[] List(ClusterOptions stated) => new StatedFaults(stated, 9, site => $"s{site}").List();
            StatedFault[] all = List(world);
            ClusterOptions Remove(IEnumerable<StatedFault> gone) => gone.Aggregate(world, (rest, fault) => fault.Remove(rest));

            Assert.Empty(List(Remove(all)));
            Assert.All(all, kept => Assert.Equal(kept.Name, Assert.Single(List(Remove(all.Except([kept])))).Name));
        }
    }

    [Fact]
    public void A_run_that_is_too_short_for_the_standard_faults_is_refused() => Assert.Contains(
        "has 5 sites and 2 rounds", Assert.Throws<UsageException>(() => Compare(seeds: 1, Equal, "run.rounds=2")).Message);

    [Fact]
    public void A_memory_is_refused_if_the_need_cannot_be_measured() => Assert.Contains(
        "only the need of a TorchSharp network",
        Assert.Throws<MalformedInputException>(() => Played.Of("fleet", "fleet.sites=[{name=north, memory=1MB}]")).Message);

    private static FaultReport Compare(int seeds, params string[] settings)
    {
        var job = new ComparedPolicy("fleet", [], Played.PathOf("fleet"), new() { Settings = [.. Small, .. settings] });
        using var trials = new RoundFaultTrials(TestContext.Current.CancellationToken);
        return new FaultComparison(_ => job, trials) { Seeds = seeds }.Run();
    }
}
