using FedActors.Core.Metrics;
using FedActors.Core.Rounds;
using FedActors.Reports.Summaries;
using FedActors.Simulation.Scenarios;

namespace FedActors.Simulation.Tests.Scenarios;

/// <summary>A seed node that stands still blames no site for it.</summary>
public sealed class StandstillTests
{
    private static readonly string[] Pacings =
    [
        "run.deadline = auto", "run.deadline = 3s", "run { deadline = 3s, late = carry }",
        "run { deadline = auto, cohort = 4, members-min = 5 }", "run.deadline = 10s, aggregation.encryption = secagg",
    ];

    public static TheoryData<int> Draws { get; } = new(Enumerable.Range(1, 25));

    /// <summary>The longest pauses outlast the lease, so that the run continues in a new term.</summary>
    [Theory]
    [MemberData(nameof(Draws))]
    public void A_pause_of_any_length_is_in_the_account_and_no_healthy_site_is(int draw)
    {
        (int at, int length) = Draw(draw);
        List<RunEvent> events = [];

        Played played = Play(draw, events.Add, $"{{ at = {at}ms, kind = seed-pause, duration = {length}ms }}");

        Assert.Empty(SiteEvents.Lines(played.Summary.Centres!.Participation));
        Assert.DoesNotContain(events, each => each is RunEvent.Held or RunEvent.MemberSilent or RunEvent.MemberLeft);
        Assert.Equal((0, 0, 0), (played.Summary.Stragglers, played.Summary.Dropouts, played.Summary.FailedAttempts));
        Assert.Equal(length / 1000.0, Assert.Single(played.Log.Sites.Fleet.Standstills!).Length.TotalSeconds, tolerance: 0.01);
    }

    [Theory]
    [MemberData(nameof(Draws))]
    public void A_site_that_dies_during_the_pause_is_the_only_one_named(int draw)
    {
        (int at, int length) = Draw(draw);

        Played played = Play(
            draw, _ => { }, $"{{ at = {at}ms, kind = seed-pause, duration = {length}ms }}",
            $"{{ at = {at + (length / 2)}ms, kind = centre-crash, site = north, duration = 10h }}");

        SiteShare north = Assert.Single(played.Summary.Centres!.Participation!, site => site.Events is not null);
        Assert.Equal(("north", true), (north.Name, north.State is { IsOutage: true }));
    }

    [Theory]
    [MemberData(nameof(Draws))]
    public void A_standby_that_takes_over_from_a_paused_leader_blames_no_site_for_finding_it_late(int draw)
    {
        (int at, int length) = Draw(draw);

        Played played = Play(
            draw, _ => { }, [$"{{ at = {at}ms, kind = aggregator-pause, duration = {length}ms }}"], "cluster.seeds = 2");

        Assert.Empty(SiteEvents.Lines(played.Summary.Centres!.Participation));
    }

    [Fact]
    public void A_pause_changes_neither_the_measured_speeds_nor_the_rounds_durations()
    {
        Played calm = Play(draw: 5, _ => { });
        Played paused = Play(draw: 5, _ => { }, "{ at = 9300ms, kind = seed-pause, duration = 45s }");
        double FindLongest(Played run) => run.Rows.Max(row => row.ClosedSeconds - row.StartedSeconds);

        Assert.InRange(FindLongest(paused), 0, 1.1 * FindLongest(calm));
        Assert.All(paused.Log.Sites.Fleet.Sites, site =>
            Assert.Equal(1, site.Value.MeanSeconds / calm.Log.Sites.Fleet.Sites[site.Key].MeanSeconds, tolerance: 0.05));
    }

    [Fact]
    public void The_log_names_a_straggler_once_when_the_account_does_and_once_when_it_has_recovered()
    {
        var log = new RunLog(() => 0);
        var watch = new StragglerWatch(log.Sites.Fleet);
        List<string> lines = [];
        log.Changed = happened => lines.AddRange(watch.Follow(happened).Select(news => news.Describe(log.NameSite!)));

        Played played = Play(
            log, "run.deadline = 60s", "fleet.sites = [{ name = north, slowdowns = [\"8s..60s x10\"] }]");

        Assert.StartsWith("stragglers: north ", Assert.Single(SiteEvents.Lines(played.Summary.Centres!.Participation)));
        Assert.Collection(
            lines, line => Assert.StartsWith("north is a straggler (", line),
            line => Assert.Equal("north is no longer a straggler", line));
    }

    /// <summary>Returns a start and a length in milliseconds. The lengths are spread evenly on a logarithmic scale.</summary>
    private static (int At, int Length) Draw(int draw)
    {
        var random = new Random(draw);
        return (random.Next(4000, 20_000), (int)(1300 * Math.Pow(1500, random.NextDouble())));
    }

    private static Played Play(int draw, Action<RunEvent> hear, params string[] faults) =>
        Play(draw, hear, faults, "cluster.seeds = 1");

    private static Played Play(int draw, Action<RunEvent> hear, string[] faults, string cluster) => Play(
        new RunLog(() => 0) { Changed = hear }, $"seed = {draw}", Pacings[draw % Pacings.Length], cluster,
        $"faults.script = [{string.Join(", ", faults)}]");

    private static Played Play(RunLog log, params string[] settings)
    {
        string[] fleet =
        [
            "data { centres = 6, blobs.examples = 200 }", "model.hidden = [4]", "devices.compute.median = 200",
            "run { rounds = 70, cohort = all, uploads-min = 3, members-min = 6 }", "fleet.sites = [{ name = north }]",
        ];
        var scenario = Scenario.Load(Played.PathOf("fleet"), new ScenarioOverrides { Settings = [.. fleet, .. settings] });
        return new Played(ScenarioRun.Run(scenario, log, CancellationToken.None), log);
    }
}
