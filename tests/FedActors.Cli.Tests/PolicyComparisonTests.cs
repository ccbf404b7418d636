using System.Text.Json;
using System.Xml.Linq;
using FedActors.Core.Identity;
using FedActors.Core.Metrics;
using FedActors.Reports.Sweeps;
using FedActors.Simulation.Cluster;
using FedActors.Simulation.Scenarios;

namespace FedActors.Cli.Tests;

public sealed class PolicyComparisonTests : IDisposable
{
    private const string Fleet =
        "devices.compute.median = 400, fleet.sites = [{ name = a, speed = 40 }, { name = b }, { name = c }, { name = d }]";

    private readonly WorkDirectory _directory = new();

    public PolicyComparisonTests()
    {
        File.WriteAllText(_directory["fleet.conf"], Fleet);
        File.WriteAllText(_directory["own.conf"], """
            data { source = blobs, centres = 4, blobs { classes = 4, features = 8, examples = 100, separation = 0.7 } }
            training { epochs = 1, batch-size = 20, learning-rate = 0.005 }
            run { rounds = 5, cohort = all, uploads-min = 1, deadline = 20s }
            """);
    }

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void Every_policy_gets_the_time_of_the_slowest_and_the_report_has_its_curves()
    {
        JsonElement result = JsonElement.Parse(Sweep("--json", "--report", "report").Output);

        double seconds = result.GetProperty("equalSeconds").GetDouble();
        Assert.InRange(seconds, 10, 20);
        Assert.All(ListRuns(result), run => Assert.InRange(run.GetProperty("seconds").GetDouble(), seconds, seconds + 4));
        JsonElement time = result.GetProperty("differences")[0];
        Assert.Equal(("FedBuff", 2), (time.GetProperty("policy").GetString(), time.GetProperty("wins").GetInt32()));
        Assert.Equal(2, XDocument.Load(_directory["report/curves.svg"]).Descendants().Count(e => e.Name.LocalName == "polyline"));
        Assert.Equal("policy,seconds,median,min,max,seed_1,seed_2", File.ReadLines(_directory["report/curves.csv"]).First());
    }

    [Fact]
    public void Stated_rounds_stay_and_the_table_says_who_was_stopped_too_early()
    {
        CliOutcome sweep = Sweep("--rounds", "5", "--set", "partition.kind=shards", "--report", "report");
        Assert.Contains("FedBuff ran out of rounds", sweep.Output);

        JsonElement result = JsonElement.Parse(File.ReadAllText(_directory["report/summary.json"]));
        Assert.Equal([5, 5, 5, 5], ListRuns(result).Select(run => run.GetProperty("rounds").GetInt32()));
    }

    [Theory]
    [InlineData("10s", "before 2 of the 3 faults")]
    [InlineData("35s", null)]
    public void A_comparison_warns_if_it_ends_before_its_faults(string budget, string? warning)
    {
        File.WriteAllText(_directory["fleet.conf"], """
            devices.compute.median = 40
            fleet.sites = [{ name = a }, { name = b }, { name = c, outages = ["30s.."] }, { name = d, joins = 4s }]
            faults.script = [{ at = 20s, kind = centre-cut, site = a, duration = 2s }]
            """);

        CliOutcome sweep = Sweep("--set", $"run.time-budget={budget}", "--report", "report");

        JsonElement result = JsonElement.Parse(File.ReadAllText(_directory["report/summary.json"]));
        Assert.Equal(warning is not null, sweep.Output.Contains("warning: a run ended after 10.0 s", StringComparison.Ordinal));
        Assert.Contains(warning ?? "", result.GetProperty("warning").GetString() ?? "");
    }

    [Fact]
    public void Sites_vanish_at_the_same_times_under_every_policy()
    {
        long[] ListAbsences(string preset)
        {
            var overrides = new ScenarioOverrides
            {
                Rounds = 10_000,
                VanishInterval = TimeSpan.FromSeconds(2),
                Settings = [.. PolicyPresets.ForSites(4)[preset], "faults.vanish.probability=0.2", "run.time-budget=40s"],
            };
            Scenario scenario = Scenario.Load(_directory["own.conf"], overrides);
            using var cluster = new SimulatedCluster(scenario.Task, scenario.Cluster);
            List<long> absences = [];
            foreach (int moment in Enumerable.Range(4, 4 * 35))
            {
                cluster.Loop.After(TimeSpan.FromSeconds(moment / 4), () => absences.AddRange(
                    cluster.YoungestOf(new ClientId(moment % 4)) is null ? [moment] : []));
            }

            cluster.Start();
            cluster.Run(TimeSpan.FromSeconds(36), () => false);
            return [.. absences.Order()];
        }

        long[] waiting = ListAbsences("wait");
        Assert.NotEmpty(waiting);
        Assert.Equal(waiting, ListAbsences("fedbuff"));
    }

    // Student's sleep data, for which R's t.test(paired = TRUE) gives 1.58 (0.7001 to 2.4599), and the unpaired test p = 0.08.
    [Fact]
    public void A_difference_is_judged_within_each_random_seed()
    {
        static PolicyResult Create(params double[] scores) =>
            new("", [], [.. scores.Select(score => new PolicyRun(0, [(1, score)], 1, null, 0, null))]);
        static PairedDifference Estimate(PolicyResult policy, PolicyResult baseline) =>
            PairedDifference.Estimate(policy, baseline, new MetricGoal("sleep", IsMoreBetter: true), run => run.Score)!;
        PolicyResult first = Create(0.7, -1.6, -0.2, -1.2, -0.1, 3.4, 3.7, 0.8, 0, 2);
        PolicyResult second = Create(1.9, 0.8, 1.1, 0.1, -0.1, 4.4, 5.5, 1.6, 4.6, 3.4);

        PairedDifference paired = Estimate(second, first);

        Assert.Equal(0.7001, paired.Mean - paired.Margin, 4);
        Assert.Equal((9, "better", "worse"), (paired.Wins, paired.Verdict, Estimate(first, second).Verdict));
        Assert.Equal("within chance", Estimate(Create([.. second.Runs.Select(run => run.Score).Reverse()]), first).Verdict);
        Assert.Equal("unknown with one random seed", Estimate(Create(1), Create(0)).Verdict);
    }

    private static IEnumerable<JsonElement> ListRuns(JsonElement result) =>
        result.GetProperty("policies").EnumerateArray().SelectMany(policy => policy.GetProperty("runs").EnumerateArray());

    private CliOutcome Sweep(params string[] options)
    {
        CliOutcome run = CliProcess.Run(
            _directory.Path,
            ["sweep", "own.conf", "--fleet", "fleet.conf", "--policy=FedAvg", "--policy=FedBuff", "--seeds=2", .. options]);
        Assert.Equal((0, ""), (run.Code, run.Errors));
        return run;
    }
}
