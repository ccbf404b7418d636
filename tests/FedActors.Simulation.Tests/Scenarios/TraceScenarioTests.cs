using FedActors.Core.Identity;
using FedActors.Core.Metrics;
using FedActors.Core.Rounds;
using FedActors.Reports.Summaries;
using FedActors.Simulation.Cluster;
using FedActors.Simulation.Devices;
using FedActors.Simulation.Scenarios;

namespace FedActors.Simulation.Tests.Scenarios;

/// <summary>Plays traces from their files, with and without <c>membership.on-demand</c>.</summary>
public sealed class TraceScenarioTests : IDisposable
{
    private const string Fleet = """
        data { source = none, centres = 40 }
        model { kind = none, parameters = 4 }
        run { rounds = 6, cohort = 10, uploads-min = 8, deadline = 60s }
        devices { availability = trace, trace-file = trace.csv, overhead = 10s, duration-sigma = 0 }

        """;

    private readonly string _directory = Directory.CreateTempSubdirectory().FullName;
    private readonly List<RunEvent> _events = [];

    private IEnumerable<RoundPlan> Plans => _events.OfType<RunEvent.RoundStarted>().Select(started => started.Plan);

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory]
    [InlineData(false, "")]
    [InlineData(true, "")]
    [InlineData(false, "run.cohort = all")]
    [InlineData(true, "run.cohort = all")]
    [InlineData(true, "faults.script = [{ at = 25s, kind = aggregator-crash, duration = 1s }]")]
    public void Sites_that_are_down_from_the_start_are_never_selected(bool isOnDemand, string settings)
    {
        RunSummary summary = Play(isOnDemand, [.. Lines(0, 12, 28, "down"), .. Lines(5000, 12, 28, "up")], settings).Summary;

        Assert.Equal((6, 0, 0L, 0L), (summary.CommittedRounds, summary.FailedAttempts, summary.Dropouts, summary.Silent));
        Assert.All(Plans.SelectMany(plan => plan.Slots), slot => Assert.InRange(slot.Client.Value, 0, 11));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_site_that_goes_down_during_its_task_drops_out_and_counts_again_after_its_return(bool isOnDemand)
    {
        Played played = Play(isOnDemand, [.. Lines(0, 10, 30, "down"), "13,3,down", "35,3,up"], "run.members-min = 8");

        Assert.Equal([10, 9, 9, 9, 10, 10], played.Rows.Select(row => row.Counted));
        Assert.Equal([0, 1, 0, 0, 0, 0], played.Rows.Select(row => row.Dropouts));
        Assert.Equal([10, 9, 9, 10, 10, 10], played.Rows.Select(row => row.Members));
        Assert.InRange(played.Summary.VirtualSeconds, 60, 70);
    }

    [Fact]
    public void On_demand_a_round_waits_for_devices_and_draws_among_all_that_come_up_together()
    {
        Played played = Play(isOnDemand: true, [.. Lines(0, 0, 40, "down"), .. Lines(100, 0, 40, "up")]);

        Assert.Equal(100, played.Rows[0].StartedSeconds, tolerance: 0.1);
        Assert.Contains(Plans.First().Slots, slot => slot.Client.Value >= 10);
    }

    [Fact]
    public void On_demand_a_dropout_does_not_make_the_sites_that_were_never_selected_absent()
    {
        string[] everyoneBlinks = [.. Lines(3, 0, 40, "down"), .. Lines(4, 0, 40, "up")];
        Played played = Play(isOnDemand: true, everyoneBlinks, "run { cohort = 30, uploads-min = 20, rounds = 1 }");
        HashSet<int> selected = [.. Plans.SelectMany(plan => plan.Slots).Select(slot => slot.Client.Value)];
        SiteShare[] shares = new ParticipationReport(played.Log.Sites.Fleet, TestWorld.Run(30, 20, 1), site => $"{site}")
            .Shares(Enumerable.Range(0, 40).Select(site => (site, 1L)))!;

        Assert.NotEmpty(_events.OfType<RunEvent.MemberJoined>());
        Assert.InRange(selected.Count, 30, 39);
        Assert.All(shares.Where(site => !selected.Contains(site.Centre)), site => Assert.Equal(0, site.Missed));
    }

    [Fact]
    public void On_demand_a_slow_site_is_a_straggler_and_not_silent()
    {
        RunSummary summary = Play(isOnDemand: true, [], "run.over-selection = 1.5, devices.duration-sigma = 0.5").Summary;

        Assert.Equal((6 * 5L, 0L), (summary.Stragglers, summary.Silent));
    }

    [Fact]
    public void A_large_generated_fleet_is_scored_on_the_test_examples_of_ten_thousand_sites()
    {
        string path = Path.Combine(_directory, "large.conf");
        File.WriteAllText(path, "data { source = blobs, centres = 12000, blobs { examples = 1, test-examples = 2 } }");
        Scenario scenario = Scenario.Load(path, new());

        Assert.Equal(20_000, scenario.Task.Evaluator!.Evaluate(scenario.Task.InitialModel.Values.ToArray()).Examples);
    }

    [Theory]
    [InlineData("blobs")]
    [InlineData("linear")]
    [InlineData("synthetic")]
    public void A_generated_site_announces_the_examples_that_it_later_has(string source)
    {
        string path = Path.Combine(_directory, "generated.conf");
        File.WriteAllText(path, $"data {{ source = {source}, centres = 8 }}, run.cohort = 8, model.kind = mlp");
        Scenario scenario = Scenario.Load(path, new());

        Assert.All(Enumerable.Range(0, 8).Select(site => new ClientId(site)), site =>
            Assert.Equal(scenario.Task.TrainerOf(site).Examples, scenario.Task.ExamplesOf(site)));
    }

    [Fact]
    public void On_demand_devices_without_a_task_cost_no_events()
    {
        long CountEvents(int sites) => Play(
            isOnDemand: true, [.. Lines(0, 12, sites - 12, "down"), .. Lines(12, 12, sites - 12, "up"),
                .. Lines(13, 12, sites - 12, "down")], $"data.centres = {sites}").Summary.Events;

        // More changes come in one instant than the aggregator's inbox has places.
        Assert.Equal(CountEvents(40), CountEvents(140_000));
    }

    [Fact]
    public void On_demand_only_the_sites_that_have_day_are_selected()
    {
        var days = new DeviceOptions { Availability = AvailabilityKind.DayNight, AwakeShare = 0.3 };
        HashSet<ClientId> ListSelected(bool isOnDemand)
        {
            ClusterOptions world = TestWorld.Options(5, 1, 40) with { Devices = days, OnDemand = isOnDemand };
            return [.. TestWorld.Play(30, world).Events.OfType<RunEvent.SlotEnded>().Select(ended => ended.Client)];
        }

        HashSet<ClientId> awake = ListSelected(isOnDemand: false);
        Assert.InRange(awake.Count, 5, 15);
        Assert.Equal(awake.Order(), ListSelected(isOnDemand: true).Order());
    }

    private static IEnumerable<string> Lines(int seconds, int first, int count, string state) =>
        Enumerable.Range(first, count).Select(site => $"{seconds},{site},{state}");

    private Played Play(bool isOnDemand, string[] trace, string settings = "")
    {
        string path = Path.Combine(_directory, "phones.conf");
        File.WriteAllLines(Path.Combine(_directory, "trace.csv"), ["seconds,site,state", .. trace]);
        File.WriteAllText(path, $"{Fleet}membership.on-demand = {(isOnDemand ? "true" : "false")}\n{settings}");
        var log = new RunLog(() => 0) { Changed = _events.Add };
        return new Played(ScenarioRun.Run(Scenario.Load(path, new()), log, TestContext.Current.CancellationToken), log);
    }
}
