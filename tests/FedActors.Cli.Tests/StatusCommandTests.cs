using FedActors.Cli.Commands;
using FedActors.Cli.Screens;
using FedActors.Core.Findings;
using FedActors.Core.Lifecycle;
using FedActors.Core.Metrics;
using FedActors.Core.Rounds;
using FedActors.Network.Admin;
using FedActors.Runs.Remote;

namespace FedActors.Cli.Tests;

public sealed class StatusCommandTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch.AddHours(1);

    private static readonly SeedStatus Leading = new(
        "seed-1", "fedactors 1", Now.AddSeconds(-5), "leading", 3, "seed-1", "https://seed-1:7443", 1, 2, new StoreStatus("postgresql", true, null, null),
        new RunStatus("trial", RunWish.Run, RunPhase.Waiting, 7, 10, null, null, null, Detail: "waiting for nodes: 1 of 2 can take part"), [], ["seed-2", "seed-3"]);

    [Fact]
    public void A_leader_tells_what_its_run_waits_for_and_who_stands_by() => Assert.Equal(
        [
            "seed node seed-1 leads at https://seed-1:7443, epoch 3; up 5.0 s, fedactors 1",
            "run trial: waiting, 7 of 10 rounds committed",
            "waiting for nodes: 1 of 2 can take part",
            "1 node connected; the run has 2 sites",
            "standing by: seed-2, seed-3",
            "store: postgresql, reachable",
        ],
        SeedStatusText.Render(Leading, Now));

    [Fact]
    public void Concurrent_runs_follow_the_queue_each_with_what_it_waits_for() => Assert.Equal(
        [
            "run trial: waiting, 7 of 10 rounds committed",
            "waiting for nodes: 1 of 2 can take part",
            "run done: ended, 3 of 3 rounds committed; concurrent",
            "run quick: paused, 1 of 3 rounds committed; concurrent",
            "  an operator has paused the run",
            "1 node connected; run trial has 2 sites",
        ],
        SeedStatusText.Render(WithConcurrent(Leading.Run!), Now)[1..7]);

    [Fact]
    public void A_command_without_a_run_names_those_under_way_once_the_run_of_the_queue_has_ended()
    {
        Assert.Null(RunText.OthersUnderWay(WithConcurrent(Leading.Run!)));
        Assert.Equal(
            "--run was not given, so this command applies to run trial, which has ended. Still active: quick; select one with --run.",
            RunText.OthersUnderWay(WithConcurrent(Leading.Run! with { Phase = RunPhase.Ended })));
    }

    [Theory]
    [InlineData(null, "Upgrade the seed nodes.")]
    [InlineData(9, "Upgrade the seed nodes.")]
    [InlineData(int.MaxValue, "Upgrade this program.")]
    public void A_command_names_the_side_to_upgrade_if_the_seed_node_speaks_another_protocol(int? protocol, string advice)
    {
        var error = Assert.Throws<Core.MalformedInputException>(
            () => Network.Wire.ProtocolVersion.RequireSame("seed-1", "fedactors 0.9.0", protocol));

        Assert.EndsWith(advice, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_cluster_tells_who_is_away_and_where_the_aggregator_is()
    {
        SeedStatus status = Leading with { Cluster = [new("seed-1", "seed", "up"), new("seed-2", "seed", "up"), new("lyon", "centre", "up"), new("wien", "centre", "away")] };
        Assert.Contains("cluster: 2 seed nodes up, 1 site up, 1 site away; the aggregator is at seed-1", SeedStatusText.Render(status, Now));
        Assert.Equal("seed nodes: seed-1 up, is the leader and hosts the aggregator; seed-2 up", ClusterText.Seeds(status));
        Assert.Null(ClusterText.Seeds(Leading));
        Assert.Equal("not yet in any run: wien away", ClusterText.Newcomers(status, ["lyon"]));
        Assert.Null(ClusterText.Newcomers(status, ["lyon", "wien"]));
    }

    [Fact]
    public void That_nobody_stands_by_is_said_where_somebody_could()
    {
        Assert.Contains(SeedStatusText.Render(Leading with { StandingBy = [] }, Now), line => line.StartsWith("no standby", StringComparison.Ordinal));
        Assert.DoesNotContain(SeedStatusText.Render(Leading with { StandingBy = [], Store = new StoreStatus("sqlite", true, null, null) }, Now), line => line.Contains("stands by", StringComparison.Ordinal));
    }

    [Fact]
    public void Where_the_sites_keep_the_test_rows_their_own_figure_stands_for_the_model()
    {
        var centres = new CentresSummary { Centres = 2, TookPart = 2, CountedLeast = 7, CountedMost = 7, MeasuredOn = "test", Metrics = new ModelMetrics { Examples = 96, Accuracy = 0.875 } };
        List<string> lines = SeedStatusText.Render(Leading, Now, centres);
        Assert.Contains("run trial: waiting, 7 of 10 rounds committed, accuracy 87.5 % on 96 test rows of 2 sites, the last model", lines);
        Assert.Contains("sites: 2 of 2 sites took part, each 7 times", lines);
        Assert.Contains(
            "sites: 2 of 3 sites took part, each at most 7 times",
            SeedStatusText.Render(Leading, Now, centres with { Centres = 3, CountedLeast = 0 }));
        Assert.EndsWith("on 96 test rows of 2 sites, the model of round 7", RunLine(centres with { MetricsCentres = 2, MetricsRound = 7 }));
        Assert.EndsWith(
            "on 96 test rows of 1 of 2 sites (bonn), the model of round 6 (`model export` returns the model of round 7)",
            RunLine(centres with { MetricsCentres = 1, MetricsSites = ["bonn"], MetricsRound = 6, ExportedRound = 7 }));

        static string RunLine(CentresSummary centres) => SeedStatusText.Render(Leading, Now, centres)[1];
    }

    [Theory]
    [InlineData(2, true)]
    [InlineData(4, false)]
    public void The_headline_has_no_score_of_fewer_sites_than_the_lines_below_it(int sitesBelow, bool isShown)
    {
        var centres = new CentresSummary
        {
            Centres = 4, TookPart = 4, CountedLeast = 7, CountedMost = 7, MeasuredOn = "test", MetricsCentres = 2,
            Metrics = new ModelMetrics { Examples = 96, Accuracy = 0.503 }, NamedMetricsRound = 6, NamedMetricsSites = sitesBelow,
            NamedMetrics = new Dictionary<string, double> { ["test_accuracy"] = 0.744 },
        };

        List<string> lines = SeedStatusText.Render(Leading, Now, centres);

        Assert.Equal(isShown, lines[1].Contains("50.3 %", StringComparison.Ordinal));
        Assert.Contains(lines, line => line.StartsWith("metrics: test_accuracy 0.744", StringComparison.Ordinal));
    }

    [Fact]
    public void A_score_on_the_test_rows_of_the_seed_node_says_so()
    {
        SeedStatus tested = Leading with { Run = Leading.Run! with { Accuracy = 0.95, Loss = 0.2, MeasuredOn = "test" } };

        Assert.EndsWith("on the seed node's test rows, the model of round 7", SeedStatusText.Render(tested, Now)[1]);
    }

    [Fact]
    public void What_is_wrong_with_the_store_is_said_once()
    {
        SeedStatus away = Leading with { Store = new StoreStatus("postgresql", false, "no route", Now), Alarms = ["the store does not answer: no route", "the certificate ends"] };
        List<string> lines = SeedStatusText.Render(away, Now);
        Assert.Single(lines, line => line.Contains("no route", StringComparison.Ordinal));
        Assert.Equal("alarm: the certificate ends", lines[^1]);
    }

    private static SeedStatus WithConcurrent(RunStatus queue) => Leading with
    {
        Run = queue,
        Runs =
        [
            queue,
            new RunStatus("done", RunWish.Run, RunPhase.Ended, 3, 3, null, null, null, Detail: "it has ended") { IsConcurrent = true },
            new RunStatus("quick", RunWish.Pause, RunPhase.Paused, 1, 3, null, null, null, Detail: "an operator has paused the run") { IsConcurrent = true },
        ],
    };
}
