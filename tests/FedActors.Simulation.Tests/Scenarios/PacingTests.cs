using System.Text.RegularExpressions;
using FedActors.Core.Metrics;
using FedActors.Core.Pacing;
using FedActors.Core.Rounds;
using FedActors.Federation.InProcess;
using FedActors.Reports.Summaries;
using FedActors.Simulation.Chaos;
using FedActors.Simulation.Scenarios;

namespace FedActors.Simulation.Tests.Scenarios;

/// <summary>Automatic pacing and the participation report, in five sites whose full task takes about a second.</summary>
public sealed class PacingTests
{
    private const string Masked = "aggregation.encryption=secagg";

    [Theory]
    [InlineData("speed = 100", "seed=1")]
    [InlineData("speed = 100", Masked)]
    [InlineData("speed = 1000, slowdowns = [\"5s.. x10\"]", "seed=1")]
    public void A_tenfold_straggler_stays_in_the_model_and_does_not_set_the_pace(string machine, string setting)
    {
        Played auto = With(machine, setting), waiting = With(machine, setting, "run.deadline=1d");
        Assert.InRange(auto.Summary.VirtualSeconds / waiting.Summary.VirtualSeconds, 0.1, 0.33);
        Assert.InRange(Odd(auto).Counted, 28, 30);
        Assert.Equal((false, "computing"), (Odd(auto).IsLeftOut, Odd(auto).Cause));
        Assert.InRange(auto.Summary.Accuracy!.Value, waiting.Summary.Accuracy!.Value - 0.03, 1);
    }

    [Theory]
    [InlineData("speed = 40")]
    [InlineData("speed = 10")]
    public void The_only_holder_of_a_class_counts_in_every_round_and_a_site_like_the_others_is_not_waited_for(string machine)
    {
        string[] ownClasses = ["training.automatic=true", "partition { kind = pathological, classes-per-centre = 2 }"];
        Played auto = With(machine, ownClasses), waiting = With(machine, [.. ownClasses, "run.deadline=1d"]);
        Played alike = With(machine, "training.automatic=true", "partition.kind=iid");

        Assert.InRange(Odd(auto).Counted, 28, 30);
        Assert.InRange(auto.Summary.Accuracy!.Value, waiting.Summary.Accuracy!.Value - 0.03, 1);
        Assert.InRange(auto.Summary.VirtualSeconds / waiting.Summary.VirtualSeconds, 0, 0.33);
        Assert.InRange(alike.Summary.VirtualSeconds, 0, 0.75 * auto.Summary.VirtualSeconds);
    }

    [Fact]
    public void In_any_fleet_the_holders_of_each_class_do_the_minimum_of_their_work()
    {
        var random = new Random(7);
        double Wide() => Math.Pow(10, (4 * random.NextDouble()) - 1);
        for (int trial = 0; trial < 1000; trial++)
        {
            PacingPolicy.SiteSpeed[] sites = [.. Enumerable.Range(0, random.Next(2, 12)).Select(site =>
                new PacingPolicy.SiteSpeed(Wide(), Wide(), Wide(), 0) { Classes = [0, 1 + (site == 0 ? 5 : random.Next(5))] })];
            (double work, double before) = (random.NextDouble(), Wide());

            double pace = PacingPolicy.ExtendForClasses(sites, before, work);

            Assert.All(
                sites.GroupBy(site => site.Classes![1]), same => Assert.InRange(PacingPolicy.WorkIn([.. same], pace), work, 1));
            Assert.InRange(pace, before, Math.Max(before, 1.05 * sites.Max(site => site.Full)));
            PacingPolicy.SiteSpeed[] alike = [.. sites.Select(site => site with { Classes = [0] })];
            Assert.Equal(before, PacingPolicy.ExtendForClasses(alike, before, work));
        }
    }

