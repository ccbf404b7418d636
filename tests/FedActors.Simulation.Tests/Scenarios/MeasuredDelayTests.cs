using System.Globalization;
using System.Text.RegularExpressions;
using FedActors.Core.Execution;
using FedActors.Core.Identity;
using FedActors.Core.Metrics;
using FedActors.Core.Rounds;
using FedActors.Reports.Summaries;
using FedActors.Simulation.Cluster;
using FedActors.Simulation.Scenarios;

namespace FedActors.Simulation.Tests.Scenarios;

/// <summary>All sites are 150 ms away. Two train for milliseconds, one for a second, and one is slow for a while.</summary>
public sealed class MeasuredDelayTests
{
    private static readonly string[] Settings =
    [
        "fleet.sites=[{ name = s0, speed = 200000 }, { name = s1, speed = 200000 }, { name = s2, speed = 800 },"
            + " { name = s3, speed = 200000, slowdowns = [\"10s..30s x400\"] }]",
        "data.centres=4", "partition.kind=iid", "run.rounds=30", "run.deadline=1d", "devices.overhead=0s",
        "devices.duration-sigma=0.02", "network.latency=150ms",
    ];

    private static readonly Lazy<(Scenario Scenario, RunLog Log)> Measured = new(Measure);

    [Fact]
    public void A_distant_site_keeps_its_speed_and_its_latency_becomes_an_overhead()
    {
        string text = Write(MachineView.Shown);

        Assert.All(Read(text, @"speed = ([\d.]+)").Zip([200_000, 200_000, 800, 200_000]),
            speed => Assert.InRange(speed.First / speed.Second, 0.67, 1.5));
        Assert.Equal(4, Read(text, @"overhead = (\d+)ms").Count(delay => delay is >= 300 and <= 1200));
        Assert.InRange(Assert.Single(Read(text, @"s x([\d.]+)")), 400 / 1.5, 400 * 1.5);
    }

    [Fact]
    public void The_measured_scenario_takes_as_long_as_the_run()
    {
        using var directory = new Contracts.TemporaryDirectory();
        File.WriteAllText(directory["measured.conf"], Write(MachineView.Shown));
        var log = new RunLog(() => 0);

        ScenarioRun.Run(Scenario.Load(directory["measured.conf"], new()), log, TestContext.Current.CancellationToken);

        Assert.InRange(log.Rows[^1].ClosedSeconds / Measured.Value.Log.Rows[^1].ClosedSeconds, 0.85, 1.15);
    }

    [Fact]
    public void A_reader_who_may_not_see_the_nodes_times_gets_speeds_that_include_the_delay()
    {
        string text = Write(MachineView.Hidden);

        Assert.Empty(Read(text, @"overhead = (\d+)ms"));
        Assert.All(Read(text, @"speed = ([\d.]+)"), speed => Assert.InRange(speed, 1, 5000));
    }

    private static string Write(MachineView view) =>
        MeasuredScenario.Of(Measured.Value.Scenario.Options, Measured.Value.Log.Sites.Fleet, site => $"s{site}", view);

    private static double[] Read(string text, string pattern) =>
        [.. Regex.Matches(text, pattern).Select(match => double.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture))];

    /// <summary>The real meter times each client, which reports after each round.</summary>
    private static (Scenario, RunLog) Measure()
    {
        Scenario scenario = Scenario.Load(Played.PathOf("fleet"), new() { Settings = Settings });
        using var cluster = new SimulatedCluster(scenario.Task, scenario.Cluster);
        (SimulatedRun run, RunLog log) = (cluster.FirstRun, new(() => 0));
        Instant Now() => new(cluster.Loop.Microseconds);
        TaskMeter[] meters = [.. Enumerable.Range(0, 4).Select(_ => new TaskMeter(Now, () => () => null))];
        RunRecorder.Record(run, log, text => text);
        run.Stepped = (client, input, effects) => meters[client.Client.Value].Observe(input, client.Phase, effects);
        run.Observed += (_, _, happened) =>
        {
            foreach ((int site, TaskMeter meter) in happened is RunEvent.RoundCommitted ? meters.Index() : [])
            {
                Slowness.Record(log.Sites.Fleet, scenario.Run, site, meter.List());
            }
        };
        cluster.Start();
        cluster.Run(TimeSpan.FromHours(1), () => run.End is not null);
        return (scenario, log);
    }
}