    [Theory]
    [InlineData("run.uploads-min=1", "faults.vanish.returns-after=0s", 0.24, 0.36)]
    [InlineData("run.uploads-min=3", "faults.vanish.returns-after=30s", 0.1, 0.4)]
    public void Dropouts_cost_their_share_of_updates_and_a_site_misses_only_rounds_that_lack_it(
        string quorum, string absence, double least, double most)
    {
        Played run = With("speed = 1000", "run.rounds=60", "faults.vanish.probability=0.3", quorum, absence);

        IReadOnlyList<SiteShare> sites = run.Summary.Centres!.Participation!;
        Assert.InRange(1 - (sites.Sum(site => site.Counted) / (5 * 60.0)), least, most);
        Assert.All(sites, site => Assert.Equal(60, site.Counted + site.Missed));
    }

    [Fact]
    public void A_straggler_whose_updates_arrive_well_after_its_time_limit_stops_earlier()
    {
        Played run = Played.Of(
            "fleet", Fleet(["speed = 100", .. Enumerable.Repeat("speed = 100000", 4)]), "network.latency=100ms");
        Assert.InRange(Odd(run).Counted, 26, 30);
    }

    [Theory]
    [InlineData("overhead = 3s, speed = 100000", "seed=1")]
    [InlineData("overhead = 3s, speed = 100000", Masked)]
    [InlineData("overhead = 20s, speed = 1000", Masked)]
    public void A_site_with_a_fixed_delay_keeps_its_work(string machine, string setting) =>
        Assert.InRange(Odd(With(machine, setting, "run.rounds=60", "devices.duration-sigma=0.02")).TaskShare!.Value, 0.8, 1);

    [Fact]
    public void An_outage_during_a_task_is_not_taken_for_a_delay()
    {
        Played run = With("speed = 1000", "run.uploads-min=5", "faults.vanish.probability=0.1", "faults.vanish.returns-after=3s");
        Assert.All(run.Log.Sites.Fleet.Sites.Values, site => Assert.InRange(site.MeanSeconds, 0.5, 1.3));
    }

    [Fact]
    public void The_sum_has_room_for_stragglers_that_outweigh_the_round()
    {
        // The low bound makes these sites as large as sites with millions of rows are by default.
        Played run = Played.Of(
            "fleet", Fleet(["upload = 1000", .. Enumerable.Repeat("speed = 1000", 4)]), "run.examples-max=5000",
            "partition.kind=quantity", "seed=1");
        IReadOnlyList<SiteShare> sites = run.Summary.Centres!.Participation!;
        Assert.Equal(sites.Max(site => site.DataShare), Odd(run).DataShare);
        Assert.InRange(Odd(run).Counted, 6, 30);
    }

    [Fact]
    public void Rounds_lengthen_when_every_site_slows_down_and_shorten_again_afterwards()
    {
        Played run = Played.Of("fleet", Fleet([.. Enumerable.Repeat("speed = 1000, slowdowns = [\"5s..90s x10\"]", 5)]));
        double[] seconds = [.. run.Rows.Zip(run.Rows.Skip(1), (before, row) => row.ClosedSeconds - before.ClosedSeconds)];
        Assert.InRange(seconds.Max(), 5, 12);
        Assert.InRange(seconds[^1], 0.5, 2);
        Assert.Equal(0, run.Summary.FailedAttempts);
    }

    [Fact]
    public void A_site_that_never_delivers_holds_the_run_once_and_no_longer_than_the_bound()
    {
        Played run = With("overhead = 10h", "run.deadline-max=2m");
        Assert.Equal(30, run.Summary.CommittedRounds);
        Assert.InRange(run.Summary.VirtualSeconds, 120, 120 + 60);
        Assert.Contains("run.deadline-max", Odd(run).Fix);
    }

    [Fact]
    public void A_private_run_shortens_no_task()
    {
        string[] privacy = ["run.cohort=5", "privacy.mechanism=central", "training.clip-norm=null", "run.rounds=10"];
        Played auto = With("speed = 100", privacy), waiting = With("speed = 100", [.. privacy, "run.deadline=1d"]);
        Assert.Equal(waiting.Rows.Select(row => (row.Counted, row.Epsilon)), auto.Rows.Select(row => (row.Counted, row.Epsilon)));
        Assert.InRange(auto.Summary.VirtualSeconds / waiting.Summary.VirtualSeconds, 0.9, 1.1);
    }

    [Theory]
    [InlineData("speed = 100", "computing", "run.deadline = auto")]
    [InlineData("speed = 1000, upload = 300", "link", "run.deadline = auto")]
    [InlineData("speed = 1000, outages = [\"3s..\"]", "absence", "repeat the run")]
    public void A_site_that_is_left_out_is_named_with_the_cause_and_the_fix(string machine, string cause, string fix)
    {
        Played run = With(machine, "run.deadline=3s");
        SiteShare site = Assert.Single(run.Summary.Centres!.Participation!, site => site.IsLeftOut);
        Assert.Equal(("s0", cause, 0.2), (site.Name, site.Cause, site.DataShare));
        Assert.Contains(fix, site.Fix);
        Assert.Equal(1, run.Summary.Centres.Participation!.Sum(each => each.WorkShare), 6);
    }

    [Theory]
    [InlineData("speed = 100, upload = 200000, download = 200000", "computing")]
    [InlineData("speed = 1000, upload = 20000, download = 20000", "link")]
    public void Under_narrow_masks_only_the_slow_site_is_named_with_its_own_cause(string machine, string cause)
    {
        Played run = Played.Of(
            "fleet", Fleet([machine, .. Enumerable.Repeat("speed = 1000, upload = 200000, download = 200000", 4)]), Masked,
            "compression.automatic=true", "model.kind=mlp", "model.hidden=[200, 200]", "run.rounds=10");
        SiteShare site = Assert.Single(ParticipationReport.Findings(run.Summary.Centres!.Participation));
        Assert.Equal(("s0", cause), (site.Name, site.Cause));
    }

    [Fact]
    public void A_site_whose_link_delays_every_round_is_named_although_it_does_all_its_work()
    {
        Played run = With(
            "speed = 1000, upload = 5000", "run.deadline=1d", "run.rounds=10", "compression.automatic=true", "model.kind=mlp",
            "model.hidden=[200, 200]");
        SiteShare site = Assert.Single(ParticipationReport.Findings(run.Summary.Centres!.Participation));
        Assert.Equal(("s0", "link", 10, 1.0), (site.Name, site.Cause, site.Counted, site.TaskShare));
    }

    [Fact]
    public void A_run_that_commits_nothing_still_names_its_straggler()
    {
        Played run = With("speed = 100", "run.deadline=3s", "run.uploads-min=5");
        Assert.Equal((0, true, "computing"), (run.Summary.CommittedRounds, Odd(run).IsLeftOut, Odd(run).Cause));
        Assert.Contains($"of {run.Summary.FailedAttempts} attempts, because", Odd(run).Finding);
    }

    [Fact]
    public void An_absent_site_misses_every_round_even_while_a_straggler_is_not_asked()
    {
        Played run = Played.Of("fleet", Fleet(["outages = [\"3s..\"]", "upload = 1000"]));
        Assert.Equal(30, Odd(run).Counted + Odd(run).Missed);
        Assert.Contains("of 30 rounds, because", Odd(run).Finding);
    }

    [Fact]
    public void The_journal_restores_the_counts_that_a_lost_leader_had_not_stored()
    {
        string fleet = Fleet(["outages = [\"9s..\"]", "upload = 1000", "joins = 12s"]);
        var recalled = new SiteTracker();
        recalled.Recall(Played.Watched("fleet", same => same, fleet).Cluster.FirstRun.Journal.ReadDisk(), selectsAll: true);
        Assert.Equal(
            Played.Of("fleet", fleet).Log.Sites.Fleet.Sites.Values.Select(site => (site.Counted, site.Late)),
            recalled.Fleet.Sites.Values.Select(site => (site.Counted, site.Late)));
        Assert.All(recalled.Fleet.Sites.Values.Where(site => site.Presence[0] == 0),
            site => Assert.Equal(30, site.Counted + site.Late + site.Absent));
        Assert.Equal(0, recalled.Fleet.Sites[2].Absent);
    }

    [Fact]
    public void A_site_that_died_between_two_leaders_does_not_count_as_present()
    {
        var records = Played.Watched("fleet", same => same, Fleet([])).Cluster.FirstRun.Journal.ReadDisk();
        var tracker = new SiteTracker();
        tracker.Recall(records.Take(2), selectsAll: true);
        tracker.Hear(records[2].StartedAt, new RunEvent.MemberJoined(new(0), default, 1));
        tracker.Hear(records[2].ClosedAt, new RunEvent.RoundCommitted(records[2]));

        Assert.Equal((1, 2), (tracker.Fleet.Sites[0].Presence.Count, tracker.Fleet.Sites[1].Presence.Count));
    }

    [Fact]
    public void Tasks_that_a_stop_interrupts_are_not_late()
    {
        using var stop = new CancellationTokenSource();
        var log = new RunLog(() => 0) { Changed = happened => { if (happened is RunEvent.RoundStarted) { stop.Cancel(); } } };
        var scenario = Scenario.Load(Played.PathOf("fleet"), new() { Settings = ["training.epochs=1000000"] });
        RunEnd end = InProcessFederation.Run(
            scenario.Options, scenario.Federated, new MemoryJournal(), new MemoryModelStore(), log, stop.Token);

        Assert.Equal(0, log.Summarise("", scenario.Run, end, 0, 1).Stragglers);
        Assert.Equal([0, 0, 0, 0, 0], log.Timeline.Snapshot().Rows.Select(row => row.Total().Late + row.Total().Lost));
    }

    [Theory]
    [InlineData("model.kind=mlp", 100)]
    [InlineData("model.kind=softmax", 30)]
    public void A_measured_scenario_has_the_true_speeds_under_automatic_training(string model, int rounds)
    {
        string[] settings =
        [
            Fleet(["speed = 25", .. Enumerable.Repeat("speed = 100", 4)]), "model=null", model, $"run.rounds={rounds}",
            "training=null", "training.automatic=true",
        ];
        var options = Scenario.ReadOptions(Played.PathOf("fleet"), new() { Settings = settings }).Options;
        string text = MeasuredScenario.Of(options, Played.Of("fleet", settings).Log.Sites.Fleet, site => $"s{site}");

        int[] speeds = [.. Regex.Matches(text, @"speed = (\d+)").Select(speed => int.Parse(speed.Groups[1].Value))];
        Assert.InRange(speeds[0], 18, 30);
        Assert.All(speeds[1..], speed => Assert.InRange(speed, 75, 120));
    }

    [Fact]
    public void A_measured_scenario_has_the_slowdowns_and_the_silences()
    {
        string[] settings =
        [
            Fleet(["speed = 200, slowdowns = [\"20s..90s x5\"]", .. Enumerable.Repeat("speed = 200", 4)]), "run.rounds=80",
            "run.deadline=1d", "devices.overhead=0s",
            "faults.script=[{ at = 120s, kind = centre-cut, centre = 1, duration = 20s }]",
        ];
        var options = Scenario.ReadOptions(Played.PathOf("fleet"), new() { Settings = settings }).Options;
        string text = MeasuredScenario.Of(options, Played.Of("fleet", settings).Log.Sites.Fleet, site => $"s{site}");
        double[] Read(string pattern) => [.. Assert.Single(Regex.Matches(text, pattern)).Groups.Values.Skip(1)
            .Select(number => double.Parse(number.Value, System.Globalization.CultureInfo.InvariantCulture))];

        double[] slowdown = Read(@"slowdowns = \[""([\d.]+)s\.\.([\d.]+)s x([\d.]+)""\]");

        // A change shows in the next task, and a task takes 2 s or 10 s.
        Assert.InRange(slowdown[0], 20, 23);
        Assert.InRange(slowdown[1], 90, 102);
        Assert.InRange(slowdown[2], 4, 6);
        double[] cut = Read(@"at = ([\d.]+)s, kind = centre-cut, site = ""s1"", duration = ([\d.]+)s");
        Assert.InRange(cut[0], 117, 123);
        Assert.InRange(cut[1], 18, 32);
    }

    [Fact]
    public void Masks_add_two_round_trips_to_a_round_because_keys_and_shares_travel_during_training()
    {
        static double RoundSeconds(string setting)
        {
            Played run = Played.Of("fleet", Fleet([.. Enumerable.Repeat("speed = 1000", 5)]), "run.deadline=1d",
                "network.latency=100ms", "network.latency-sigma=0", setting);
            return (run.Rows[^1].ClosedSeconds - run.Rows[0].ClosedSeconds) / (run.Rows.Count - 1);
        }

        Assert.InRange((RoundSeconds(Masked) - RoundSeconds("description=plain")) / 0.2, 1.9, 2.1);
    }

    [Fact]
    public void A_newcomer_displaces_nobody()
    {
        Played run = With("speed = 1000, joins = 10s");
        Assert.Equal((4, 5), (run.Rows[0].Asked, run.Rows[^1].Asked));
    }

    [Fact]
    public void Any_fleet_gets_a_pace_that_fits_its_quorum_and_its_minimum_of_work()
    {
        var random = new Random(42);
        double Wide() => Math.Pow(10, (4 * random.NextDouble()) - 1);
        for (int trial = 0; trial < 1000; trial++)
        {
            PacingPolicy.SiteSpeed[] sites =
                [.. Enumerable.Range(0, random.Next(1, 12)).Select(_ => new PacingPolicy.SiteSpeed(Wide(), Wide(), Wide(), 0))];
            (int needed, double work) = (random.Next(1, sites.Length + 1), random.NextDouble());
            double pace = PacingPolicy.PaceOf(sites, needed, work);
            Assert.InRange(PacingPolicy.WorkIn(sites, pace), work, 1);
            Assert.InRange(sites.Count(site => site.Fixed < pace), needed, sites.Length);
            Assert.InRange(pace, 0, 1.11 * sites.Max(site => site.Full));
        }
    }

    [Theory]
    [InlineData(10, 0.7)]
    [InlineData(25, 0.4)]
    [InlineData(100, 0.1)]
    public void A_site_that_does_a_tenth_of_its_task_is_scaled_up_less_the_more_rows_it_has(double rows, double level) =>
        Assert.Equal(level, PacingPolicy.LevelOf(new(rows, Fixed: 0, Compute: 10, Upload: 0), rows: 100, work: 0.7, pace: 1), 9);

    [Fact]
    public void No_invariant_breaks_under_faults_while_an_operator_changes_the_pacing()
    {
        ChaosSummary summary = ChaosRunner.Run(1, 240, null, null, () => 0, CancellationToken.None, pacing: true);
        Assert.Equal((240, 0), (summary.Seeds, summary.Failures.Count));
    }

    private static SiteShare Odd(Played run) => run.Summary.Centres!.Participation![0];

    private static Played With(string machine, params string[] settings) =>
        Played.Of("fleet", [Fleet([machine, .. Enumerable.Repeat("speed = 1000", 4)]), "training.clip-norm=10", .. settings]);

    private static string Fleet(string[] machines) =>
        $"fleet.sites=[{string.Join(", ", machines.Select((machine, site) => $"{{ name = s{site}, {machine} }}"))}]";
}
